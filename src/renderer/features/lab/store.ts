/** State of the lab: the experiment that is shown, and what has happened in it. */
import { create } from 'zustand';
import { type ErrorEnvelope, toEnvelope } from '../../../shared/errors.js';
import type { LabPart, LabSetup, StepResult } from '../../../shared/lab/index.js';
import type { LiveEvent, LiveState } from '../../../shared/live/index.js';
import { call, listen, newTask } from '../../lib/ipc.js';
import { appendLines, type NumberedLine } from '../../lib/log-lines.js';

/** `by-hand`: the user revealed the answer without running the steps; nothing was verified. */
export type Outcome = 'running' | 'seen' | 'differs' | 'by-hand';

/** One attempt at an experiment. */
interface Round {
  readonly round: string;
  readonly setup: LabSetup | null;
  readonly parts: Partial<Readonly<Record<LabPart, Outcome>>>;
  /** By part and index: `trial 0`. */
  readonly steps: Readonly<Record<string, StepResult>>;
  readonly liveState: LiveState | null;
  readonly events: readonly LiveEvent[];
  readonly lines: readonly (NumberedLine & { readonly node: string })[];
  readonly error: ErrorEnvelope | null;
  /** A command queued for the terminal of `tab`; cleared once the terminal has received it. */
  readonly typing: string | null;
}

interface LabState extends Round {
  readonly name: string;
  /** Whether the hosts are running. */
  readonly open: boolean;
  readonly guess: number | null;
  /** Experiments whose steps all produced the expected result. */
  readonly done: readonly string[];
  /** A host's name for its terminal, or {@link TIMELINE}. */
  readonly tab: string;
}

export const TIMELINE = 'timeline';
const KEPT = 300;
const NO_ROUND: Round = {
  round: '',
  setup: null,
  parts: {},
  steps: {},
  liveState: null,
  events: [],
  lines: [],
  error: null,
  typing: null,
};

export const useLab = create<LabState>(() => ({
  ...NO_ROUND,
  name: 'tutorial',
  open: false,
  guess: null,
  done: [],
  tab: TIMELINE,
}));

/** Changes the state, unless another round has begun meanwhile. */
const during = (round: string, change: (state: LabState) => Partial<LabState>): void =>
  useLab.setState((state) => (state.round === round ? change(state) : state));

/** Shows an experiment from its beginning, and sets the hosts up for it if they run. */
export function begin(name = useLab.getState().name): void {
  const round = newTask('round');
  useLab.setState((state) => ({
    ...NO_ROUND,
    round,
    name,
    tab: TIMELINE,
    guess: state.name === name && state.setup === null ? state.guess : null,
  }));
  if (!useLab.getState().open) return;
  call('lab:set-up', { experiment: name, round }).then(
    (setup) => during(round, () => ({ setup })),
    (error: unknown) => during(round, () => ({ error: toEnvelope(error) })),
  );
}

/** Runs the steps of one part on the hosts. */
export async function run(part: LabPart): Promise<void> {
  const { round, name } = useLab.getState();
  const mark = (outcome: Outcome): void =>
    during(round, ({ parts }) => ({ parts: { ...parts, [part]: outcome } }));
  mark('running');
  try {
    const good = await call('lab:run', { part });
    mark(good ? 'seen' : 'differs');
    if (good && part === 'repair') during(round, ({ done }) => ({ done: [...done, name] }));
  } catch (error) {
    mark('differs');
    during(round, () => ({ error: toEnvelope(error) }));
  }
}

/** Forgets the hosts, which are being removed. */
export const closeLab = (): void => useLab.setState({ ...NO_ROUND, open: false, guess: null });

/** Subscribes to experiment events until the returned function is called. */
export const followLab = (): (() => void) =>
  listen('lab:event', ({ round, liveState, events, line, step }) =>
    during(round, (state) => ({
      ...(liveState && { liveState }),
      ...(events && { events: [...state.events, ...events].slice(-KEPT) }),
      ...(line && { lines: appendLines(state.lines, [line], KEPT) }),
      ...(step && { steps: { ...state.steps, [`${step.part} ${step.index}`]: step } }),
    })),
  );
