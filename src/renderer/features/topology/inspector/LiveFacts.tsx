import { type LiveNode, type LiveSecurity, nodePresence } from '../../../../shared/live/index.js';
import { dateText, type Message, msg, numberText } from '../../../../shared/text/index.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { NodeActions } from '../../../ui/NodeActions.js';
import { Connect, Dot, type Tone } from '../../../ui/parts.js';
import { unknownStatusLine } from '../canvas/card-text.js';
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
export function LiveFacts({ datacenter, node }: { readonly datacenter: string; readonly node: string }) {
  const say = useSay();
  const language = useLanguage();
  const live = useLive();
  const found = live.liveState?.datacenters
    .find((entry) => entry.name === datacenter)
    ?.nodes.find((entry) => entry.name === node);
  if (found === undefined || found.status === 'none' || nodePresence(live, found) === 'absent')
    return <NotThere node={found} />;
  const { raft, security } = found;
  const number = (value: number): string => numberText(value, language);
  const contact =
    raft?.lastContactMs === undefined
      ? null
      : found.leader
        ? say(msg`is the leader`)
        : say(msg`${number(raft.lastContactMs)} ms`);
  return (
    <>
      <h3 className={styles.section}>
        {say(msg`Live`)}
        <Glossary term={found.role === 'server' ? 'raft' : 'lan-gossip'} />
      </h3>
      <dl className={styles.facts} data-testid="live-facts">
        <dt>{say(msg`Status`)}</dt>
        <dd>
          <Dot tone={TONE[found.status]} size={8} /> {say(STATUS_LABELS[found.status])}
        </dd>
        {found.role === 'server' && <Fact label={say(msg`Voter`)} value={say(voteWord(found))} />}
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
        {security !== undefined && (
          <Fact label={say(msg`Traffic`)} value={say(ENCRYPTED_LABELS[trafficWord(security)])} />
        )}
        {security?.certificateEnds !== undefined && (
          <Fact label={say(msg`Certificate expires`)} value={dateText(security.certificateEnds, language)} />
        )}
        {contact !== null && <Fact label={say(msg`Last contact with the leader`)} value={contact} />}
        {raft?.lastIndex !== undefined && <Fact label={say(msg`Raft log`)} value={number(raft.lastIndex)} />}
        {raft?.appliedIndex !== undefined && (
          <Fact label={say(msg`Applied`)} value={number(raft.appliedIndex)} />
        )}
      </dl>
      <NodeActions datacenter={datacenter} node={node} />
    </>
  );
}

/** Shows the card's status for a node that is not known to be running. */
function NotThere({ node }: { readonly node: LiveNode | undefined }) {
  const say = useSay();
  const live = useLive();
  const { tone, key, text } = unknownStatusLine(nodePresence(live, node), node ?? null);
  return (
    <>
      <h3 className={styles.section}>{say(msg`Live`)}</h3>
      <dl className={styles.facts} data-testid="live-facts">
        <dt>{say(msg`Status`)}</dt>
        <dd>
          <Dot tone={tone} size={8} /> {say(text)}
        </dd>
      </dl>
      {key !== 'absent' && !live.watching && <Connect size="compact-sm" variant="default" />}
    </>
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

function Fact({ label, value }: { readonly label: string; readonly value: string }) {
  return (
    <>
      <dt>{label}</dt>
      <dd>{value}</dd>
    </>
  );
}
