import type { DesiredNode } from '../desired/types.js';
import { groupBy } from '../group-by.js';
import { type LaterWork, traitsOf } from './step-kinds.js';
import type { PlanIssue, Step, StepAction } from './types.js';

/** Texts that can be given as functions, which run at each use: those with a rule for each peer would not fit in memory. */
const ON_DEMAND = ['before', 'after', 'commands'] as const;
type OnDemand = { readonly [Key in (typeof ON_DEMAND)[number]]: Step[Key] | (() => Step[Key]) };

type StepText = Omit<Step, 'id' | 'host' | 'action' | 'needs' | 'needsRoot' | 'risk' | keyof OnDemand> &
  Partial<Pick<Step, 'needs' | 'needsRoot' | 'risk'> & OnDemand> &
  Pick<OnDemand, 'before' | 'after'>;

/** Returns a step with other fields. Unlike a spread, it does not expand the texts that are computed on demand. */
export const stepWith = (step: Step, fields: Partial<Step>): Step =>
  Object.defineProperties({} as Step, {
    ...Object.getOwnPropertyDescriptors(step),
    ...Object.getOwnPropertyDescriptors(fields),
  });

/** Steps and issues that a plan has so far. */
export interface Written {
  readonly steps: readonly Step[];
  readonly issues: readonly PlanIssue[];
  /** ID of the last step in each host's lane, by host; the next step waits for it. */
  readonly last: ReadonlyMap<string, string>;
}

/** Returns the IDs of the steps so far that no other step needs. */
export function lastSteps({ steps }: Pick<Written, 'steps'>): readonly string[] {
  const needed = new Set(steps.flatMap(({ needs }) => needs));
  return steps.flatMap(({ id }) => (needed.has(id) ? [] : id));
}

/** Initial state, before the first phase. */
export const NOTHING: Written = { steps: [], issues: [], last: new Map() };

/** Collects steps and issues in order and numbers the steps of each host. The state it starts from is not modified. */
export class PlanBuilder {
  readonly steps: Step[];
  readonly issues: PlanIssue[];
  readonly last: Map<string, string>;
  /** Built on first use, since most phases add nothing. */
  #byHost: Map<string, Step[]> | undefined;

  constructor({ steps, issues, last }: Written = NOTHING) {
    this.steps = [...steps];
    this.issues = [...issues];
    this.last = new Map(last);
  }

  #stepsOn(host: string): Step[] {
    this.#byHost ??= new Map(groupBy(this.steps, (step) => step.host));
    const steps = this.#byHost.get(host) ?? [];
    this.#byHost.set(host, steps);
    return steps;
  }

  /** Returns the steps of a host so far. */
  stepsOn(host: string): readonly Step[] {
    return this.#stepsOn(host);
  }

  /** Adds a step and returns its ID. */
  add(host: string, action: StepAction, words: StepText): string {
    const own = this.#stepsOn(host);
    const id = `${host}/${action.kind}/${own.filter((step) => step.action.kind === action.kind).length + 1}`;
    const step = { needs: [], needsRoot: false, commands: [], risk: 'low', ...words, id, host, action };
    for (const text of ON_DEMAND) {
      const get = words[text];
      if (typeof get === 'function') Object.defineProperty(step, text, { get, enumerable: true });
    }
    this.steps.push(step as Step);
    own.push(step as Step);
    return id;
  }

  issue(issue: PlanIssue): void {
    this.issues.push(issue);
  }

  /** Returns the IDs of the existing steps that a kind of later work depends on. */
  before(work: LaterWork): string[] {
    return this.steps.flatMap((step) => (traitsOf(step).precedes.includes(work) ? [step.id] : []));
  }

  /** Returns the lane of a node's host, whose steps run one after another. */
  lane(node: DesiredNode): Lane {
    return new Lane(this, node);
  }
}

/** Steps of one host that run one after another: each needs the previous one. */
export class Lane {
  #turn: { readonly needs: readonly string[]; begun: boolean } | undefined;

  constructor(
    readonly builder: PlanBuilder,
    readonly node: DesiredNode,
  ) {}

  add(action: StepAction, words: StepText): string {
    const { last } = this;
    const needs = [
      ...(words.needs ?? []),
      ...(this.#turn?.begun === false ? this.#turn.needs : []),
      ...(last === undefined ? [] : [last]),
    ];
    const turn =
      this.#turn === undefined ? {} : { turn: this.#turn.begun ? ('goes on' as const) : ('begins' as const) };
    const id = this.builder.add(this.node.host, action, { ...words, ...turn, node: this.node.node, needs });
    if (this.#turn !== undefined) this.#turn.begun = true;
    this.builder.last.set(this.node.host, id);
    return id;
  }

  /** Adds the file steps of an agent that is about to be stopped. The first waits for `needs`, and until the agent is safe to stop. */
  turn(needs: readonly string[], add: () => void): void {
    this.#turn = { needs, begun: false };
    add();
    this.#turn = undefined;
  }

  get last(): string | undefined {
    return this.builder.last.get(this.node.host);
  }
}
