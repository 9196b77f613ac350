import { Badge, Progress, UnstyledButton } from '@mantine/core';
import { Ban, Check, ChevronRight, CircleDashed, Loader, Minus, X } from 'lucide-react';
import { memo, useMemo, useState } from 'react';
import { useShallow } from 'zustand/react/shallow';
import { hostsOf, MAX_CASES, type StepCase, type StepGroup } from '../../../shared/plan/index.js';
import { isHousekeeping, isRisky, type Section, sectionsOf } from '../../../shared/plan/sections.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { StepState } from '../../../shared/run/types.js';
import { durationText, hostsIn, moreSimilar, msg, nameList, stepsIn } from '../../../shared/text/index.js';
import { useNow } from '../../lib/now.js';
import { useRun } from '../../stores/run.js';
import type { StepRun } from '../../stores/step-run.js';
import { ActionButton } from '../../ui/buttons.js';
import { ErrorNote } from '../../ui/parts.js';
import { withCode } from '../../ui/with-code.js';
import { useSayByHost } from './by-host.js';
import { HostFilter } from './HostFilter.js';
import { laneState, lanesOf, progressOf, runsOf, STEP_STATES } from './steps.js';
import styles from './steps.module.css';

/** Shows the plan's steps by phase. Steps common to several hosts appear once; selecting a host shows only its steps. */
export const StepList = memo(function StepList({ plan }: { readonly plan: Plan }) {
  const lanes = useMemo(() => lanesOf(plan), [plan]);
  const [chosen, choose] = useState<string | null>(null);
  const lane = lanes.find(({ host }) => host === chosen);
  const sections = useMemo(() => sectionsOf(plan, lane?.steps), [lane, plan]);
  return (
    <div className={styles.lane}>
      <HostFilter lanes={lanes} chosen={chosen} choose={choose} />
      <ol data-testid="steps">
        {sections.map((section) => (
          <Phase key={section.groups[0].steps[0].id} section={section} alone={sections.length === 1} />
        ))}
      </ol>
    </div>
  );
});

const MAX_ROUTINE = 3;
const GROUPS_AT_ONCE = 40;
/** Number of notes, cases and host names that an open step lists. */
const MAX_DETAILS = 20;

/** Shows the steps of one phase. A long preparation without risks is collapsed, unless it is running or has failed. */
function Phase({
  section: { phase, title, groups },
  alone,
}: {
  readonly section: Section;
  readonly alone: boolean;
}) {
  const say = useSayByHost();
  const steps = useMemo(() => groups.flatMap((group) => group.steps), [groups]);
  const state = useRun((run) => laneState(steps, run.steps));
  const shown = useRun(
    useShallow((run) =>
      groups.filter((group) => !isHousekeeping(group) || laneState(group.steps, run.steps) === 'failed'),
    ),
  );
  const [toggled, setToggled] = useState<boolean | null>(null);
  const [limit, setLimit] = useState(GROUPS_AT_ONCE);
  const routine = phase === 'prepare' && !alone && shown.length > MAX_ROUTINE && !groups.some(isRisky);
  const open = toggled ?? (!routine || state === 'running' || state === 'failed');
  if (shown.length === 0) return null;
  return (
    <li className={styles.phase} data-testid={`phase-${phase}`} data-state={state}>
      <UnstyledButton className={styles.phaseHead} aria-expanded={open} onClick={() => setToggled(!open)}>
        <ChevronRight size={14} aria-hidden className={styles.chevron} data-open={open} />
        <span className={styles.phaseTitle}>{say(title)}</span>
        <span className={styles.where}>
          {[...(open ? [] : [stepsIn(shown.length)]), ...(state === 'planned' ? [] : [STEP_STATES[state]])]
            .map(say)
            .join(' · ')}
        </span>
      </UnstyledButton>
      {open && (
        <ol>
          {shown.slice(0, limit).map((group) => (
            <StepCard key={group.steps[0].id} group={group} />
          ))}
        </ol>
      )}
      {open && shown.length > limit && (
        <ActionButton
          label={msg`Show more steps`}
          m="xs"
          size="compact-xs"
          onClick={() => setLimit(limit + GROUPS_AT_ONCE)}
        />
      )}
    </li>
  );
}

const ICON: Readonly<Record<StepState | 'planned', typeof Check>> = {
  planned: CircleDashed,
  waiting: CircleDashed,
  running: Loader,
  done: Check,
  skipped: Minus,
  failed: X,
  cancelled: Ban,
};

/** Shows the state of a step by an icon. */
export function StateIcon({ state }: { readonly state: StepState | 'planned' }) {
  const Icon = ICON[state];
  return (
    <span className={styles.stepIcon} data-state={state}>
      <Icon size={14} strokeWidth={2.4} aria-hidden />
    </span>
  );
}

/** Shows a step of one or several hosts: its progress and, on demand, the change and its commands. A risky step always shows the change. */
function StepCard({ group }: { readonly group: StepGroup }) {
  const say = useSayByHost();
  const { steps, cases, notes, risk } = group;
  const [first] = steps;
  const byId = useRun(useShallow((state) => runsOf(steps, state.steps)));
  const over = useRun((state) => state.summary !== null);
  const runs = Object.values(byId);
  const [open, setOpen] = useState(false);
  const several = steps.length > 1;
  const risky = isRisky(group);
  const state = several ? laneState(steps, byId) : (runs[0]?.state ?? 'planned');
  const title = say(group.title);
  const failed = runs.find((run) => run.state === 'failed');
  const message = several ? undefined : runs[0]?.message;
  const measured = several || runs[0]?.progress !== undefined;
  return (
    <li className={styles.step} data-risk={risk} data-state={state} data-testid={`step-${first.id}`}>
      <UnstyledButton className={styles.stepHead} aria-expanded={open} onClick={() => setOpen(!open)}>
        <StateIcon state={state} />
        <span className={styles.stepTitle}>
          <span className="visually-hidden">{`${say(STEP_STATES[state])}: `}</span>
          {title}
        </span>
        {risky && (
          <Badge
            component="span"
            size="xs"
            variant="light"
            color={risk === 'high' ? 'red' : 'orange'}
            flex="none"
          >
            {say(risk === 'high' ? msg`high risk` : msg`medium risk`)}
          </Badge>
        )}
        <span className={styles.where}>{several ? say(hostsIn(steps.length)) : first.host}</span>
        <Time runs={runs} />
        <ChevronRight size={14} aria-hidden className={styles.chevron} data-open={open} />
      </UnstyledButton>
      {!open && risky && <Cases cases={cases.slice(0, MAX_CASES)} />}
      {state === 'running' && measured && (
        <Progress
          value={progressOf(steps, byId) * 100}
          size="xs"
          aria-label={title}
          className={styles.stepProgress}
        />
      )}
      {message !== undefined && message !== '' && <p className={styles.message}>{withCode(say(message))}</p>}
      {(risky || open ? notes.slice(0, MAX_DETAILS) : []).map((note) => (
        <p key={say(note)} className={risky ? styles.note : styles.message}>
          {say(note)}
        </p>
      ))}
      {/* Once the run is over, the summary names each cause. */}
      {(!over || open) && failed?.error !== undefined && <ErrorNote error={failed.error} />}
      {open && <Details group={group} output={several ? '' : (runs[0]?.output ?? '')} />}
    </li>
  );
}

/** Shows what changes; if hosts differ, on which ones. */
function Cases({ cases }: { readonly cases: readonly StepCase[] }) {
  const say = useSayByHost();
  return cases.map((one) => {
    if (one.change === null) return null;
    const before = say(one.change.before);
    const after = say(one.change.after);
    return (
      <p key={one.hosts[0]} className={styles.change}>
        {cases.length > 1 && <strong>{say(hostsOf(one))} </strong>}
        <span className="muted">{firstLine(before)}</span>
        <span aria-hidden="true"> → </span>
        <span className="visually-hidden">{say(msg`becomes`)}</span>
        <span>{firstLine(after)}</span>
        {lines(after) > 1 && <span className="muted"> {say(msg`+ ${lines(after) - 1} more`)}</span>}
      </p>
    );
  });
}

const lines = (text: string): number => text.split('\n').length;
const firstLine = (text: string): string => text.split('\n', 1)[0] ?? '';

/** Shows how long a step has taken; of several hosts, the slowest. */
function Time({ runs }: { readonly runs: readonly StepRun[] }) {
  const running = runs.filter(({ state }) => state === 'running');
  const now = useNow(running.length > 0);
  const begun = Math.min(...running.flatMap(({ startedAt }) => startedAt ?? []));
  // As on the command line: a cancelled step has no time, since most never began.
  const times = runs.flatMap(({ state, ms: took }) => (state === 'cancelled' ? [] : (took ?? [])));
  const ms = running.length > 0 ? Math.max(0, now - begun) : Math.max(...times);
  return Number.isFinite(ms) ? <span className={styles.time}>{durationText(ms)}</span> : null;
}

function Details({ group, output }: { readonly group: StepGroup; readonly output: string }) {
  const say = useSayByHost();
  const { steps, cases } = group;
  const [first] = steps;
  const before = say(first.before);
  const after = say(first.after);
  const long = before.includes('\n') || after.includes('\n');
  const of = steps.length > 1 ? ` · ${first.host}` : '';
  return (
    <div className={styles.details}>
      {steps.length > 1 &&
        cases.slice(0, MAX_DETAILS).map((one) => (
          <div key={one.hosts[0]}>
            <h4>
              {one.hosts.length > MAX_DETAILS
                ? say(hostsOf(one))
                : say(msg`${nameList(one.hosts, MAX_DETAILS)}`)}
            </h4>
            <Cases cases={[one]} />
          </div>
        ))}
      {cases.length > MAX_DETAILS && <h4>{say(moreSimilar(cases.length - MAX_DETAILS))}</h4>}
      {(long || steps.length === 1) && (
        <>
          <h4>{`${say(msg`Before and after`)}${of}`}</h4>
          <pre>{`${before}\n→\n${after}`}</pre>
        </>
      )}
      {first.commands.length > 0 && (
        <>
          <h4>{`${say(first.needsRoot ? msg`Command, run as root` : msg`Command`)}${of}`}</h4>
          <pre>{first.commands.join('\n')}</pre>
        </>
      )}
      {first.undo !== undefined && (
        <>
          <h4>{say(msg`Undo{#heading}`)}</h4>
          <p>{say(first.undo)}</p>
        </>
      )}
      {output !== '' && (
        <>
          <h4>{say(msg`Output`)}</h4>
          <pre>{output}</pre>
        </>
      )}
    </div>
  );
}
