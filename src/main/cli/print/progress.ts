/**
 * Shows the progress of an apply. A terminal has a live line for each host. A log has a line for each phase and each disruptive step, or
 * counts for many hosts. Failures are always printed, and with `verbose` every step is.
 */

import { clean } from '../../../shared/clean.js';
import { groupBy } from '../../../shared/group-by.js';
import { changesHost } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import { applicationWarnings, verifiedLine } from '../../../shared/run/applications.js';
import { causesOf, hostStates, NOT_STARTED, RETRY_HINT } from '../../../shared/run/causes.js';
import { tallyText } from '../../../shared/run/tally.js';
import { pendingLines } from '../../../shared/settled/pending.js';
import { asNode, changesIn, durationText, msg, nameList, type Text } from '../../../shared/text/index.js';
import type { ApplySummary, ProgressEvent, StepState } from '../../engine/types.js';
import type { App } from '../app.js';
import { type Lane, laneLines, type StepEvent } from './lanes.js';
import { isDisruptive, phasesOf } from './phases.js';
import type { Screen } from './screen.js';
import { type ColouredWord, cut, pad, type Style, table, width } from './style.js';

const REDRAW_MS = 100;
/** Without a terminal, a long step is reported again at this interval. */
const REMIND_MS = 10_000;
/** Beyond this number of hosts, progress is counted. */
const MAX_LANES = 12;

const STATE: Record<StepState, ColouredWord> = {
  waiting: ['dim', msg`waiting`],
  running: ['blue', msg`running`],
  done: ['green', msg`done`],
  skipped: ['dim', msg`skipped`],
  failed: ['red', msg`failed`],
  cancelled: ['yellow', msg`cancelled`],
};

interface Phase {
  readonly number: number;
  readonly title: Text;
  /** The steps that have not succeeded yet. */
  readonly left: Set<string>;
}

const pendingPhases = (plan: Plan): Phase[] =>
  phasesOf(plan).map(({ title, groups }, index) => ({
    number: index + 1,
    title,
    left: new Set(groups.flatMap((group) => group.steps.map(({ id }) => id))),
  }));

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

export class ApplyProgress {
  readonly #lanes = new Map<string, Lane>();
  readonly #reminded = new Map<string, number>();
  /** Errors already shown, so that each cause is reported once instead of per host. */
  readonly #printed = new Set<string>();
  readonly #disruptive: ReadonlySet<string>;
  /** The phases that are still to be reported. */
  readonly #phases: Phase[];
  readonly #hostWidth: number;
  readonly #began: number;
  #talliedAt: number;
  #drawnAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    readonly screen: Screen,
    readonly style: Style,
    plan: Plan,
    readonly verbose: boolean,
    readonly now: () => number = () => performance.now(),
  ) {
    for (const [host, { length: total }] of groupBy(plan.steps, (step) => step.host))
      this.#lanes.set(host, { host, total, ended: 0, failed: false, cancelled: false, running: new Map() });
    this.#disruptive = new Set(plan.steps.filter(isDisruptive).map(({ id }) => id));
    this.#phases =
      verbose || screen.live || this.#counts || !plan.steps.some(changesHost) ? [] : pendingPhases(plan);
    this.#began = now();
    this.#talliedAt = this.#began;
    this.#hostWidth = Math.max(0, ...[...this.#lanes.keys()].map((host) => width(clean(host))));
  }

  on(event: ProgressEvent): void {
    if (event.type === 'step') this.#step(event);
    if (event.type === 'settling')
      this.screen.line(`${this.#state(STATE.waiting)} ${this.#line(msg`The cluster has not settled yet`)}`);
    if (event.type === 'output' && this.verbose)
      for (const line of event.text.trimEnd().split('\n'))
        this.screen.line(this.style('dim', `         ${this.#host(event.host)}  | ${oneLine(clean(line))}`));
  }

  /** Whether counts replace the lines for phases and steps. */
  get #counts(): boolean {
    return this.#lanes.size > MAX_LANES && !this.verbose;
  }

  #tally(): string {
    const all = [...this.#lanes.values()];
    return this.style.say(
      tallyText({
        hosts: all.length,
        done: all.filter(({ ended, total, failed, cancelled }) => ended === total && !failed && !cancelled)
          .length,
        failed: all.filter(({ failed }) => failed).length,
        steps: all.reduce((sum, { total }) => sum + total, 0),
        endedSteps: all.reduce((sum, { ended }) => sum + ended, 0),
        elapsedMs: this.now() - this.#began,
      }),
    );
  }

  #line(text: Text): string {
    return oneLine(this.style.say(text));
  }

  #state([colour, word]: ColouredWord): string {
    return this.style(colour, pad(this.style.say(word), 9));
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.screen.setLive([]);
    if (this.#counts) this.screen.line(this.#tally());
  }

  #host(name: string): string {
    return pad(clean(name), this.#hostWidth);
  }

  #step(event: StepEvent): void {
    const lane = this.#lanes.get(event.host);
    if (event.state === 'running') {
      lane?.running.set(event.step, event);
      if (!this.#counts) this.#remind(event);
    } else if (event.state !== 'waiting') {
      lane?.running.delete(event.step);
      if (lane !== undefined) {
        lane.ended += 1;
        lane.failed ||= event.state === 'failed';
        lane.cancelled ||= event.state === 'cancelled';
      }
      if (this.#isPrinted(event)) this.#ended(event);
      if (event.state === 'done' || event.state === 'skipped') this.#succeeded(event.step);
    }
    if (this.#counts && !this.screen.live && this.now() - this.#talliedAt >= REMIND_MS) {
      this.#talliedAt = this.now();
      this.screen.line(this.#tally());
    }
    this.#redraw();
  }

  #isPrinted({ state, step }: StepEvent): boolean {
    if (this.verbose || state === 'failed') return true;
    return !this.#counts && this.#disruptive.has(step) && (!this.screen.live || state === 'skipped');
  }

  /** Phases overlap, but are reported in the plan's order. */
  #succeeded(step: string): void {
    for (const { left } of this.#phases) left.delete(step);
    for (let phase = this.#phases[0]; phase?.left.size === 0; phase = this.#phases[0]) {
      this.#phases.shift();
      this.screen.line(`${this.#state(STATE.done)} ${phase.number}. ${this.#line(phase.title)}`);
    }
  }

  #ended(event: StepEvent): void {
    // Steps that never started are listed with their cause at the end.
    if (event.state === 'cancelled' && event.error?.code !== 'cancelled') return;
    const took = event.ms === undefined || event.state === 'cancelled' ? '' : `  ${durationText(event.ms)}`;
    const state = this.#state(STATE[event.state]);
    this.screen.line(
      `${state} ${this.#host(event.host)}  ${this.#line(event.title)}${this.style('dim', took)}`,
    );
    const why = event.error === undefined ? '' : this.#line(event.error.message);
    if (why === '' || event.state !== 'failed' || this.#printed.has(why)) return;
    this.#printed.add(why);
    this.screen.line(`          ${why}`);
  }

  #remind(event: StepEvent): void {
    if (this.screen.live) return;
    const last = this.#reminded.get(event.step);
    const now = this.now();
    if (last === undefined) this.#reminded.set(event.step, now);
    if (last === undefined || now - last < REMIND_MS) return;
    this.#reminded.set(event.step, now);
    this.screen.line(`${this.#state(STATE.running)} ${this.#host(event.host)}  ${this.#what(event)}`);
  }

  #what(event: StepEvent): string {
    const percent = event.progress === undefined ? '' : ` ${Math.round(event.progress * 100)} %`;
    const message = event.message === undefined ? '' : `: ${this.#line(event.message)}`;
    return `${this.#line(event.title)}${percent}${message}`;
  }

  #redraw(): void {
    if (!this.screen.live) return;
    const wait = REDRAW_MS - (this.now() - this.#drawnAt);
    if (wait > 0) {
      this.#timer ??= setTimeout(() => {
        this.#timer = undefined;
        this.#draw();
      }, wait);
      return;
    }
    this.#draw();
  }

  #activity({ running, failed, cancelled, ended, total }: Lane): string {
    if (running.size > 0) return [...running.values()].map((event) => this.#what(event)).join(', ');
    const [, word] =
      STATE[failed ? 'failed' : cancelled ? 'cancelled' : ended === total ? 'done' : 'waiting'];
    return this.style.say(word);
  }

  #draw(): void {
    this.#drawnAt = this.now();
    this.screen.setLive(
      laneLines([...this.#lanes.values()], this.screen.output, this.style, {
        activity: (lane) => this.#activity(lane),
        tally: this.#tally(),
        alwaysTally: this.#lanes.size > MAX_LANES,
      }),
    );
  }
}

const RESULT: Record<ApplySummary['result'], ColouredWord> = {
  done: ['green', msg`done`],
  partial: ['yellow', msg`partly done`],
  failed: ['red', msg`failed`],
  cancelled: ['yellow', msg`cancelled`],
};

/**
 * Returns the summary lines: result, final host states, each failure cause once, notes and leaders.
 * @param title the request, which replaces the counts of steps if it succeeded
 */
export function summaryLines(raw: ApplySummary, steps: Plan['steps'], style: Style, title?: Text): string[] {
  const { say } = style;
  const summary = say(raw);
  const isBrief = title !== undefined && raw.result === 'done' && raw.changed > 0;
  const lines = [
    '',
    `${style(...RESULT[summary.result])}: ${say(isBrief ? title : changesIn(summary.changed))}`,
  ];
  const states = isBrief ? [] : hostStates(steps, raw.hosts);
  const planned = new Set(steps.map(({ host }) => host));
  // Hosts without steps were unreachable, and need attention one by one.
  const named = (hosts: readonly string[]) =>
    nameList(hosts, planned.has(hosts[0] ?? '') ? undefined : MAX_LANES);
  lines.push(...table(states.map(({ hosts, text }) => [`  ${say(msg`${named(hosts)}`)}`, say(text)])));
  const causes = causesOf(steps, raw.failed);
  for (const { error, hosts, notBegun } of causes) {
    const hint = error.hint === undefined ? '' : ` — ${say(error.hint)}`;
    const where = hosts.length === 0 ? '' : ` (${say(msg`${nameList(hosts)}`)})`;
    lines.push(`${style('red', msg`error:`)} ${say(error.message)}${where}${hint}`);
    if (notBegun.length > 0) lines.push(`  ${say(NOT_STARTED)} ${say(notBegun).join('; ')}`);
  }
  if (causes.length > 0) lines.push(say(RETRY_HINT));
  const verified = verifiedLine(raw);
  if (verified !== undefined) lines.push(say(verified));
  for (const warning of [...applicationWarnings(raw), ...pendingLines(raw.pending)])
    lines.push(`${style('yellow', msg`warning:`)} ${say(warning)}`);
  for (const note of new Set(summary.notes)) lines.push(`${style('yellow', msg`note:`)} ${note}`);
  for (const [datacenter, leader] of Object.entries(summary.leader ?? {})) {
    const ms = summary.quorumMs?.[datacenter];
    const took =
      ms === undefined ? '' : `, ${say(msg`${durationText(ms)} after the first container was created`)}`;
    lines.push(`${datacenter}: ${style('green', 'leader')} ${style('bold', asNode(leader))}${took}`);
  }
  return lines;
}

export interface Note {
  readonly title: Text;
  readonly detail?: Text;
  /** 0 to 1, if known. */
  readonly progress?: number;
}

/** Returns a listener for the progress of work without steps: updates one line on a terminal, otherwise prints each new text. */
export function noteOf(app: App): (note: Note) => void {
  let last = '';
  return (note) => {
    const { title, detail } = app.errStyle.say(note);
    const percent = note.progress === undefined ? '' : `${Math.round(note.progress * 100)} %  `;
    const text = `${percent}${title}${detail === undefined ? '' : `: ${detail}`}`.replaceAll(/\s+/g, ' ');
    if (app.json) app.event({ type: 'progress', ...note });
    else if (app.err.live) app.err.setLive([cut(text, Math.max(20, app.io.stderr.columns - 1))]);
    else if (text !== last) app.err.line(text);
    last = text;
  };
}
