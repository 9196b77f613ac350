import { useState } from 'react';
import type { Outline } from '../../../shared/live/outline.js';
import { isLackOfSnapshots } from '../../../shared/live/rules/backups.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useCan, useOffers } from '../../stores/connection.js';
import { useLive } from '../../stores/live.js';
import { useProblems } from '../../stores/problems.js';
import { useServiceTable } from '../../stores/service-table.js';
import { useVisit } from '../../stores/visit.js';
import { ActionButton } from '../../ui/buttons.js';
import { FOLDED_LINES, NotChecked, ProblemList } from '../../ui/ProblemList.js';
import { NotWatching } from '../../ui/parts.js';
import { useAppliedTopology } from './applied.js';
import { Card } from './Card.js';
import { ExpectedList } from './expect/ExpectedList.js';
import { ExpectOffer } from './expect/ExpectOffer.js';
import { Diagnose, Headline } from './Headline.js';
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
            <ExpectedList current={current} />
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
