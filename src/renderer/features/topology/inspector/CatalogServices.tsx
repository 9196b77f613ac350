import { serviceAddress } from '../../../../shared/live/service-address.js';
import { instanceHealth } from '../../../../shared/live/service-health.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { NodeName } from '../../../commands/nodes.js';
import { openService } from '../../../commands/pages.js';
import { useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { Address } from '../../../ui/Address.js';
import { STATUS } from '../../../ui/container/ContainerDetails.js';
import { Paged } from '../../../ui/Paged.js';
import { Dot } from '../../../ui/parts.js';
import styles from './containers.module.css';

interface CatalogServicesProps extends NodeName {
  readonly title?: Message;
  /** The IDs of the instances that the panel lists with their containers. */
  readonly except?: ReadonlySet<string>;
}

/** Lists the instances that the catalog has on a node, failures first. Renders nothing if there are none. */
export function CatalogServices({ datacenter, node, title = msg`Services`, except }: CatalogServicesProps) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const watching = useLive((state) => state.watching);
  const pool = liveState?.datacenters.find(({ name }) => name === datacenter);
  if (liveState === null || pool === undefined) return null;
  // Without a leader, the catalog keeps the last results.
  const isCurrent = watching && pool.staleSince === null && pool.leader !== null;
  const instances = liveState.services
    .filter((service) => service.datacenter === datacenter && service.name !== 'consul')
    .flatMap((service) =>
      service.instances
        .filter((one) => one.node === node && !except?.has(one.id))
        .map((one) => ({
          id: one.id,
          service,
          status: isCurrent ? instanceHealth(one) : ('unknown' as const),
        })),
    )
    .sort((a, b) => Number(b.status === 'critical') - Number(a.status === 'critical'));
  if (instances.length === 0) return null;
  return (
    <section className={styles.list} data-testid="node-services">
      <h3>{say(title)}</h3>
      <Paged items={instances} step={30}>
        {({ id, service, status }) => (
          <div key={id} className={styles.item}>
            <div className={styles.head}>
              <Dot tone={STATUS[status][0]} size={7} />
              <span className={styles.name}>
                <button type="button" onClick={() => openService(service.name, datacenter)}>
                  {service.name}
                </button>{' '}
                <small>{say(STATUS[status][1])}</small>
              </span>
            </div>
            <div className={styles.body}>
              <Address {...serviceAddress(service, liveState)} />
            </div>
          </div>
        )}
      </Paged>
    </section>
  );
}
