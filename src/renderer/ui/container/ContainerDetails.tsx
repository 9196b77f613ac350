/** What the Overview's panel and the inspector say about one container. */
import { TriangleAlert } from 'lucide-react';
import { Fragment } from 'react';
import type {
  ContainerService,
  HostContainers,
  ListedContainer,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { portLines, portNotes } from '../../../shared/capabilities/registrar/live/ports.js';
import { remarksOf } from '../../../shared/capabilities/registrar/live/remarks.js';
import { stateText } from '../../../shared/capabilities/registrar/live/state-text.js';
import { type Workload, worstOf } from '../../../shared/capabilities/registrar/live/workloads.js';
import { besideButtons } from '../../../shared/live/container-advice.js';
import type { LiveState } from '../../../shared/live/index.js';
import { verdictText } from '../../../shared/live/names/text.js';
import type { JudgedInstance } from '../../../shared/live/names/types.js';
import { serviceAddress } from '../../../shared/live/service-address.js';
import { useSay } from '../../i18n/index.js';
import { Address } from '../Address.js';
import { Dot } from '../parts.js';
import { useSentence } from '../problem-text.js';
import { withCode } from '../with-code.js';
import { ContainerLabels } from './ContainerLabels.js';
import styles from './container.module.css';
import { ReachMenu } from './Reach.js';
import { StateMark } from './StateMark.js';

interface DetailsProps extends Pick<HostContainers, 'host' | 'node' | 'datacenter'> {
  readonly container: ListedContainer;
  /** Those of the container. */
  readonly workloads: readonly Workload[];
  readonly liveState: LiveState;
}

/** Shows a container's services with their names, who can reach its ports, and why it has no service. */
export function ContainerDetails({ container, host, node, datacenter, liveState, workloads }: DetailsProps) {
  const say = useSay();
  const sentence = useSentence();
  const { name, services, reason, refused, crash } = container;
  // The name also leads to the other instances, whose ports may differ.
  const addressOf = (service: ContainerService) => {
    const known = liveState.services.find(
      (one) => one.name === service.name && one.datacenter === datacenter,
    );
    const instances = [service, ...(known?.instances ?? [])];
    return serviceAddress({ name: service.name, datacenter, instances }, liveState);
  };
  const stateOf = ({ id }: ContainerService) => worstOf(workloads.filter(({ instance }) => instance === id));
  const isOwn = (one: JudgedInstance): boolean =>
    one.node === node &&
    one.standing !== 'redeploying' &&
    (one.container === name || services.some(({ id }) => id === one.id));
  const verdicts = (liveState.verdicts ?? []).filter(
    (one) => one.datacenter === datacenter && !one.muted && one.troubled.some(isOwn),
  );
  return (
    <div className={styles.brief}>
      {services.map((service) => (
        <Fragment key={service.id}>
          {services.length > 1 && (
            <div className={styles.state}>
              <StateMark state={stateOf(service).state} />
              <strong>{service.name}</strong>
              <span className="muted">{say(stateText(stateOf(service)))}</span>
            </div>
          )}
          <div className={styles.reach}>
            <Address {...addressOf(service)} />
          </div>
          {service.reach !== undefined && (
            <div className={styles.reach}>
              <ReachMenu name={service.name} ports={[{ ...service, host }]} isDetailed />
            </div>
          )}
        </Fragment>
      ))}
      <div className={styles.ports}>
        {portLines(container).map((line) => (
          <div key={`${line.name} ${line.reach}`} className={styles.reach}>
            <span className="mono">{line.name}</span>
            <ReachMenu name={line.name} ports={line.ports.map((port) => ({ ...port, host }))} isDetailed />
          </div>
        ))}
        {portNotes(container).map((note) => (
          <div key={note.template} className="muted" data-testid="port-note">
            {say(note)}
          </div>
        ))}
      </div>
      {verdicts.map((verdict) => (
        <Fragment key={verdict.service}>
          {!crash && (
            <div className={styles.state} data-testid="container-verdict">
              <Dot tone={verdict.state === 'down' ? 'bad' : 'warn'} size={7} />{' '}
              {sentence(verdictText(verdict, false))}
            </div>
          )}
          {services.length === 0 && (
            <div className={styles.reach}>
              <Address
                {...serviceAddress(
                  { name: verdict.service, datacenter, instances: [] },
                  liveState,
                  verdict.tags[0],
                )}
              />
            </div>
          )}
        </Fragment>
      ))}
      {reason !== undefined && (
        <div className={refused || crash ? 'bad' : 'muted'}>{withCode(say(besideButtons(reason)))}</div>
      )}
      {remarksOf(container).map((remark) => (
        <div key={say(remark)} className={styles.remark} data-testid="remark">
          <TriangleAlert size={13} aria-hidden />
          <span>{withCode(say(remark))}</span>
        </div>
      ))}
      <ContainerLabels container={container} host={host} />
    </div>
  );
}
