import { TriangleAlert } from 'lucide-react';
import { Fragment } from 'react';
import {
  type ContainerService,
  type ListedContainer,
  type Resolving,
  type ShownStatus,
  shownStatus,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { portLines, portNotes } from '../../../shared/capabilities/registrar/live/ports.js';
import { type LiveState, NO_CHECK } from '../../../shared/live/index.js';
import { verdictText } from '../../../shared/live/names/text.js';
import type { JudgedInstance } from '../../../shared/live/names/types.js';
import { serviceAddress } from '../../../shared/live/service-address.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { endpoint, portEntries } from '../../../shared/values/index.js';
import { showContainerLog } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import { Address } from '../../ui/Address.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dot, type Tone } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import { withCode } from '../../ui/with-code.js';
import { ContainerLabels } from './ContainerLabels.js';
import styles from './containers.module.css';
import { Reach } from './Reach.js';

const STATUS: Readonly<Record<ShownStatus, readonly [Tone, Message]>> = {
  none: ['muted', NO_CHECK],
  passing: ['good', msg`Passing`],
  warning: ['warn', msg`Warning`],
  critical: ['bad', msg`Critical`],
  maintenance: ['muted', msg`In maintenance`],
  redeploying: ['muted', msg`Redeploying`],
  unregistered: ['warn', msg`Not registered`],
  unknown: ['muted', msg`Unknown`],
};

const RESOLVES: Readonly<Record<Resolving['state'], readonly [Tone, Message]>> = {
  yes: ['good', msg`Yes`],
  no: ['warn', msg`No`],
  unknown: ['muted', msg`Unknown`],
};

interface ContainerRowProps {
  readonly container: ListedContainer;
  readonly host: string;
  readonly node: string;
  readonly datacenter: string;
  readonly liveState: LiveState;
}

export function ContainerRow({ container, host, node, datacenter, liveState }: ContainerRowProps) {
  const say = useSay();
  const sentence = useSentence();
  const { name, image, state, services, reason, refused, crash, resolves, remarks = [] } = container;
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
    <tr data-testid={`container-${name}`} data-refused={refused}>
      <th scope="row">
        {name} {state !== 'running' && <span className="mono muted">{state}</span>}
        <div className="mono muted truncate" title={image}>
          {image}
        </div>
      </th>
      <td>
        {services.map((service) => (
          <Fragment key={service.id}>
            <div className={styles.state} data-status={shownStatus(service)}>
              <Dot tone={STATUS[shownStatus(service)][0]} size={7} />
              <strong>{service.name}</strong>
              <span className="mono muted">{endpoint(service.address, service.port)}</span>
              <span className="muted">{say(STATUS[shownStatus(service)][1])}</span>
            </div>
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
            <div className={styles.state} data-testid="container-verdict">
              <Dot tone={verdict.state === 'down' ? 'bad' : 'warn'} size={7} />{' '}
              {sentence(verdictText(verdict, false))}
            </div>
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
          <div className={refused || crash ? 'bad' : 'muted'}>{withCode(say(reason))}</div>
        )}
        {remarks.map((remark) => (
          <div key={say(remark)} className={styles.remark} data-testid="remark">
            <TriangleAlert size={13} aria-hidden />
            <span>{say(remark)}</span>
          </div>
        ))}
        <ContainerLabels container={container} host={host} />
      </td>
      <td data-testid="resolves" data-state={resolves?.state}>
        {resolves === undefined ? (
          <span className="muted">–</span>
        ) : (
          <div className={styles.state}>
            <Dot tone={RESOLVES[resolves.state][0]} size={7} /> {say(RESOLVES[resolves.state][1])}
          </div>
        )}
        {resolves?.hint !== undefined && <div className="muted">{withCode(say(resolves.hint))}</div>}
      </td>
      <td>
        <ActionButton
          label={msg`Logs`}
          size="compact-xs"
          aria-label={say(msg`Logs of ${name}`)}
          onClick={() => showContainerLog(host, name)}
          data-testid="container-logs"
        />
      </td>
    </tr>
  );
}
