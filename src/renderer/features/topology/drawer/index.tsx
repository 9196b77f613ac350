import { ActionIcon, Tabs } from '@mantine/core';
import { ChevronDown, CircleAlert, FileText, Radio, TriangleAlert } from 'lucide-react';
import { lazy, Suspense } from 'react';
import type { LiveProblem } from '../../../../shared/live/index.js';
import type { HostCheck } from '../../../../shared/plan/checks/index.js';
import { causeOf, english, groupSimilar, msg } from '../../../../shared/text/index.js';
import type { Finding } from '../../../../shared/topology/index.js';
import { useSay, useTime } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useFailedChecks } from '../../../stores/host-problems.js';
import { useLive } from '../../../stores/live.js';
import { type DrawerTab, useUi } from '../../../stores/ui.js';
import { EventText, eventLine, RichText } from '../../../ui/events.js';
import { HintButtons } from '../../../ui/HintButtons.js';
import { CHECK_NAMES } from '../../../ui/labels.js';
import { Connect, Dot, EmptyState } from '../../../ui/parts.js';
import { SimilarFindings } from '../../../ui/SimilarFindings.js';
import styles from './drawer.module.css';
import { entriesOf, milestoneMessage, useMilestones } from './events.js';
import { History } from './History.js';
import { inOrder, nodeNamed, pathLabel } from './problems.js';

/** Loaded on demand: the editor is large, and many users never open it. */
const Yaml = lazy(() => import('./Yaml.js'));

const isTab = (value: string | null): value is DrawerTab =>
  value === 'problems' || value === 'events' || value === 'history' || value === 'yaml';

/** Renders the drawer below the canvas: problems, events, history, and the document as text. */
export function Drawer() {
  const say = useSay();
  const { drawer, openDrawer, toggleDrawer } = useUi();
  const problems = useDocument((state) => state.model.findings.length);
  const live = useLive((state) => state.liveState?.problems.length ?? 0);
  const failed = useFailedChecks().length;
  return (
    <Tabs
      value={drawer}
      onChange={(value) => isTab(value) && openDrawer(value)}
      keepMounted={false}
      classNames={{ root: styles.tabs, list: styles.tabList, tab: styles.tab, panel: styles.panel }}
    >
      <Tabs.List aria-label={say(msg`Problems, events, history and YAML`)}>
        <Tabs.Tab value="problems" data-testid="tab-problems">
          {say(msg`Problems ${problems + live + failed}`)}
        </Tabs.Tab>
        <Tabs.Tab value="events" data-testid="tab-events">
          {say(msg`Events`)}
        </Tabs.Tab>
        <Tabs.Tab value="history" data-testid="tab-history">
          {say(msg`History`)}
        </Tabs.Tab>
        <Tabs.Tab value="yaml" data-testid="tab-yaml">
          {say(msg`YAML`)}
        </Tabs.Tab>
      </Tabs.List>
      <ActionIcon
        variant="subtle"
        color="gray"
        size="md"
        className={styles.collapse}
        aria-label={say(msg`Hide panel`)}
        title={say(msg`Hide panel`)}
        onClick={() => toggleDrawer()}
      >
        <ChevronDown size={16} />
      </ActionIcon>
      <Tabs.Panel value="problems">
        <Problems />
      </Tabs.Panel>
      <Tabs.Panel value="events">
        <Events />
      </Tabs.Panel>
      <Tabs.Panel value="history">
        <History />
      </Tabs.Panel>
      <Tabs.Panel value="yaml">
        <Suspense fallback={<p className={styles.waiting}>{say(msg`Loading the editor…`)}</p>}>
          <Yaml />
        </Suspense>
      </Tabs.Panel>
    </Tabs>
  );
}

/** Lists errors and risks: live ones from Consul, failed host checks, and findings in the document. */
function Problems() {
  const say = useSay();
  const findings = useDocument((state) => state.model.findings);
  const live = useLive((state) => state.liveState?.problems);
  const failed = useFailedChecks();
  if (findings.length + failed.length === 0 && (live === undefined || live.length === 0))
    return (
      <EmptyState
        title={say(msg`No problems`)}
        text={say(msg`The document is valid, and no other problems were found.`)}
      />
    );
  return (
    <ul className={styles.list} data-testid="problems">
      {groupSimilar(live ?? [], causeOf).map(([problem, ...others]) => (
        <LiveRow key={JSON.stringify(problem)} problem={problem} others={others} />
      ))}
      {groupSimilar(failed, causeOf).map(([check, ...others]) => (
        <CheckRow
          key={`${check.host}/${check.check}/${english(check.message)}`}
          check={check}
          others={others}
        />
      ))}
      {inOrder(findings).map((finding) => (
        <FindingRow
          key={`${finding.code}/${finding.path.join('.')}/${finding.line}/${finding.column}/${english(finding.message)}`}
          finding={finding}
        />
      ))}
    </ul>
  );
}

const SEVERITY_LABELS = {
  error: msg`Error`,
  warning: msg`Warning`,
};

function FindingRow({ finding }: { readonly finding: Finding }) {
  const say = useSay();
  const draft = useDocument((state) => state.model.draft);
  const { goToField, goToText } = useUi();
  const { severity, path, line, column, code } = finding;
  const Icon = severity === 'error' ? CircleAlert : TriangleAlert;
  const toText = (): void => goToText(line ?? 1, column ?? 1);
  const place = pathLabel(draft, path);
  return (
    <li className={styles.problem} data-severity={severity} data-testid={`finding-${code}`}>
      <button
        type="button"
        className={styles.problemMain}
        onClick={() => (path.length === 0 ? toText() : goToField(path))}
        title={say(msg`Go to the problem`)}
      >
        <Icon
          size={15}
          className={styles.problemIcon}
          aria-label={say(SEVERITY_LABELS[severity])}
          role="img"
        />
        <span className={styles.problemText}>{say(finding.message)}</span>
        {place !== '' && <span className={styles.place}>{place}</span>}
      </button>
      {line !== undefined && (
        <button type="button" className={styles.toYaml} onClick={toText} title={say(msg`Show in YAML`)}>
          <FileText size={13} aria-hidden /> {say(msg`line ${line}`)}
        </button>
      )}
    </li>
  );
}

/** Shows a failed host check; leads to the host's form. */
function CheckRow({ check, others }: { readonly check: HostCheck; readonly others: readonly HostCheck[] }) {
  const say = useSay();
  const { host, message, hint } = check;
  const index = useDocument((state) => state.shown.draft.hosts.findIndex(({ name }) => name === host));
  return (
    <li className={styles.problem} data-severity="error" data-testid={`check-${host}-${check.check}`}>
      <button
        type="button"
        className={styles.problemMain}
        onClick={() => useUi.getState().goToField(['hosts', index])}
        title={say(msg`Go to the problem`)}
      >
        <CircleAlert size={15} className={styles.problemIcon} aria-label={say(msg`Error`)} role="img" />
        <span className={styles.problemText}>
          {say(message)}
          {hint === undefined ? null : <span className={styles.cause}>{say(hint)}</span>}
        </span>
        <span className={styles.place}>{`${host} · ${say(CHECK_NAMES[check.check])}`}</span>
      </button>
      <SimilarFindings others={others} />
    </li>
  );
}

function LiveRow({
  problem,
  others,
}: {
  readonly problem: LiveProblem;
  readonly others: readonly LiveProblem[];
}) {
  const say = useSay();
  const draft = useDocument((state) => state.shown.draft);
  const select = useUi((state) => state.select);
  const target = nodeNamed(draft, problem);
  const { code, severity, message, hint } = problem;
  return (
    <li className={styles.problem} data-severity={severity} data-testid={`problem-${code}`}>
      <button
        type="button"
        className={styles.problemMain}
        disabled={target === null}
        onClick={() => target !== null && select([target])}
      >
        <Radio size={15} className={styles.problemIcon} aria-label={say(msg`Live`)} role="img" />
        <span className={styles.problemText}>
          {say(message)}
          {hint === undefined ? null : <span className={styles.cause}>{say(hint)}</span>}
        </span>
        <span className={styles.place}>{say(msg`Live`)}</span>
      </button>
      <HintButtons of={problem} />
      <SimilarFindings others={others} />
    </li>
  );
}

/** Lists events, newest first. */
function Events() {
  const say = useSay();
  const timeOf = useTime();
  const events = useLive((state) => state.events);
  const watching = useLive((state) => state.watching);
  const milestones = useMilestones((state) => state.list);
  const entries = entriesOf(events, milestones);
  if (entries.length === 0)
    return (
      <EmptyState
        title={say(msg`No events yet`)}
        text={say(
          watching
            ? msg`Watching. Changes are listed here as they happen.`
            : msg`Elections, failures and runs are listed here while the cluster is watched.`,
        )}
      >
        {!watching && <Connect size="compact-sm" variant="default" />}
      </EmptyState>
    );
  return (
    <ol className={styles.list} aria-label={say(msg`Newest first`)} data-testid="events">
      {entries.map((entry) => {
        const line = entry.event === undefined ? entry.milestone : eventLine(entry.event);
        return (
          <li key={entry.id} className={styles.event}>
            <time dateTime={entry.at} className={styles.time}>
              {timeOf(entry.at)}
            </time>
            <Dot tone={line.tone} />
            <span>
              {entry.event === undefined ? (
                <RichText message={milestoneMessage(entry.milestone)} />
              ) : (
                <EventText event={entry.event} />
              )}
            </span>
          </li>
        );
      })}
    </ol>
  );
}
