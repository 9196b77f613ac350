import { CircleAlert, CircleCheck, CircleDashed, History, TriangleAlert } from 'lucide-react';
import { useState } from 'react';
import type { Health } from '../../../shared/doctor/headline.js';
import { CONSUL_IS_HEALTHY } from '../../../shared/live/application-health.js';
import type { Outline } from '../../../shared/live/outline.js';
import { isLackOfSnapshots } from '../../../shared/live/rules/backups.js';
import { dateTimeText, msg, plural } from '../../../shared/text/index.js';
import { diagnose } from '../../commands/doctor.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useCan, useOffers, useOtherCluster } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useProblems } from '../../stores/problems.js';
import { useServiceTable } from '../../stores/service-table.js';
import { useVisit } from '../../stores/visit.js';
import { ActionButton } from '../../ui/buttons.js';
import { DiagnoseButton } from '../../ui/DiagnoseButton.js';
import { useHealth } from '../../ui/health.js';
import { useLastKnown } from '../../ui/last-known.js';
import { FOLDED_LINES, NotChecked, ProblemList } from '../../ui/ProblemList.js';
import { Connect, NotWatching } from '../../ui/parts.js';
import { useAppliedTopology } from './applied.js';
import { Card } from './Card.js';
import { ExpectOffer } from './ExpectOffer.js';
import { Hosts } from './Hosts.js';
import { Events, Services } from './Lists.js';
import { offeredBy } from './offered.js';
import styles from './overview.module.css';
import { Adoption, Limits } from './Reach.js';
import { Replacement, useReplacing } from './Replacement.js';
import { Tiles } from './Tiles.js';
import { ServiceTable } from './table/index.js';
import { TablePanel } from './table/Panel.js';
import { useTopics } from './topics.js';
import { WatchButton } from './WatchButton.js';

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
  const managed = useCan('apply');
  const topics = useTopics(state, current);
  const { problems } = useProblems();
  const offered = offeredBy(problems);
  // A missing snapshot is reported once: by its problem if it has one, and otherwise by its tile.
  const lacking = topics.find(({ lacksSnapshot }) => lacksSnapshot);
  const covered = problems.some(({ code }) => code === 'no-backups') ? lacking : undefined;
  const replacing = useReplacing(problems) && managed && current;
  const urgent = current && problems.some(({ severity }) => severity === 'error');
  const { isAsked, choice } = useServiceTable();
  const registers = useAppliedTopology()?.registerContainers !== undefined;
  const hasTable = useCan('containers') && current && (registers || isAsked);
  const tableState = useLive(({ liveState }) => (hasTable ? liveState : null));
  return (
    <>
      <div className={styles.page} data-testid="overview" data-current={current}>
        <div className={`${styles.column} ${styles.running}`}>
          <Headline state={state} unfinished={replacing} />
          <div className={styles.stack}>
            {replacing && <Replacement />}
            <Problems urgent={urgent && !replacing} folds={hasTable} />
            {current && <NotChecked except={(gap) => lacking !== undefined && isLackOfSnapshots(gap)} />}
            <Adoption />
            {current && <ExpectOffer />}
            <div className={hasTable ? styles.stack : styles.pair}>
              {tableState === null ? (
                <Services state={state} current={current && state.health !== 'no-response'} />
              ) : (
                <ServiceTable state={state} liveState={tableState} />
              )}
              <Hosts state={state} current={current} hasTable={hasTable} />
            </div>
            <Limits />
          </div>
          <div className={styles.stack}>
            <Tiles
              topics={topics.filter((topic) => topic !== covered)}
              offered={offered}
              quiet={urgent || !current}
            />
            <Events current={current} />
          </div>
        </div>
      </div>
      {tableState !== null && choice !== null && <TablePanel choice={choice} liveState={tableState} />}
    </>
  );
}

const ICONS = {
  good: CircleCheck,
  warn: TriangleAlert,
  bad: CircleAlert,
  muted: CircleDashed,
  accent: CircleDashed,
};

function Headline({ state, unfinished }: { readonly state: Outline; readonly unfinished: boolean }) {
  const say = useSay();
  const language = useLanguage();
  const observed = useHealth();
  const health: Health =
    unfinished && observed.tone !== 'bad'
      ? { ...observed, tone: 'warn', text: say(msg`A change is not finished`) }
      : observed;
  const lastKnown = useLastKnown();
  const watching = useLive((live) => live.watching);
  const { servers, clients, datacenters, at } = state;
  const hosts = servers + clients;
  const Icon = lastKnown === null ? ICONS[health.tone] : History;
  const address = useDocument(({ valid }) => valid?.topology.connection?.address);
  const otherCluster = useOtherCluster();
  const namesSite = state.applications?.expected?.some((one) => 'address' in one);
  const title = lastKnown?.health ?? health.text;
  const aside = ` · ${say(CONSUL_IS_HEALTHY)}`;
  const hasAside = title.endsWith(aside);
  const facts = [
    address,
    state.health === 'unknown' && !otherCluster && say(msg`Part of the cluster cannot be seen`),
    hosts > 0 && say(plural(hosts, msg`1 host`, msg`${hosts} hosts`)),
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
        <h1 data-testid="overview-health" data-names-site={namesSite || undefined}>
          {hasAside ? title.slice(0, -aside.length) : title}
          {hasAside && <span>{aside}</span>}
        </h1>
        <p>{facts.filter(Boolean).join(' · ')}</p>
      </div>
      {!watching && <Connect />}
      <WatchButton />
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

/** @param folds keeps the problems to a few lines until the user asks for all, so that the table stays in view */
function Problems({
  urgent = false,
  folds = false,
}: {
  readonly urgent?: boolean;
  readonly folds?: boolean;
}) {
  const say = useSay();
  const [isExpanded, setExpanded] = useState(false);
  const { count, tone } = useProblems();
  if (count === 0) return null;
  const hidden = count - FOLDED_LINES;
  const expand = hidden > 0 ? msg`Show ${hidden} more` : msg`Expand`;
  return (
    <Card
      title={say(tone === 'muted' ? msg`Notes` : msg`Problems`)}
      count={count}
      actions={
        folds && (
          <ActionButton
            variant="subtle"
            size="compact-sm"
            label={isExpanded ? msg`Collapse` : expand}
            aria-expanded={isExpanded}
            onClick={() => setExpanded(!isExpanded)}
            data-testid="expand-problems"
          />
        )
      }
    >
      <div className={styles.problems}>
        <ProblemList urgent={urgent && !folds} isFolded={folds && !isExpanded} />
      </div>
    </Card>
  );
}
