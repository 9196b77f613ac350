import { ChevronDown, CircleAlert, FileText, Info, PencilLine, TriangleAlert } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { canRun } from '../../shared/availability.js';
import type { ProblemRow } from '../../shared/doctor/overview.js';
import { toneOfRow } from '../../shared/doctor/row-rank.js';
import { besideButtons } from '../../shared/live/container-advice.js';
import { type LiveProblem, pendingSubject, type Remedy, suggestedBy } from '../../shared/live/index.js';
import { ownRemedies } from '../../shared/live/remedies.js';
import type { HostCheck } from '../../shared/plan/checks/index.js';
import { english, type Message, moreSimilar, msg, namesOr, plural } from '../../shared/text/index.js';
import { type Finding, writtenAt } from '../../shared/topology/index.js';
import { showPlan } from '../commands/commands.js';
import { openApplication } from '../commands/pages.js';
import { useSay } from '../i18n/index.js';
import { remedyFilter } from '../lib/remedy-filter.js';
import { offers } from '../stores/connection.js';
import { useDocument } from '../stores/document.js';
import { fieldOfCheck } from '../stores/host-problems.js';
import { machineOf } from '../stores/machines.js';
import { useProblems } from '../stores/problems.js';
import { useUi } from '../stores/ui.js';
import { EditButtons } from './EditButtons.js';
import { RemedyButtons } from './HintButtons.js';
import { CHECK_NAMES } from './labels.js';
import { Paged } from './Paged.js';
import { findingText, useSentence } from './problem-text.js';
import styles from './problems.module.css';
import { UnusedHost } from './UnusedHost.js';
import { withCode } from './with-code.js';

const KINDS = {
  error: { Icon: CircleAlert, label: msg`Error` },
  warning: { Icon: TriangleAlert, label: msg`Warning` },
  note: { Icon: Info, label: msg`Note` },
  pending: { Icon: PencilLine, label: msg`Pending change` },
};
const KIND_OF_TONE = { bad: 'error', warn: 'warning', muted: 'note' } as const;
const MAX_DETAILS = 50;
/** The style sheet hides the other rows of a folded list. */
export const FOLDED_LINES = 3;

interface ProblemListProps {
  /** Enlarges the first problem. */
  readonly urgent?: boolean;
  /** Shows only the first problems, each on one line, above the table of containers. */
  readonly isFolded?: boolean;
}

/** Lists the problems of the open document and its cluster, each with its remedy. Renders nothing if there are none. */
export function ProblemList({ urgent = false, isFolded = false }: ProblemListProps) {
  const { count, problems, pending, failedChecks, findings } = useProblems();
  if (count === 0) return null;
  const unseen = remedyFilter();
  // The containers are already in view.
  if (isFolded) unseen([{ kind: 'containers' }]);
  const diagnoses = (isUrgent: boolean): ProblemRow[] =>
    problems
      .filter((row) => (toneOfRow(row) === 'bad') === isUrgent)
      .map((one) => ({ ...one, remedies: unseen(one.remedies) }));
  const live = (isUrgent: boolean): ReactNode => (
    <Paged items={diagnoses(isUrgent)} step={MAX_DETAILS} as="li">
      {(diagnosis) => <LiveRow key={diagnosis.key} diagnosis={diagnosis} />}
    </Paged>
  );
  return (
    <ul className={styles.list} data-urgent={urgent} data-folded={isFolded} data-testid="problems">
      {live(true)}
      {failedChecks.map((checks) => (
        <CheckRow
          key={`${checks[0].host}/${checks[0].check}/${english(checks[0].message)}`}
          checks={checks}
          remedies={unseen(checkRemedies(checks[0]))}
        />
      ))}
      {findings.map((group) => (
        <FindingRow key={findingKey(group[0])} findings={group} />
      ))}
      {live(false)}
      {pending.length > 0 && (
        <PendingRow pending={pending} remedies={unseen([{ kind: 'hint', action: 'apply' }])} />
      )}
    </ul>
  );
}

/** Counts what could not be checked, and lists it on demand. It is no problem, and leaves the health alone. @param except what the page says elsewhere */
export function NotChecked({ except }: { except?(gap: LiveProblem): boolean }) {
  const unchecked = useProblems().unchecked.filter((gap) => !except?.(gap));
  const gaps = [...new Map(unchecked.map((one) => [english(one.message), one])).values()];
  if (gaps.length === 0) return null;
  return (
    <ul className={`${styles.list} ${styles.unchecked}`}>
      <TextRow
        kind="note"
        testId="not-checked"
        summary={plural(gaps.length, msg`1 item was not checked`, msg`${gaps.length} items were not checked`)}
        remedies={remedyFilter()(unchecked.flatMap(ownRemedies))}
        details={gaps}
      />
    </ul>
  );
}

interface RowProps<T> {
  readonly kind: keyof typeof KINDS;
  readonly testId: string;
  /** The sentence and its buttons. */
  readonly children: ReactNode;
  /** Shown on demand. */
  readonly details: readonly T[];
  renderDetail(detail: T): ReactNode;
}

function Row<T>({ kind, testId, children, details, renderDetail }: RowProps<T>) {
  const say = useSay();
  const [open, setOpen] = useState(false);
  const { Icon, label } = KINDS[kind];
  return (
    <li className={styles.problem} data-severity={kind} data-testid={testId}>
      <Icon size={15} className={styles.icon} aria-label={say(label)} role="img" />
      <div className={styles.line}>{children}</div>
      {details.length > 0 && (
        <button type="button" className={styles.link} aria-expanded={open} onClick={() => setOpen(!open)}>
          {say(msg`Details`)} <ChevronDown size={13} aria-hidden />
        </button>
      )}
      {open && details.length > 0 && (
        <ul className={styles.details} data-testid="details">
          {details.slice(0, MAX_DETAILS).map((detail, index) => (
            <li key={index}>{renderDetail(detail)}</li>
          ))}
          {details.length > MAX_DETAILS && <li>{say(moreSimilar(details.length - MAX_DETAILS))}</li>}
        </ul>
      )}
    </li>
  );
}

interface Detail {
  readonly message?: Message | undefined;
  readonly hint?: Message | undefined;
}

function DetailText({ message, hint }: Detail) {
  const sentence = useSentence();
  return (
    <>
      {message !== undefined && <div>{withCode(sentence(message))}</div>}
      {hint !== undefined && <div className="muted">{withCode(sentence(hint))}</div>}
      {canRun('apply', offers()) && <EditButtons hint={hint} plan={showPlan} />}
    </>
  );
}

interface TextRowProps extends Pick<RowProps<Detail>, 'kind' | 'testId' | 'details'> {
  readonly summary: Message;
  /** A remedy that no button can carry out. */
  readonly advice?: Message | undefined;
  readonly remedies: readonly Remedy[];
}

function TextRow({ summary, advice, remedies, details, ...row }: TextRowProps) {
  const sentence = useSentence();
  const [only] = details;
  // Do not repeat the summary.
  const rest =
    details.length === 1 && only?.message === summary ? [{ ...only, message: undefined }] : details;
  return (
    <Row
      {...row}
      details={rest.filter(({ message, hint }) => (message ?? hint) !== undefined)}
      renderDetail={({ message, hint }) => <DetailText message={message} hint={hint} />}
    >
      <span className={styles.text}>
        {withCode(sentence(summary))}
        {advice !== undefined && <span className={styles.advice}>{withCode(sentence(advice))}</span>}
      </span>
      <RemedyButtons remedies={remedies} urgent={row.kind === 'error'} />
    </Row>
  );
}

/** The problems whose hint is visible without opening the details. */
const SHOWS_HINT: ReadonlySet<ProblemRow['code']> = new Set([
  'docker-unavailable',
  'service-crashed',
  'service-withheld',
  'mute-outdated',
]);

function LiveRow({ diagnosis }: { readonly diagnosis: ProblemRow }) {
  const { code, summary, remedies, manual } = diagnosis;
  const problems = diagnosis.problems.map((one) =>
    one.container && one.hint ? { ...one, hint: besideButtons(one.hint) } : one,
  );
  const details = problems.map(({ message, hint }, index) => ({
    message,
    hint: manual === undefined || index > 0 ? hint : msg`${manual} ${hint ?? ''}`,
  }));
  return (
    <TextRow
      kind={KIND_OF_TONE[toneOfRow(diagnosis)]}
      testId={`problem-${code}`}
      summary={summary}
      advice={problems.find((problem) => SHOWS_HINT.has(problem.code))?.hint}
      remedies={remedies}
      details={details}
    />
  );
}

function checkRemedies(check: HostCheck): Remedy[] {
  const edit: Remedy = { kind: 'host', host: check.host, field: fieldOfCheck(check) };
  const again: Remedy = { kind: 'check-hosts' };
  return [...suggestedBy(check), ...(edit.field?.length === 0 ? [again, edit] : [edit, again])];
}

type WithRemedies = Pick<TextRowProps, 'remedies'>;

function CheckRow({
  checks,
  remedies,
}: WithRemedies & { readonly checks: readonly [HostCheck, ...HostCheck[]] }) {
  const [first, ...others] = checks;
  const { host, check } = first;
  const details = checks.map((one) => ({
    message: msg`${one.host} failed the ${CHECK_NAMES[one.check]} check: ${one.message}`,
    hint: one === first ? one.hint : undefined,
  }));
  const message = details[0]?.message ?? first.message;
  return (
    <TextRow
      kind="error"
      testId={`check-${host}-${check}`}
      summary={others.length === 0 ? message : msg`${message} (${others.length} more like this)`}
      remedies={remedies}
      details={details}
    />
  );
}

function PendingRow({ pending, remedies }: WithRemedies & { readonly pending: readonly LiveProblem[] }) {
  const subjects = [
    ...new Map(
      pending.map((one) => pendingSubject(one, machineOf)).map((one) => [english(one), one]),
    ).values(),
  ];
  return (
    <TextRow
      kind="pending"
      testId="pending-changes"
      summary={msg`Not applied yet: ${namesOr(subjects, msg`${subjects.slice(0, 2)} and others`)}`}
      remedies={remedies}
      details={pending}
    />
  );
}

const findingKey = ({ code, path, line, column, message }: Finding): string =>
  `${code}/${path.join('.')}/${line}/${column}/${english(message)}`;

function FindingRow({ findings }: { readonly findings: readonly [Finding, ...Finding[]] }) {
  const [first, ...others] = findings;
  return (
    <Row
      kind={first.severity}
      testId={`finding-${first.code}`}
      details={others}
      renderDetail={(finding) => (
        <div className={styles.line}>
          <FindingLinks finding={finding} more={0} />
        </div>
      )}
    >
      <FindingLinks finding={first} more={others.length} />
    </Row>
  );
}

/** Shows a finding in the document, with links to its field and its line. @param more number of similar findings */
function FindingLinks({ finding, more }: { readonly finding: Finding; readonly more: number }) {
  const say = useSay();
  const sentence = useSentence();
  const { path, line, column } = finding;
  const { place, message } = findingText(
    useDocument((state) => state.model.draft),
    finding,
  );
  const toText = (): void => {
    useUi.getState().show('topology');
    useUi.getState().goToText(line ?? 1, column ?? 1);
  };
  const toField = (): void => {
    const { valid, shown } = useDocument.getState();
    const application =
      path[0] === 'applications' ? writtenAt(shown.value, [...path.slice(0, 2), 'name']) : null;
    if (typeof application === 'string' && valid !== null) openApplication(application);
    else if (path.length === 0 || !offers().hosts) toText();
    else useUi.getState().goToField(path);
  };
  const text = more === 0 ? message : msg`${message} (${more} more like this)`;
  return (
    <>
      <button type="button" className={styles.text} onClick={toField} title={say(msg`Go to the problem`)}>
        {place !== '' && <span className={styles.place}>{place} </span>}
        {sentence(text)}
      </button>
      {finding.code === 'unused-host' && <UnusedHost index={Number(path[1])} />}
      {line !== undefined && (
        <button type="button" className={styles.link} onClick={toText} title={say(msg`Show in YAML`)}>
          <FileText size={13} aria-hidden /> {say(msg`line ${line}`)}
        </button>
      )}
    </>
  );
}
