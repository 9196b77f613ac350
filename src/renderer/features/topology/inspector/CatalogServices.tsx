import type { SeenContainers } from '../../../../shared/capabilities/registrar/live/crashes.js';
import { stateText } from '../../../../shared/capabilities/registrar/live/state-text.js';
import { byState } from '../../../../shared/capabilities/registrar/live/workloads.js';
import { serviceAddress } from '../../../../shared/live/service-address.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { NodeName } from '../../../commands/nodes.js';
import { openService } from '../../../commands/pages.js';
import { useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { useNodeWorkloads } from '../../../stores/workloads.js';
import { Address } from '../../../ui/Address.js';
import { StateMark } from '../../../ui/container/StateMark.js';
import { Paged } from '../../../ui/Paged.js';
import styles from './containers.module.css';

interface CatalogServicesProps extends NodeName {
  readonly title?: Message;
  /** The containers that the panel lists with their instances, which are then left out. */
  readonly listing?: SeenContainers;
}

/** Lists the instances that the catalog has on a node, failures first. Renders nothing if there are none. */
export function CatalogServices({ datacenter, node, title = msg`Services`, listing }: CatalogServicesProps) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const instances = useNodeWorkloads(datacenter, node, listing)
    .filter(({ isService, container }) => isService && (listing === undefined || container === undefined))
    .sort(byState);
  if (liveState === null || instances.length === 0) return null;
  const serviceOf = (name: string) =>
    liveState.services.find((service) => service.name === name && service.datacenter === datacenter) ?? {
      name,
      datacenter,
      instances: [],
    };
  return (
    <section className={styles.list} data-testid="node-services">
      <h3>{say(title)}</h3>
      <Paged items={instances} step={30}>
        {(workload) => (
          <div
            key={`${workload.name} ${workload.instance ?? workload.container} ${workload.state}`}
            className={styles.item}
          >
            <div className={styles.head}>
              <StateMark state={workload.state} />
              <span className={styles.name}>
                <button type="button" onClick={() => openService(workload.name, datacenter)}>
                  {workload.name}
                </button>{' '}
                <small>{say(stateText(workload))}</small>
              </span>
            </div>
            <div className={styles.body}>
              <Address {...serviceAddress(serviceOf(workload.name), liveState)} />
            </div>
          </div>
        )}
      </Paged>
    </section>
  );
}
