import { Badge, Progress, UnstyledButton } from '@mantine/core';
import { Ban, Check, ChevronRight, CircleDashed, Loader, Minus, X } from 'lucide-react';
import { useMemo, useState } from 'react';
import { useShallow } from 'zustand/react/shallow';
import { groupsOf, hostsOf, MAX_CASES, type StepCase, type StepGroup } from '../../../shared/plan/index.js';
import type { Plan } from '../../../shared/plan/types.js';
import type { StepState } from '../../../shared/run/types.js';
import { durationText, hostsIn, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useNow } from '../../lib/now.js';
import { type StepRun, useRun } from '../../stores/run.js';
import { Dot, ErrorNote, type Tone } from '../../ui/parts.js';
import styles from './plan.module.css';
import { type Lane, type LaneState, laneState, lanesOf, progressOf, runsOf, STEP_STATES } from './steps.js';

/** Shows the plan's steps. Steps common to several hosts appear once; selecting a host shows only its steps. */
export function StepList({ plan }: { readonly plan: Plan }) {
  const say = useSay();
  const lanes = useMemo(() => lanesOf(plan), [plan]);
  const [chosen, choose] = useState<string | null>(null);
  const lane = lanes.find(({ host }) => host === chosen);
  const groups = useMemo(() => groupsOf(lane?.steps ?? plan.steps), [lane, plan]);
  return (
    <div className={styles.lane}>
      <fieldset className={styles.hosts} aria-label={say(msg`Hosts`)}>
        {lanes.length > 1 && (
          <button
            type="button"
            className={styles.host}
            aria-pressed={lane === undefined}
            onClick={() => choose(null)}
          >
            {say(msg`All hosts`)}
          </button>
        )}
        {lanes.map((one) => (
          <HostButton key={one.host} lane={one} chosen={one === lane} choose={choose} />
        ))}
      </fieldset>
      <ol className={styles.steps} data-testid="steps">
        {groups.map((group, index) => (
          <StepCard key={group.steps[0].id} group={group} number={index + 1} />
        ))}
      </ol>
    </div>
  );
}

const TONE: Readonly<Record<LaneState, Tone>> = {
  planned: 'muted',
  waiting: 'muted',
  running: 'accent',
  done: 'good',
  failed: 'bad',
  cancelled: 'warn',
};

interface HostButtonProps {
  readonly lane: Lane;
  readonly chosen: boolean;
  choose(host: string | null): void;
}

/** Shows the status of a host; clicking it filters the steps. */
function HostButton({ lane, chosen, choose }: HostButtonProps) {
  const say = useSay();
  const state = useRun((run) => laneState(lane.steps, run.steps));
  return (
    <button
      type="button"
      className={styles.host}
      aria-pressed={chosen}
      title={lane.node}
      onClick={() => choose(chosen ? null : lane.host)}
      data-testid={`lane-${lane.host}`}
      data-state={state}
    >
      <Dot tone={TONE[state]} size={8} />
      {lane.host}
      <span className="visually-hidden">{say(STEP_STATES[state])}</span>
    </button>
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

const RISK_LABELS = {
  low: msg`low risk`,
  medium: msg`medium risk`,
  high: msg`high risk`,
};

/** Shows a step of one or several hosts: the change, its risk, the equivalent commands and, while it runs, its progress. */
function StepCard({ group, number }: { readonly group: StepGroup; readonly number: number }) {
  const say = useSay();
  const { steps, cases, notes, risk } = group;
  const [first] = steps;
  const byId = useRun(useShallow((state) => runsOf(steps, state.steps)));
  const over = useRun((state) => state.summary !== null);
  const runs = Object.values(byId);
  const [open, setOpen] = useState(false);
  const several = steps.length > 1;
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
          <span className="visually-hidden">{`${number}. ${say(STEP_STATES[state])}: `}</span>
          {title}
        </span>
        <span className={styles.badges}>
          {risk !== 'none' && (
            <Badge
              component="span"
              size="xs"
              variant="light"
              color={risk === 'low' ? 'gray' : risk === 'medium' ? 'orange' : 'red'}
            >
              {say(RISK_LABELS[risk])}
            </Badge>
          )}
          {first.needsRoot && (
            <Badge component="span" size="xs" variant="light" color="gray">
              {say(msg`root`)}
            </Badge>
          )}
        </span>
        <span className={styles.where}>{several ? say(hostsIn(steps.length)) : first.host}</span>
        <Time runs={runs} />
        <ChevronRight size={14} aria-hidden className={styles.chevron} data-open={open} />
      </UnstyledButton>
      {!open && <Cases cases={cases.slice(0, MAX_CASES)} />}
      {state === 'running' && measured && (
        <Progress
          value={progressOf(steps, byId) * 100}
          size="xs"
          aria-label={title}
          className={styles.stepProgress}
        />
      )}
      {message !== undefined && message !== '' && <p className={styles.message}>{say(message)}</p>}
      {notes.map((note) => (
        <p key={say(note)} className={styles.note}>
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
  const say = useSay();
  return cases.map((one) => {
    if (one.change === null) return null;
    const before = say(one.change.before);
    const after = say(one.change.after);
    return (
      <p key={one.hosts[0]} className={styles.change}>
        {cases.length > 1 && <strong>{say(hostsOf(one))} </strong>}
        <span className={styles.before}>{firstLine(before)}</span>
        <span aria-hidden="true"> → </span>
        <span className="visually-hidden">{say(msg`becomes`)}</span>
        <span>{firstLine(after)}</span>
        {lines(after) > 1 && <span className={styles.before}> {say(msg`+ ${lines(after) - 1} more`)}</span>}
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
  const say = useSay();
  const { steps, cases } = group;
  const [first] = steps;
  const before = say(first.before);
  const after = say(first.after);
  const long = before.includes('\n') || after.includes('\n');
  const of = steps.length > 1 ? ` · ${first.host}` : '';
  return (
    <div className={styles.details}>
      {steps.length > 1 &&
        cases.map((one) => (
          <div key={one.hosts[0]}>
            <h4>{one.hosts.join(' · ')}</h4>
            <Cases cases={[one]} />
          </div>
        ))}
      {(long || steps.length === 1) && (
        <>
          <h4>{`${say(msg`Before and after`)}${of}`}</h4>
          <pre>{`${before}\n→\n${after}`}</pre>
        </>
      )}
      {first.commands.length > 0 && (
        <>
          <h4>{`${say(msg`Command`)}${of}`}</h4>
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
