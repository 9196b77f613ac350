import type { DesiredNode } from '../desired/types.js';
import { type LaterWork, traitsOf } from './step-kinds.js';
import type { PlanIssue, Step, StepAction } from './types.js';

type StepText = Omit<Step, 'id' | 'host' | 'action' | 'needs' | 'needsRoot' | 'commands' | 'risk'> &
  Partial<Pick<Step, 'needs' | 'needsRoot' | 'commands' | 'risk'>>;

/** Steps and issues that a plan has so far. */
export interface Written {
  readonly steps: readonly Step[];
  readonly issues: readonly PlanIssue[];
  /** ID of the last step in each host's lane, by host; the next step waits for it. */
  readonly last: ReadonlyMap<string, string>;
}

/** Initial state, before the first phase. */
export const NOTHING: Written = { steps: [], issues: [], last: new Map() };

/** Collects steps and issues in order and numbers the steps of each host. The state it starts from is not modified. */
export class PlanBuilder {
  readonly steps: Step[];
  readonly issues: PlanIssue[];
  readonly last: Map<string, string>;
  readonly #counts = new Map<string, number>();

  constructor({ steps, issues, last }: Written = NOTHING) {
    this.steps = [...steps];
    this.issues = [...issues];
    this.last = new Map(last);
    for (const { host, action } of steps) this.#count(`${host}/${action.kind}`);
  }

  #count(key: string): number {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }

  /** Adds a step and returns its ID. */
  add(host: string, action: StepAction, words: StepText): string {
    const key = `${host}/${action.kind}`;
    const id = `${key}/${this.#count(key)}`;
    this.steps.push({ needs: [], needsRoot: false, commands: [], risk: 'low', ...words, id, host, action });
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
