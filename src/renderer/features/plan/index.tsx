import { Button, Progress } from '@mantine/core';
import { ListChecks } from 'lucide-react';
import { type ReactNode, useEffect, useMemo, useRef } from 'react';
import type { PlanView } from '../../../shared/ipc/index.js';
import { blockingIssues, isConverged, nothingPlanned, outlineOf } from '../../../shared/plan/index.js';
import type { OutlineLine } from '../../../shared/plan/outline.js';
import { groupIssues, isAboutServices } from '../../../shared/plan/request/notes.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg, plural } from '../../../shared/text/index.js';
import { runCommand } from '../../commands/commands.js';
import { checkHosts } from '../../commands/pages.js';
import { withdrawProposal } from '../../commands/proposal.js';
import { useUpgrade } from '../../commands/upgrade.js';
import { useSay } from '../../i18n/index.js';
import { useAdoptable } from '../../stores/adoption.js';
import { isDirty, useDocument } from '../../stores/document.js';
import { canApply, isCurrent, isPending, useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import { InvalidDocument } from '../../ui/InvalidDocument.js';
import { EmptyState } from '../../ui/parts.js';
import { RehearsalReport } from '../../ui/Twin.js';
import { NeedsAdoption } from '../../ui/Unavailable.js';
import { isDetail } from './attention.js';
import { useSayByHost } from './by-host.js';
import { Checks } from './Checks.js';
import { FoldedSteps } from './FoldedSteps.js';
import { HostLines } from './HostLines.js';
import { riskNotes } from './host-lines.js';
import { Issues } from './Issues.js';
import { Limit } from './Limit.js';
import { Permissions } from './Permissions.js';
import { OpenPlanButton } from './PlanFile.js';
import { PlanHead } from './PlanHead.js';
import styles from './plan.module.css';
import { SnapshotChoice } from './SnapshotChoice.js';
import { RunError, Summary } from './Summary.js';
import { UpgradeSection } from './Upgrade.js';
import { isPlainApply } from './without-hosts.js';

/** Shows the plan with its host checks, and its run; earlier results stay visible during the next phase. */
export function PlanPage() {
  const say = useSay();
  const run = useRun();
  const valid = useDocument((state) => state.model.topology !== undefined);
  const text = useDocument((state) => state.text);
  const document = useDocument((state) => state.key);
  const { view, checks, summary, error, phase } = run;
  // An upgrade that has not started is replaced by the next plan.
  const upgrade = useUpgrade((state) =>
    state.upgrade?.document === document && (state.upgrade.done !== null || view === null)
      ? state.upgrade
      : null,
  );
  const outdated = run.text !== null && !isCurrent(run, text);
  const top = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (summary !== null) top.current?.scrollTo({ top: 0, behavior: 'smooth' });
  }, [summary]);
  const discard = (): void => {
    run.discard();
    withdrawProposal();
    // The button that has the focus disappears with the plan.
    top.current?.focus();
  };
  if (!valid && view === null && checks === null)
    return (
      <InvalidDocument
        icon={<ListChecks size={26} />}
        text={msg`Fix the errors in the document to check the hosts and create a plan.`}
      />
    );
  if (view === null && checks === null && error === null && upgrade === null && phase === 'idle')
    return <Nothing />;
  return (
    <div className={styles.page} ref={top} tabIndex={-1}>
      {outdated && phase === 'idle' && (
        <Note>
          {say(msg`The document has changed since this plan was created.`)}
          <Button
            size="compact-sm"
            disabled={!valid}
            onClick={() => (summary === null ? void run.planAgain() : runCommand('plan'))}
          >
            {say(msg`Plan again`)}
          </Button>
        </Note>
      )}
      {run.savedIn !== null && !outdated && !run.superseded && summary === null && phase === 'idle' && (
        <Note>{say(msg`This is the plan saved in ${run.savedIn}. It is still valid.`)}</Note>
      )}
      {error !== null && <RunError error={error} />}
      {upgrade !== null && <UpgradeSection upgrade={upgrade} />}
      {phase !== 'idle' && phase !== 'applying' && <Inspecting />}
      {view !== null && (
        <section aria-label={say(msg`Plan`)}>
          <PlanHead view={view} onDiscard={discard} />
          {summary !== null && <Summary summary={summary} view={view} />}
          {summary === null && view.applicable && (
            <>
              <Issues view={view} only={isAboutServices} label={msg`Consequences for services`} />
              <Lines lines={furtherPurposes(view)} testId="plan-purposes" />
              <HostLines plan={view.plan} />
              <Risks view={view} />
            </>
          )}
          {canApply(run, text) && <SavedFirst />}
          {canApply(run, text) && view.document !== undefined && view.changes === 0 && (
            <p className="muted">
              {say(msg`When the run is done, Raftyard updates the document and saves it.`)}
            </p>
          )}
          {canApply(run, text) && view.takesOver && (
            <p>
              {say(
                msg`The hosts match the document, but have no copy of it. Taking over stores it on the servers, so that you can recover it from there. Nothing restarts.`,
              )}
            </p>
          )}
          {canApply(run, text) && view.protectsDns && (
            <Note>
              {say(
                msg`DNS may stop working after a power failure. To prevent that, each server takes a Raft snapshot. No agent is restarted.`,
              )}
            </Note>
          )}
          {summary === null && phase !== 'applying' && <SnapshotChoice />}
          {summary === null && run.rehearsal?.plan === view.plan.id && (
            <RehearsalReport report={run.rehearsal} />
          )}
          {summary === null && view.applicable && <Permissions plan={view.plan} />}
          {summary === null && (
            <Issues
              view={view}
              only={(issue) => !isDetail(issue, view) && !(view.applicable && isAboutServices(issue))}
            />
          )}
          {((view.changes === 0 && !isPending(run) && !view.closesWork) ||
            (summary === null && blockingIssues(view.plan).length > 0)) && (
            <WithoutChanges plan={view.plan} />
          )}
          {summary === null && phase !== 'applying' && isPlainApply(view, run.options) && <Limit />}
          <FoldedSteps key={view.plan.id} view={view} />
        </section>
      )}
      {checks !== null && checks.length > 0 && phase !== 'applying' && (
        <section aria-label={say(msg`Host checks`)}>
          <div className={styles.checksHead}>
            <h2 className={styles.heading}>{say(msg`Host checks`)}</h2>
            <ActionButton
              label={msg`Check again`}
              size="compact-sm"
              loading={phase === 'checking'}
              disabled={!valid || phase !== 'idle'}
              onClick={checkHosts}
              data-testid="check-again"
            />
            {view === null && phase === 'idle' && <OpenPlanButton />}
          </div>
          <Checks checks={checks} planned={view !== null && summary === null} />
        </section>
      )}
    </div>
  );
}

/** Explains a plan without changes: the cluster is up to date only if no issue blocks the plan. */
function WithoutChanges({ plan }: { readonly plan: Plan }) {
  const say = useSay();
  const blockerCount = groupIssues(blockingIssues(plan)).length;
  if (isConverged(plan)) return <p className={styles.allGood}>{say(msg`The hosts match the document.`)}</p>;
  return (
    <p className={styles.notGood} data-testid="plan-not-good">
      {blockerCount > 0
        ? say(
            plural(
              blockerCount,
              msg`This plan cannot be applied: resolve 1 issue above first.`,
              msg`This plan cannot be applied: resolve the ${blockerCount} issues above first.`,
            ),
          )
        : say(nothingPlanned(plan))}
    </p>
  );
}

const MAX_MORE = 10;

/** Returns what the heading has no room for. */
const furtherPurposes = ({ request }: PlanView): OutlineLine[] =>
  request.more.slice(0, MAX_MORE).map((text) => ({ text: msg`${text}.`, lasting: false }));

/** Lists what the risky steps warn about, and what cannot be undone. */
function Risks({ view }: { readonly view: PlanView }) {
  const lines = useMemo(() => [...riskNotes(view.plan), ...outlineOf(view.plan, view.lastMs, true)], [view]);
  return <Lines lines={lines} testId="plan-outline" />;
}

function Lines({ lines, testId }: { readonly lines: readonly OutlineLine[]; readonly testId: string }) {
  const say = useSayByHost();
  if (lines.length === 0) return null;
  return (
    <ul className={styles.outline} data-testid={testId}>
      {lines.map(({ text, lasting }, index) => (
        <li key={index} data-lasting={lasting}>
          {say(text)}
        </li>
      ))}
    </ul>
  );
}

/** Says that running the plan saves the document. */
function SavedFirst() {
  const say = useSay();
  const dirty = useDocument(isDirty);
  const hasFile = useDocument(({ path }) => path !== null);
  if (!dirty) return null;
  return (
    <p className="muted" data-testid="saved-first">
      {say(
        hasFile
          ? msg`The document is saved before this plan runs.`
          : msg`First you choose where to save the document, which you must keep.`,
      )}
    </p>
  );
}

const Note = ({ children }: { readonly children: ReactNode }) => (
  <div className={styles.outdated} role="status">
    {children}
  </div>
);

function Nothing() {
  const say = useSay();
  if (useAdoptable())
    return <NeedsAdoption icon={<ListChecks size={26} />} title={msg`Plans need an adopted cluster`} />;
  return (
    <EmptyState
      icon={<ListChecks size={26} />}
      title={say(msg`No plan yet`)}
      text={say(
        msg`Planning checks every host and changes nothing. A plan shows each step, its changes and its exact command before anything runs.`,
      )}
    >
      <Button onClick={() => runCommand('plan')}>{say(msg`Plan{#verb}`)}</Button>
      <OpenPlanButton />
      <Limit />
    </EmptyState>
  );
}

function Inspecting() {
  const say = useSay();
  const { cancel, cancelling } = useRun();
  const count = useDocument((state) => state.shown.draft.hosts.length);
  const words = say(plural(count, msg`Checking 1 host…`, msg`Checking ${count} hosts…`));
  return (
    <div className={styles.looking} role="status" data-testid="looking">
      <div className={styles.lookingText}>
        {words}
        <Progress value={100} animated size="xs" aria-label={words} />
      </div>
      <ActionButton
        label={msg`Cancel`}
        size="compact-sm"
        loading={cancelling}
        onClick={() => void cancel()}
      />
    </div>
  );
}
