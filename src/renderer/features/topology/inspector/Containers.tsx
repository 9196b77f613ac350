/** The containers of a host, with which the panels of the host and of its node begin. */
import type { SeenContainers } from '../../../../shared/capabilities/registrar/live/crashes.js';
import { rankOf } from '../../../../shared/capabilities/registrar/live/order.js';
import { gatewayNotes } from '../../../../shared/capabilities/registrar/live/ports.js';
import { stateText } from '../../../../shared/capabilities/registrar/live/state-text.js';
import { type Workload, worstOf } from '../../../../shared/capabilities/registrar/live/workloads.js';
import { groupBy } from '../../../../shared/group-by.js';
import { msg, plural } from '../../../../shared/text/index.js';
import type { NodeName } from '../../../commands/nodes.js';
import { useSay } from '../../../i18n/index.js';
import { byHost } from '../../../lib/by-host.js';
import { useDocument } from '../../../stores/document.js';
import { useHostContainers } from '../../../stores/host-containers.js';
import { useLive } from '../../../stores/live.js';
import { useNodeWorkloads } from '../../../stores/workloads.js';
import { ContainerButtons } from '../../../ui/container/ContainerButtons.js';
import { ContainerDetails } from '../../../ui/container/ContainerDetails.js';
import { StateMark } from '../../../ui/container/StateMark.js';
import { Paged } from '../../../ui/Paged.js';
import { useSentence } from '../../../ui/problem-text.js';
import { CatalogServices } from './CatalogServices.js';
import styles from './containers.module.css';

/** The folds below stay within reach. */
const STEP = 8;

/** Lists a host's containers. Without a registrar, and while they are unknown, it lists the node's services from the catalog. */
export function Containers({ host, ...name }: NodeName & { readonly host: string }) {
  const say = useSay();
  const registers = useDocument(({ valid }) => valid?.topology.registerContainers !== undefined);
  const watching = useLive((state) => state.watching);
  const listing = useHostContainers(host, registers);
  if (!registers) return <CatalogServices {...name} />;
  if (typeof listing === 'object')
    return (
      <>
        <Listed listing={listing} />
        <CatalogServices {...name} title={msg`Other services`} listing={listing} />
      </>
    );
  const isReading = listing === undefined && watching;
  return (
    <>
      <p
        className={styles.unknown}
        data-testid="host-containers"
        data-state={isReading ? 'reading' : 'unknown'}
      >
        {say(isReading ? msg`Reading the containers…` : msg`The containers on this host cannot be read.`)}
      </p>
      {!isReading && <CatalogServices {...name} />}
    </>
  );
}

/** Returns the workloads of each container, the most urgent first. The live state may know of a crash before its container is listed. */
function byContainer(workloads: readonly Workload[]): [string, readonly [Workload, ...Workload[]]][] {
  const rank = (ofContainer: readonly [Workload, ...Workload[]]): number => {
    const [{ listed }] = ofContainer;
    return listed === undefined ? 0 : rankOf(listed, ofContainer);
  };
  return [...groupBy(workloads, ({ container = '' }) => container)]
    .filter(([name]) => name !== '')
    .sort(
      ([nameA, a], [nameB, b]) => rank(a) - rank(b) || nameA.localeCompare(nameB, 'en', { numeric: true }),
    );
}

function Listed({ listing }: { readonly listing: SeenContainers }) {
  const say = useSay();
  const sentence = useSentence();
  const liveState = useLive((state) => state.liveState);
  const { host, node, datacenter, problem } = listing;
  const containers = byContainer(useNodeWorkloads(datacenter, node, listing));
  if (liveState === null) return null;
  const count = containers.length;
  return (
    <section className={styles.list} data-testid="host-containers" data-state="read">
      <h3>
        {say(
          count === 0
            ? msg`No application containers`
            : plural(count, msg`1 container`, msg`${count} containers`),
        )}
      </h3>
      {[...(problem === undefined ? [] : [problem]), ...gatewayNotes(listing)].map((note) => (
        <p key={say(note)} className={styles.problem}>
          {sentence(byHost(note, new Map([[node, host]])))}
        </p>
      ))}
      <Paged items={containers} step={STEP}>
        {([name, workloads]) => {
          const [{ listed }] = workloads;
          const worst = worstOf(workloads);
          return (
            <div
              key={name}
              className={styles.item}
              data-testid={`container-${name}`}
              data-state={worst.state}
            >
              <div className={styles.head}>
                <StateMark state={worst.state} />
                <span className={styles.name}>
                  <strong>{name}</strong> <small>{say(stateText(worst))}</small>
                </span>
                <ContainerButtons host={host} workload={workloads[0]} />
              </div>
              {listed && (
                <div className={styles.body}>
                  <ContainerDetails
                    {...{ host, node, datacenter, liveState, workloads }}
                    container={listed}
                  />
                </div>
              )}
            </div>
          );
        }}
      </Paged>
    </section>
  );
}
