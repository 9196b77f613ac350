import { useTranslation } from 'react-i18next';
import { type LiveNode, type LiveSecurity, nodePresence } from '../../../../shared/live/index.js';
import { dateText, numberText } from '../../../../shared/text/index.js';
import { useLanguage } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { NodeActions } from '../../../ui/NodeActions.js';
import { Connect, Dot, type Tone } from '../../../ui/parts.js';
import { untoldLine } from '../canvas/card-text.js';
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

/** Shows the current state of a node from Consul and Docker, and the actions for its container. */
export function LiveFacts({ datacenter, node }: { readonly datacenter: string; readonly node: string }) {
  const { t } = useTranslation('inspector');
  const language = useLanguage();
  const live = useLive();
  const found = live.snapshot?.datacenters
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
        ? t('live.itself')
        : t('live.ms', { ms: number(raft.lastContactMs) });
  return (
    <>
      <h3 className={styles.section}>
        {t('node.live')}
        <Glossary term={found.role === 'server' ? 'raft' : 'lan-gossip'} />
      </h3>
      <dl className={styles.facts} data-testid="live-facts">
        <dt>{t('live.status')}</dt>
        <dd>
          <Dot tone={TONE[found.status]} size={8} /> {t(`live.statuses.${found.status}`)}
        </dd>
        {found.role === 'server' && <Fact label={t('live.voter')} value={t(voteWord(found))} />}
        {found.version !== '' && <Fact label={t('live.version')} value={found.version} />}
        {found.container !== null && (
          <Fact label={t('live.container')} value={t(`live.containers.${found.container}`)} />
        )}
        {found.maintenance !== undefined && (
          <Fact
            label={t('live.maintenance')}
            value={found.maintenance === '' ? t('live.noReason') : found.maintenance}
          />
        )}
        {found.checks.critical > 0 && (
          <Fact label={t('live.checks')} value={t('live.critical', { count: found.checks.critical })} />
        )}
        {security !== undefined && (
          <Fact label={t('live.traffic')} value={t(`live.encrypted.${trafficWord(security)}`)} />
        )}
        {security?.certificateEnds !== undefined && (
          <Fact label={t('live.certificate')} value={dateText(security.certificateEnds, language)} />
        )}
        {contact !== null && <Fact label={t('live.contact')} value={contact} />}
        {raft?.lastIndex !== undefined && <Fact label={t('live.log')} value={number(raft.lastIndex)} />}
        {raft?.appliedIndex !== undefined && (
          <Fact label={t('live.applied')} value={number(raft.appliedIndex)} />
        )}
      </dl>
      <NodeActions datacenter={datacenter} node={node} />
    </>
  );
}

/** Says of a node that is not known to run what its card says. */
function NotThere({ node }: { readonly node: LiveNode | undefined }) {
  const { t } = useTranslation('inspector');
  const words = useTranslation('topology').t;
  const live = useLive();
  const { tone, key } = untoldLine(nodePresence(live, node), node ?? null);
  return (
    <>
      <h3 className={styles.section}>{t('node.live')}</h3>
      <dl className={styles.facts} data-testid="live-facts">
        <dt>{t('live.status')}</dt>
        <dd>
          <Dot tone={tone} size={8} /> {words(`status.${key}`)}
        </dd>
      </dl>
      {key !== 'absent' && !live.watching && <Connect size="compact-sm" variant="default" />}
    </>
  );
}

function voteWord({ leader, voter }: LiveNode) {
  if (voter === null) return 'live.unknown';
  return leader ? 'live.isLeader' : voter ? 'live.votes' : 'live.votesNot';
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
