import type { ReactNode } from 'react';
import { type LiveNode, type LiveSecurity, nodePresence } from '../../../../shared/live/index.js';
import { dateText, type Message, msg, numberText } from '../../../../shared/text/index.js';
import { liveNode, type NodeName, usePendingOperation } from '../../../commands/nodes.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { NodeActions } from '../../../ui/NodeActions.js';
import { Connect, Dot, type Tone } from '../../../ui/parts.js';
import { OPERATION_PROGRESS, unknownStatusLine } from '../canvas/card-text.js';
import styles from './inspector.module.css';
import { Glossary } from './Panel.js';

const TONE: Readonly<Record<LiveNode['status'], Tone>> = {
  alive: 'good',
  failed: 'bad',
  left: 'muted',
  leaving: 'warn',
  unreachable: 'warn',
  missing: 'muted',
  none: 'muted',
};

const STATUS_LABELS = {
  alive: msg`alive`,
  failed: msg`failed{#node}`,
  left: msg`left the cluster`,
  leaving: msg`leaving`,
  unreachable: msg`does not respond`,
  missing: msg`not a member`,
  none: msg`no response yet`,
};

const CONTAINER_LABELS = {
  running: msg`running`,
  exited: msg`stopped`,
  missing: msg`missing`,
  restarting: msg`restarting`,
  paused: msg`paused`,
};

const ENCRYPTED_LABELS = {
  both: msg`gossip and RPC encrypted`,
  gossip: msg`gossip encrypted`,
  tls: msg`RPC encrypted`,
  none: msg`unencrypted`,
};

/** Shows the current state of a node from Consul and Docker, and the actions for its container. */
export function LiveFacts({ datacenter, node }: NodeName) {
  const say = useSay();
  const language = useLanguage();
  const live = useLive();
  const operation = usePendingOperation(node);
  const found = liveNode(live.liveState, { datacenter, node });
  const stale = live.liveState?.datacenters.find(({ name }) => name === datacenter)?.staleSince !== null;
  if (found === undefined || found.status === 'none' || nodePresence(live, found) === 'absent')
    return <NotThere datacenter={datacenter} node={node} found={found} />;
  const { raft, security } = found;
  const number = (value: number): string => numberText(value, language);
  const contact =
    raft?.lastContactMs === undefined
      ? null
      : found.leader
        ? say(msg`is the leader`)
        : say(msg`${number(Math.round(raft.lastContactMs))} ms`);
  return (
    <section className={styles.state} aria-label={say(msg`Status`)} data-testid="live-facts">
      <Status
        {...(operation === undefined
          ? statusOf(found, stale)
          : { tone: 'accent', text: OPERATION_PROGRESS[operation] })}
      >
        <Glossary term={found.role === 'server' ? 'raft' : 'lan-gossip'} />
      </Status>
      <NodeActions datacenter={datacenter} node={node} />
      <dl className={styles.facts}>
        {found.role === 'server' && <Fact label="Raft" value={say(voteWord(found))} />}
        {live.liveState?.connection && <Fact label={say(msg`Address`)} value={found.address} />}
        {found.version !== '' && <Fact label={say(msg`Consul`)} value={found.version} />}
        {found.container !== null && (
          <Fact label={say(msg`Container`)} value={say(CONTAINER_LABELS[found.container])} />
        )}
        {found.maintenance !== undefined && (
          <Fact
            label={say(msg`Maintenance`)}
            value={found.maintenance === '' ? say(msg`no reason given`) : found.maintenance}
          />
        )}
        {found.checks.critical > 0 && (
          <Fact label={say(msg`Checks`)} value={say(msg`${found.checks.critical} critical`)} />
        )}
      </dl>
      {(security !== undefined || raft !== undefined) && (
        <details>
          <summary className={styles.note}>{say(msg`Details`)}</summary>
          <dl className={styles.facts}>
            {security !== undefined && (
              <Fact label={say(msg`Traffic`)} value={say(ENCRYPTED_LABELS[trafficWord(security)])} />
            )}
            {security?.certificateEnds !== undefined && (
              <Fact
                label={say(msg`Certificate expires`)}
                value={dateText(security.certificateEnds, language)}
              />
            )}
            {contact !== null && <Fact label={say(msg`Last contact with the leader`)} value={contact} />}
            {raft?.lastIndex !== undefined && (
              <Fact label={say(msg`Raft log`)} value={number(raft.lastIndex)} />
            )}
            {raft?.appliedIndex !== undefined && (
              <Fact label={say(msg`Applied`)} value={number(raft.appliedIndex)} />
            )}
          </dl>
        </details>
      )}
    </section>
  );
}

function statusOf({ status, container, reachable, leader }: LiveNode, stale: boolean): StatusProps {
  if (container === 'exited') return { tone: 'bad', text: msg`container stopped` };
  if (stale) return { tone: 'muted', text: msg`last known state: ${STATUS_LABELS[status]}` };
  if (status === 'alive' && reachable === false) return { tone: 'warn', text: STATUS_LABELS.unreachable };
  if (status === 'alive' && leader) return { tone: 'good', text: msg`alive, leader` };
  return { tone: TONE[status], text: STATUS_LABELS[status] };
}

interface StatusProps {
  readonly tone: Tone;
  readonly text: Message;
}

function Status({ tone, text, children }: StatusProps & { readonly children: ReactNode }) {
  const say = useSay();
  return (
    <div className={styles.status}>
      <Dot tone={tone} />
      <strong role="status">{say(text)}</strong>
      {children}
    </div>
  );
}

/** Shows the card's status for a node that is not known to be running. */
function NotThere({ found, ...name }: NodeName & { readonly found: LiveNode | undefined }) {
  const say = useSay();
  const live = useLive();
  const { tone, key, text } = unknownStatusLine(nodePresence(live, found), found ?? null);
  return (
    <section className={styles.state} aria-label={say(msg`Status`)} data-testid="live-facts">
      <Status tone={tone} text={text}>
        {key !== 'absent' && !live.watching && <Connect size="compact-xs" variant="default" ml="auto" />}
      </Status>
      <NodeActions {...name} />
    </section>
  );
}

function voteWord({ leader, voter }: LiveNode): Message {
  if (voter === null) return msg`unknown`;
  return leader ? msg`leader, voter` : voter ? msg`voter` : msg`non-voter`;
}

function trafficWord({ gossip, tls }: LiveSecurity) {
  if (gossip && tls) return 'both';
  return gossip ? 'gossip' : tls ? 'tls' : 'none';
}

export function Fact({ label, value }: { readonly label: string; readonly value: string }) {
  return (
    <>
      <dt>{label}</dt>
      <dd>{value}</dd>
    </>
  );
}
