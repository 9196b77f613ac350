/** What the Overview's panel and the inspector say about one container. */
import { TriangleAlert } from 'lucide-react';
import { Fragment } from 'react';
import {
  type ContainerService,
  type HostContainers,
  type ListedContainer,
  type ShownStatus,
  shownStatus,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { portLines, portNotes } from '../../../shared/capabilities/registrar/live/ports.js';
import { besideButtons } from '../../../shared/live/container-advice.js';
import { type LiveState, NO_CHECK } from '../../../shared/live/index.js';
import { verdictText } from '../../../shared/live/names/text.js';
import type { JudgedInstance } from '../../../shared/live/names/types.js';
import { serviceAddress } from '../../../shared/live/service-address.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { endpoint, portEntries } from '../../../shared/values/index.js';
import { showContainerLog } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import { Address } from '../Address.js';
import { ActionButton } from '../buttons.js';
import { CrashButtons } from '../CrashButtons.js';
import { Dot, type Tone } from '../parts.js';
import { useSentence } from '../problem-text.js';
import { withCode } from '../with-code.js';
import { ContainerLabels } from './ContainerLabels.js';
import styles from './container.module.css';
import { Reach } from './Reach.js';

export const STATUS: Readonly<Record<ShownStatus, readonly [Tone, Message]>> = {
  none: ['muted', NO_CHECK],
  passing: ['good', msg`Passing`],
  warning: ['warn', msg`Warning`],
  critical: ['bad', msg`Critical`],
  maintenance: ['muted', msg`In maintenance`],
  redeploying: ['muted', msg`Redeploying`],
  unregistered: ['warn', msg`Not registered`],
  unknown: ['muted', msg`Unknown`],
};

export interface ContainerProps extends Pick<HostContainers, 'host' | 'node' | 'datacenter'> {
  readonly container: ListedContainer;
  readonly liveState: LiveState;
}

interface DetailsProps extends ContainerProps {
  /** Leaves out addresses, and the state that the inspector has in the container's heading. */
  readonly isBrief?: boolean;
}

/** Shows a container's services with their names, who can reach its ports, and why it has no service. */
export function ContainerDetails({
  container,
  host,
  node,
  datacenter,
  liveState,
  isBrief = false,
}: DetailsProps) {
  const say = useSay();
  const sentence = useSentence();
  const { name, services, reason, refused, crash, remarks = [] } = container;
  // The name also leads to the other instances, whose ports may differ.
  const addressOf = (service: ContainerService) => {
    const known = liveState.services.find(
      (one) => one.name === service.name && one.datacenter === datacenter,
    );
    const instances = [service, ...(known?.instances ?? [])];
    return serviceAddress({ name: service.name, datacenter, instances }, liveState);
  };
  const isOwn = (one: JudgedInstance): boolean =>
    one.node === node &&
    one.standing !== 'redeploying' &&
    (one.container === name || services.some(({ id }) => id === one.id));
  const verdicts = (liveState.verdicts ?? []).filter(
    (one) => one.datacenter === datacenter && !one.muted && one.troubled.some(isOwn),
  );
  return (
    <div className={isBrief ? styles.brief : undefined}>
      {services.map((service) => (
        <Fragment key={service.id}>
          {!(isBrief && services.length === 1) && (
            <div className={styles.state} data-status={shownStatus(service)}>
              <Dot tone={STATUS[shownStatus(service)][0]} size={7} />
              <strong>{service.name}</strong>
              {!isBrief && <span className="mono muted">{endpoint(service.address, service.port)}</span>}
              <span className="muted">{say(STATUS[shownStatus(service)][1])}</span>
            </div>
          )}
          <div className={styles.reach}>
            <Address {...addressOf(service)} />
          </div>
          {service.reach !== undefined && (
            <Reach
              name={service.name}
              reach={service.reach}
              admitted={service.admitted}
              entries={portEntries(service.openPorts ?? [])}
            />
          )}
        </Fragment>
      ))}
      <div className={styles.ports}>
        {portLines(container).map((line) => (
          <Reach key={`${line.name} ${line.reach}`} {...line}>
            <span className="mono">{line.name}</span>
          </Reach>
        ))}
        {portNotes(container).map((note) => (
          <div key={note.template} className="muted" data-testid="port-note">
            {say(note)}
          </div>
        ))}
      </div>
      {verdicts.map((verdict) => (
        <Fragment key={verdict.service}>
          {!(isBrief && crash) && (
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
      {remarks.map((remark) => (
        <div key={say(remark)} className={styles.remark} data-testid="remark">
          <TriangleAlert size={13} aria-hidden />
          <span>{say(remark)}</span>
        </div>
      ))}
      <ContainerLabels container={container} host={host} />
    </div>
  );
}

/** Shows Logs, and for a crashed container also Start. */
export function ContainerButtons({ container, host }: Pick<ContainerProps, 'container' | 'host'>) {
  const { id, name, state, crash } = container;
  if (crash !== undefined) {
    const restarting = state === 'running' || state === 'restarting';
    return <CrashButtons host={host} container={{ id, name, ...(restarting && { restarting }) }} />;
  }
  return <LogsButton host={host} name={name} />;
}

export function LogsButton({ host, name }: { readonly host: string; readonly name: string }) {
  const say = useSay();
  return (
    <ActionButton
      label={msg`Logs`}
      size="compact-xs"
      aria-label={say(msg`Logs of ${name}`)}
      onClick={() => showContainerLog(host, name)}
      data-testid="container-logs"
    />
  );
}
