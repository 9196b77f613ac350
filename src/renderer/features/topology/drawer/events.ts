/** Timeline of the drawer: cluster events, and milestones of runs (started, ports open, containers up, quorum, ended). */

import { create } from 'zustand';
import type { LiveEvent } from '../../../../shared/live/index.js';
import type { StepKind } from '../../../../shared/plan/types.js';
import { type Message, msg, plural, strong } from '../../../../shared/text/index.js';
import { useDocument } from '../../../stores/document.js';
import { machineOf } from '../../../stores/machines.js';
import { type RunState, useRun } from '../../../stores/run.js';
import type { Tone } from '../../../ui/parts.js';

const milestoneMessages = ({ count = 0, datacenter = '', seconds = '', leader = '' }: MilestoneValues) => ({
  'apply-started': plural(count, msg`Apply started · 1 change`, msg`Apply started · ${count} changes`),
  'destroy-started': msg`Destroy started`,
  firewall: plural(count, msg`Ports opened on 1 host`, msg`Ports opened on ${count} hosts`),
  containers: plural(count, msg`1 container started`, msg`${count} containers started`),
  quorum: msg`Quorum in ${strong(datacenter)} after ${seconds} s · leader ${leader}`,
  'quorum-plain': msg`Quorum in ${strong(datacenter)} after ${seconds} s`,
  done: msg`Apply finished`,
  destroyed: msg`The cluster was destroyed`,
  partial: msg`Apply partly finished`,
  failed: msg`Apply failed`,
  cancelled: msg`Cancelled`,
});

interface MilestoneValues {
  readonly count?: number;
  readonly datacenter?: string;
  readonly seconds?: string;
  readonly leader?: string;
}

export interface Milestone {
  /** ISO 8601 */
  readonly at: string;
  readonly key: keyof ReturnType<typeof milestoneMessages>;
  readonly tone: Tone;
  readonly values: MilestoneValues;
}

/** Returns the message that describes a milestone. */
export const milestoneMessage = ({ key, values }: Milestone): Message => milestoneMessages(values)[key];

type Seen = Pick<RunState, 'phase' | 'view' | 'steps' | 'summary'>;

const FIREWALL: ReadonlySet<StepKind> = new Set<StepKind>(['firewall-open']);
const CONTAINERS: ReadonlySet<StepKind> = new Set<StepKind>([
  'container-run',
  'container-start',
  'container-replace',
  'container-restart',
]);

/** Returns the number of completed steps of these kinds; null while some are pending, or if there are none. */
function finished({ view, steps }: Seen, kinds: ReadonlySet<StepKind>): number | null {
  const mine = view?.plan.steps.filter((step) => kinds.has(step.action.kind)) ?? [];
  if (mine.length === 0 || mine.some((step) => !/^(done|skipped)$/.test(steps[step.id]?.state ?? '')))
    return null;
  const done = mine.filter((step) => steps[step.id]?.state === 'done').length;
  return done === 0 ? null : done;
}

function ended({ summary, view }: Seen): Omit<Milestone, 'at'>[] {
  if (summary === null) return [];
  const { result } = summary;
  const reached = Object.entries(summary.quorumMs ?? {}).map(([datacenter, ms]): Omit<Milestone, 'at'> => {
    const leader = summary.leader?.[datacenter];
    const values = { datacenter, seconds: (ms / 1000).toFixed(1) };
    return leader === undefined
      ? { key: 'quorum-plain', tone: 'good', values }
      : { key: 'quorum', tone: 'good', values: { ...values, leader: machineOf(leader) } };
  });
  const tone: Tone = { done: 'good', partial: 'warn', failed: 'bad', cancelled: 'muted' }[result] as Tone;
  const key = result === 'done' && view?.plan.kind === 'destroy' ? 'destroyed' : result;
  return [...reached, { key, tone, values: {} }];
}

/** Returns the milestones reached between two states of a run, in order. */
export function milestonesBetween(before: Seen, after: Seen): Omit<Milestone, 'at'>[] {
  const found: Omit<Milestone, 'at'>[] = [];
  if (after.phase === 'applying' && before.phase !== 'applying')
    found.push(
      after.view?.plan.kind === 'destroy'
        ? { key: 'destroy-started', tone: 'accent', values: {} }
        : { key: 'apply-started', tone: 'accent', values: { count: after.view?.request.count ?? 0 } },
    );
  if (after.steps !== before.steps)
    for (const [key, kinds] of [
      ['firewall', FIREWALL],
      ['containers', CONTAINERS],
    ] as const) {
      const count = finished(after, kinds);
      if (count !== null && finished(before, kinds) === null)
        found.push({ key, tone: 'muted', values: { count } });
    }
  if (after.summary !== before.summary) found.push(...ended(after));
  return found;
}

const MAX = 200;

/** Milestones of the open document, newest first. */
export const useMilestones = create<{ readonly list: readonly Milestone[] }>(() => ({ list: [] }));

// Subscribed at module load, because the drawer itself is not mounted during a run.
useRun.subscribe((state, before) => {
  const at = new Date().toISOString();
  const found = milestonesBetween(before, state).map((milestone) => ({ ...milestone, at }));
  if (found.length > 0)
    useMilestones.setState(({ list }) => ({ list: [...found.reverse(), ...list].slice(0, MAX) }));
});
useDocument.subscribe((state, before) => {
  if (state.key !== before.key) useMilestones.setState({ list: [] });
});

type Entry = { readonly id: string; readonly at: string } & (
  | { readonly event: LiveEvent; readonly milestone?: undefined }
  | { readonly event?: undefined; readonly milestone: Milestone }
);

/** Merges both lists, each given newest first; entries with equal times keep their order. */
export function entriesOf(events: readonly LiveEvent[], milestones: readonly Milestone[]): Entry[] {
  // Numbered from the oldest, so that ids stay stable when newer entries arrive.
  const entries: Entry[] = [
    ...events.map((event, i) => ({ id: `event-${events.length - i}`, at: event.at, event })),
    ...milestones.map((milestone, i) => ({
      id: `run-${milestones.length - i}`,
      at: milestone.at,
      milestone,
    })),
  ];
  return entries.sort((a, b) => b.at.localeCompare(a.at));
}
