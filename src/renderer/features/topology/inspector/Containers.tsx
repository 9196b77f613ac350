/** The containers of a host, with which the panels of the host and of its node begin. */
import {
  failuresFirst,
  type HostContainers,
  type ListedContainer,
  shownStatus,
} from '../../../../shared/capabilities/registrar/live/containers.js';
import { gatewayNotes } from '../../../../shared/capabilities/registrar/live/ports.js';
import { type Message, msg, plural } from '../../../../shared/text/index.js';
import type { NodeName } from '../../../commands/nodes.js';
import { useSay } from '../../../i18n/index.js';
import { byHost } from '../../../lib/by-host.js';
import { useDocument } from '../../../stores/document.js';
import { useHostContainers } from '../../../stores/host-containers.js';
import { useLive } from '../../../stores/live.js';
import { ContainerButtons, ContainerDetails, STATUS } from '../../../ui/container/ContainerDetails.js';
import { Paged } from '../../../ui/Paged.js';
import { Dot, type Tone } from '../../../ui/parts.js';
import { useSentence } from '../../../ui/problem-text.js';
import { CatalogServices } from './CatalogServices.js';
import styles from './containers.module.css';

/** The folds below stay within reach. */
const STEP = 8;
const WORST_FIRST: readonly Tone[] = ['bad', 'warn', 'muted', 'good'];

/** Lists a host's containers. Without a registrar, and while they are unknown, it lists the node's services from the catalog. */
export function Containers({ host, ...name }: NodeName & { readonly host: string }) {
  const say = useSay();
  const registers = useDocument(({ valid }) => valid?.topology.registerContainers !== undefined);
  const watching = useLive((state) => state.watching);
  const listing = useHostContainers(host, registers);
  if (!registers) return <CatalogServices {...name} />;
  if (typeof listing === 'object') {
    const listed = new Set(listing.containers.flatMap(({ services }) => services.map(({ id }) => id)));
    return (
      <>
        <Listed listing={listing} />
        <CatalogServices {...name} title={msg`Other services`} except={listed} />
      </>
    );
  }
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

function stateOf({ crash, refused, state, services }: ListedContainer): readonly [Tone, Message] {
  if (crash !== undefined) return ['bad', crash.cause === 'unknown' ? msg`Exited` : msg`Crashed`];
  if (state !== 'running') return ['muted', state === 'paused' ? msg`Paused` : msg`Not running`];
  const [worst] = services
    .map((service) => STATUS[shownStatus(service)])
    .sort(([a], [b]) => WORST_FIRST.indexOf(a) - WORST_FIRST.indexOf(b));
  return worst ?? [refused ? 'warn' : 'muted', msg`Not in DNS`];
}

function Listed({ listing }: { readonly listing: HostContainers }) {
  const say = useSay();
  const sentence = useSentence();
  const liveState = useLive((state) => state.liveState);
  const { host, node, datacenter, problem } = listing;
  const containers = failuresFirst([listing], false).flatMap((one) => one.containers);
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
        {(container) => {
          const [tone, state] = stateOf(container);
          return (
            <div key={container.id} className={styles.item} data-testid={`container-${container.name}`}>
              <div className={styles.head}>
                <Dot tone={tone} size={7} />
                <span className={styles.name}>
                  <strong>{container.name}</strong> <small>{say(state)}</small>
                </span>
                <ContainerButtons container={container} host={host} />
              </div>
              <div className={styles.body}>
                <ContainerDetails {...{ container, host, node, datacenter, liveState }} isBrief />
              </div>
            </div>
          );
        }}
      </Paged>
    </section>
  );
}
