import { Button } from '@mantine/core';
import { Ban, CircleCheck, TriangleAlert } from 'lucide-react';
import { optInHostsOf } from '../../../shared/capabilities/dns/plan/opt-in-hosts.js';
import { firstService } from '../../../shared/capabilities/registrar/labels/first-service.js';
import type { ErrorEnvelope } from '../../../shared/errors.js';
import type { PlanView } from '../../../shared/ipc/index.js';
import { repeatedIssue } from '../../../shared/plan/issue-text.js';
import { isNewCluster } from '../../../shared/plan/request/notes.js';
import { applicationWarnings, verifiedLine } from '../../../shared/run/applications.js';
import { causesOf, hostStates, NOT_STARTED, RETRY_HINT } from '../../../shared/run/causes.js';
import type { ApplySummary } from '../../../shared/run/types.js';
import { pendingLines } from '../../../shared/settled/pending.js';
import { durationText, msg, nameList } from '../../../shared/text/index.js';
import { planGoingBack } from '../../commands/commands.js';
import { runDisplayedPlan } from '../../commands/plan-action.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { machineOf } from '../../stores/machines.js';
import { canApply, isDestructive, useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import { HintButtons } from '../../ui/HintButtons.js';
import { ErrorNote } from '../../ui/parts.js';
import { withCode } from '../../ui/with-code.js';
import { useSayByHost } from './by-host.js';
import { ImageAlternatives } from './Issues.js';
import { NextSteps } from './NextSteps.js';
import styles from './plan.module.css';
import { resultKey } from './steps.js';
import { TryService, useExample } from './TryService.js';

const resultLabels = (name: string) => ({
  created: msg`The cluster is up`,
  apply: msg`The changes were applied`,
  unchanged: msg`No changes were needed`,
  'taken-over': msg`Raftyard now manages ${name}`,
  destroy: msg`${name} was destroyed`,
  restart: msg`The restart is complete`,
  recovery: msg`The recovery is complete`,
  upgrade: msg`Consul was upgraded`,
  abandon: msg`The change was abandoned`,
  images: msg`The images are on the hosts`,
  'key-rotation': msg`The gossip key was rotated`,
  adoption: msg`The cluster was adopted`,
  'adoption-undo': msg`The old agents are running again`,
  'docker-install': msg`Docker was installed`,
  'ca-replacement': msg`The CA was replaced`,
  'secret-replacement': msg`Raftyard’s secrets were replaced`,
  'token-reset': msg`The ACL tokens were reset`,
  partial: msg`Partly done`,
  failed: msg`Failed{#run}`,
  cancelled: msg`Cancelled`,
});

/** Shows the result of a run: time to quorum, where everything runs and, on failure, what failed and how to continue. */
export function Summary({ summary, view }: { readonly summary: ApplySummary; readonly view: PlanView }) {
  const say = useSayByHost();
  const { plan } = view;
  const destroyed = plan.kind === 'destroy';
  const causes = causesOf(plan.steps, summary.failed);
  const retry = useRun((run) => run.retry);
  const result = resultKey(view, summary);
  const limited = plan.issues.find(({ code }) => code === 'limited');
  const good = summary.result === 'done';
  const Icon = good ? CircleCheck : summary.result === 'cancelled' ? Ban : TriangleAlert;
  const verified = verifiedLine(summary);
  const regressions = [...new Set(summary.applications?.regressions.map(({ id }) => id))];
  const topology = useDocument(validTopology);
  const commands =
    good && topology && isNewCluster(view.request)
      ? firstService(topology, optInHostsOf(plan), view.examplePort)
      : [];
  const example = useExample(commands.length > 0 ? topology : undefined);
  // The commands already show how a container opts in.
  const notes = summary.notes?.filter(
    (note) => commands.length === 0 || repeatedIssue(note) !== 'dns-opt-in',
  );
  const buttons = (
    <>
      {!good && (
        <Button onClick={() => void retry()} data-testid="retry">
          {isDestructive(view) ? say(msg`Plan again`) : say(msg`Retry the remaining steps`)}
        </Button>
      )}
      {regressions.length > 0 && (
        <Button
          color="red"
          variant="light"
          onClick={() => void retry(regressions)}
          data-testid="continue-past"
        >
          {say(msg`Continue past ${nameList(regressions)}`)}
        </Button>
      )}
      {view.operation === 'adoption' && (
        <Button variant={good ? 'subtle' : 'default'} onClick={planGoingBack} data-testid="go-back">
          {say(msg`Go back to the old agents…`)}
        </Button>
      )}
    </>
  );
  return (
    <section className={styles.summary} data-result={summary.result} data-testid="summary" aria-live="polite">
      <Icon size={22} aria-hidden className={styles.summaryIcon} />
      <div className={styles.issueBody}>
        <h3>{say(resultLabels(plan.clusterName)[result])}</h3>
        {Object.entries(summary.quorumMs ?? {}).map(([datacenter, ms]) => (
          <p key={datacenter} data-testid="time-to-quorum">
            {say(
              msg`${datacenter}: quorum after ${durationText(ms)}, leader ${machineOf(summary.leader?.[datacenter] ?? '–')}`,
            )}
          </p>
        ))}
        {good && limited !== undefined && <p>{say(limited.message)}</p>}
        {causes.map(({ error, hosts, notBegun }) => (
          <ErrorNote key={say(error.message)} error={error} hosts={hosts} testId="cause">
            {notBegun.length > 0 && (
              <p>
                {say(NOT_STARTED)} {notBegun.map(say).join(' · ')}
              </p>
            )}
            {error.code === 'image-unavailable' && <ImageAlternatives />}
          </ErrorNote>
        ))}
        {causes.length > 0 && <p>{say(RETRY_HINT)}</p>}
        {verified !== undefined && <p data-testid="verified">{say(verified)}</p>}
        {applicationWarnings(summary).map((warning) => (
          <p key={say(warning)} data-testid="application-warning">
            <strong>{say(warning)}</strong>
          </p>
        ))}
        {pendingLines(summary.pending).map((line) => (
          <p key={say(line)} data-testid="pending">
            <strong>{say(line)}</strong>
          </p>
        ))}
        {notes?.map((note) => (
          <div key={say(note)}>
            <p>{withCode(say(note))}</p>
            <HintButtons of={{ message: note }} except={['apply']} />
          </div>
        ))}
        {!good &&
          hostStates(plan.steps, summary.hosts).map(({ hosts, text }) => (
            <p key={hosts[0]} className="muted">
              <strong>{say(msg`${nameList(hosts)}`)}</strong> {say(text)}
            </p>
          ))}
        {commands.length > 0 && <TryService commands={commands} example={example} />}
        {destroyed ? (
          <div className={styles.buttons}>{buttons}</div>
        ) : (
          <NextSteps view={view} done={good} isNext={commands.length === 0 || example.isReachable}>
            {buttons}
          </NextSteps>
        )}
      </div>
    </section>
  );
}

/** Shows the error that stopped the run before its first step, with the matching next action. */
export function RunError({ error }: { readonly error: ErrorEnvelope }) {
  const say = useSayByHost();
  const run = useRun();
  const text = useDocument((state) => state.text);
  if (error.code === 'cancelled')
    return (
      <p className={styles.outdated}>
        {say(msg`Cancelled. Completed steps are kept, and a new plan continues from there.`)}
      </p>
    );
  return (
    <ErrorNote error={error} testId="run-error">
      <div className={styles.buttons}>
        {error.code === 'lock-held' && canApply(run, text) ? (
          <Button size="compact-sm" color="red" variant="light" onClick={() => void runDisplayedPlan(true)}>
            {run.view?.operation === 'destroy'
              ? say(msg`Remove the lock and destroy`)
              : say(msg`Remove the lock and apply`)}
          </Button>
        ) : (
          <ActionButton label={msg`Plan again`} size="compact-sm" onClick={() => void run.planAgain()} />
        )}
      </div>
    </ErrorNote>
  );
}
