import { CircleAlert, CircleCheck, CircleDashed, History, TriangleAlert } from 'lucide-react';
import { useMemo } from 'react';
import { nodeOutlines, type Outline } from '../../../shared/live/outline.js';
import { dateTimeText, msg, plural, serversIn } from '../../../shared/text/index.js';
import { diagnose } from '../../commands/doctor.js';
import { showPlace } from '../../commands/remedies.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useSnapshots } from '../../lib/snapshots.js';
import { useCan, useOffers, useOtherCluster } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useProblems } from '../../stores/problems.js';
import { useVisit } from '../../stores/visit.js';
import { ClusterMap } from '../../ui/ClusterMap.js';
import { DiagnoseButton } from '../../ui/DiagnoseButton.js';
import { useHealth } from '../../ui/health.js';
import { useLastKnown } from '../../ui/last-known.js';
import { NotChecked, ProblemList } from '../../ui/ProblemList.js';
import { Connect, NotWatching } from '../../ui/parts.js';
import { Card } from './Card.js';
import { useKit } from './kit.js';
import { Events, Nodes, Services } from './Lists.js';
import { NextSteps, useNextSteps } from './NextSteps.js';
import { offeredBy } from './offered.js';
import styles from './overview.module.css';
import { Adoption, Limits } from './Reach.js';
import { Replacement } from './Replacement.js';
import { Tiles } from './Tiles.js';
import { useTopics } from './topics.js';

/** Shows the state of a running cluster, what needs attention, and the actions of daily work. */
export function OverviewView() {
  const { state, current } = useVisit();
  const watching = useLive((live) => live.watching);
  const hasHosts = useOffers('hosts');
  if (state !== null) return <Running state={state} current={current} />;
  return (
    <div className={styles.page}>
      <div className={`${styles.column} ${styles.filling}`}>
        {/* Hosts that cannot be reached explain why the connection makes no progress. */}
        {watching && hasHosts && <Problems />}
        <NotWatching>
          <Diagnose />
        </NotWatching>
      </div>
    </div>
  );
}

/** @param current false: `state` is the last known one */
function Running({ state, current }: { readonly state: Outline; readonly current: boolean }) {
  const backups = useSnapshots();
  const kit = useKit();
  const managed = useCan('apply');
  const topics = useTopics(state, current, backups, kit);
  const { problems } = useProblems();
  const urgent = current && problems.some(({ severity }) => severity === 'error');
  const allSteps = useNextSteps(state, backups, kit);
  const steps = managed && current && state.health === 'healthy' ? allSteps : [];
  const remedies = offeredBy(problems);
  const offered = new Set([...remedies, ...steps.filter(({ done }) => !done).map(({ task }) => task)]);
  return (
    <div className={styles.page} data-testid="overview" data-current={current}>
      <div className={styles.column}>
        <div className={`${styles.card} ${styles.top}`}>
          <Headline state={state} />
          <Picture state={state} current={current} />
        </div>
        {managed && current && <Replacement />}
        <Problems urgent={urgent} />
        {current && <NotChecked />}
        <Adoption />
        <NextSteps steps={steps} offered={remedies} />
        <Tiles topics={topics} offered={offered} quiet={urgent || !current} />
        <Nodes state={state} current={current} offered={offered} />
        <div className={styles.pair}>
          <Services state={state} current={current && state.health !== 'no-response'} />
          <Events current={current} />
        </div>
        <Limits />
      </div>
    </div>
  );
}

function Picture({ state, current }: { readonly state: Outline; readonly current: boolean }) {
  const say = useSay();
  const datacenters = useLive(({ liveState }) => (current ? liveState?.datacenters : undefined));
  const nodes = useMemo(() => datacenters && nodeOutlines(datacenters), [datacenters]) ?? state.nodes;
  // The last known state has only some nodes of a large cluster.
  if (nodes.length === 0 || nodes.length < state.servers + state.clients) return null;
  return (
    <div className={styles.picture}>
      <ClusterMap
        label={say(msg`Picture of the cluster`)}
        nodes={nodes}
        faded={!current}
        onSelect={({ datacenter, name }) => showPlace({ datacenter, node: name })}
      />
    </div>
  );
}

const ICONS = {
  good: CircleCheck,
  warn: TriangleAlert,
  bad: CircleAlert,
  muted: CircleDashed,
  accent: CircleDashed,
};

function Headline({ state }: { readonly state: Outline }) {
  const say = useSay();
  const language = useLanguage();
  const health = useHealth();
  const lastKnown = useLastKnown();
  const watching = useLive((live) => live.watching);
  const { servers, clients, datacenters, at } = state;
  const Icon = lastKnown === null ? ICONS[health.tone] : History;
  const address = useDocument(({ valid }) => valid?.topology.connection?.address);
  const otherCluster = useOtherCluster();
  const facts = [
    address,
    state.health === 'unknown' && !otherCluster && say(msg`Part of the cluster cannot be seen`),
    servers > 0 && say(serversIn(servers)),
    clients > 0 && say(plural(clients, msg`1 client`, msg`${clients} clients`)),
    datacenters > 1 && say(msg`${datacenters} datacenters`),
    lastKnown === null ? health.asOf : `${lastKnown.age} (${dateTimeText(at, language)})`,
    lastKnown !== null && watching && health.text,
  ];
  return (
    <header className={styles.headline} data-tone={lastKnown === null ? health.tone : 'muted'}>
      <span className={styles.badge}>
        <Icon size={24} aria-hidden />
      </span>
      <div>
        <h1 data-testid="overview-health">{lastKnown?.health ?? health.text}</h1>
        <p>{facts.filter(Boolean).join(' · ')}</p>
      </div>
      {!watching && <Connect />}
      <Diagnose
        urgent={watching && lastKnown === null && (health.tone === 'bad' || health.tone === 'warn')}
      />
    </header>
  );
}

function Diagnose({ urgent = false }: { readonly urgent?: boolean }) {
  const valid = useDocument((state) => state.valid !== null);
  return <DiagnoseButton urgent={urgent} disabled={!valid} onClick={diagnose} />;
}

function Problems({ urgent = false }: { readonly urgent?: boolean }) {
  const say = useSay();
  const { count, problems, pending } = useProblems();
  if (count + problems.length + pending.length === 0) return null;
  return (
    <Card title={say(count > 0 ? msg`Problems` : msg`Notes`)} count={count}>
      <div className={styles.problems}>
        <ProblemList urgent={urgent} />
      </div>
    </Card>
  );
}
