import { Button, Progress } from '@mantine/core';
import { useMemo, useState } from 'react';
import type { PlanView } from '../../../shared/ipc/index.js';
import { tallyText } from '../../../shared/run/tally.js';
import { durationText, msg, plural } from '../../../shared/text/index.js';
import { askAdoption } from '../../commands/connection.js';
import { actionLabel, runDisplayedPlan } from '../../commands/plan-action.js';
import { call } from '../../lib/ipc.js';
import { useNow } from '../../lib/now.js';
import { useDocument } from '../../stores/document.js';
import { canApply, isDestructive, isPending, issueKey, unconfirmed, useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import { RehearsalReport, TwinDialog } from '../../ui/Twin.js';
import { permissionsOf } from './attention.js';
import { useSayByHost } from './by-host.js';
import { MAX_BUTTONS } from './HostFilter.js';
import styles from './head.module.css';
import { issueGroups } from './issue-groups.js';
import { PlanFileMenu } from './PlanFile.js';
import { laneState, lanesOf, progressOf, tallyOf } from './steps.js';

function Rehearse({ plan }: { readonly plan: string }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <ActionButton label={msg`Rehearse…`} onClick={() => setOpen(true)} />
      {open && (
        <TwinDialog
          kind="rehearsal"
          onClose={() => setOpen(false)}
          work={async (request) => {
            const rehearsal = await call('cluster:rehearse', { ...request, plan });
            useRun.setState({ rehearsal });
            return <RehearsalReport report={rehearsal} />;
          }}
        />
      )}
    </>
  );
}

/** Shows what a plan is for and its count, with its buttons or its progress. */
export function PlanHead({ view, onDiscard }: { readonly view: PlanView; onDiscard(): void }) {
  const say = useSayByHost();
  const run = useRun();
  const text = useDocument((state) => state.text);
  const applying = run.phase === 'applying';
  const now = useNow(applying);
  const lanes = useMemo(() => lanesOf(view.plan), [view]);
  const tally =
    applying && lanes.length > MAX_BUTTONS
      ? tallyText(tallyOf(lanes, run.steps, now - (run.startedAt ?? now)))
      : null;
  const isSettling = applying && laneState(view.plan.steps, run.steps) === 'done';
  const missing = new Set(unconfirmed(run).map(issueKey));
  const openGroups = issueGroups(view).filter((group) => group.some((one) => missing.has(issueKey(one))));
  // The permissions share one checkbox.
  const open = new Set(
    openGroups.map(([issue]) => (permissionsOf(view.plan).includes(issue) ? 'permissions' : issue)),
  ).size;
  const waiting = !applying && run.summary === null;
  return (
    <div className={styles.head}>
      <div className={styles.request}>
        <h2 data-testid="plan-headline">{say(view.request.title)}</h2>
        <span className="muted" data-testid="plan-counts">
          {say(
            isSettling
              ? msg`All steps are done. Waiting for the cluster to settle…`
              : (tally ?? view.request.scope),
          )}
        </span>
        {open > 0 && canApply(run, text) && (
          <span className={styles.waiting}>
            {say(plural(open, msg`Confirm 1 warning below`, msg`Confirm ${open} warnings below`))}
          </span>
        )}
      </div>
      <div className={styles.actions}>
        {waiting && view.operation === 'adoption' && (
          <ActionButton
            label={msg`Token and CA key…`}
            disabled={run.phase !== 'idle'}
            onClick={askAdoption}
          />
        )}
        {!applying && <PlanFileMenu />}
        {waiting && (
          <ActionButton
            label={msg`Discard`}
            disabled={run.phase !== 'idle'}
            onClick={onDiscard}
            data-testid="discard-plan"
          />
        )}
        {canApply(run, text) && view.rehearsable === true && <Rehearse plan={view.plan.id} />}
        {waiting && isPending(run) && (
          <Button
            color={isDestructive(view) ? 'red' : 'raft'}
            disabled={missing.size > 0 || !canApply(run, text)}
            onClick={() => void runDisplayedPlan()}
            data-testid="apply-button"
          >
            {say(actionLabel(view))}
          </Button>
        )}
      </div>
      {applying && (
        <div className={styles.progress}>
          <Progress
            flex={1}
            value={progressOf(view.plan.steps, run.steps) * 100}
            size="sm"
            aria-label={say(msg`Run progress`)}
          />
          <span className="muted">{durationText(Math.max(0, now - (run.startedAt ?? now)))}</span>
        </div>
      )}
    </div>
  );
}
