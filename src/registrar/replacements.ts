/** Tries the check that a container from before the host's update will get once it is replaced, so that `containers` can warn of it. */
import { labelCheckId } from '../shared/capabilities/registrar/labels/ownership.js';
import { PASS_INTERVAL_MS } from '../shared/capabilities/registrar/labels/status.js';
import type {
  CheckDefinition,
  ReplacementFailure,
  ServiceDefinition,
} from '../shared/capabilities/registrar/labels/types.js';
import type { Checked } from './checked.js';
import { resolveCheck } from './follow-redirects.js';
import type { Network } from './network.js';

interface Trial {
  readonly run: string;
  failure: ReplacementFailure | undefined;
  /** Infinite while it runs, and once it has passed. */
  dueAt: number;
}

const labelCheckOf = ({ ID, Checks }: ServiceDefinition): CheckDefinition | undefined =>
  Checks.find(({ CheckID }) => CheckID === labelCheckId(ID));

export class Replacements {
  #trials = new Map<string, Trial>();

  constructor(
    private readonly network: Network,
    private readonly onChange: () => void,
  ) {}

  /**
   * Tries each working instance once, and a failing replacement again and again.
   * @param replaced the services as they would be if all containers were new
   */
  try(earlier: readonly Checked[], replaced: readonly ServiceDefinition[]): void {
    const nextChecks = new Map(replaced.map((service) => [service.ID, labelCheckOf(service)]));
    const trials = new Map<string, Trial>();
    for (const { service, run, isServing } of earlier) {
      const next = nextChecks.get(service.ID);
      if (!isServing || next === undefined) continue;
      const getsStricter = next.HTTP !== undefined || labelCheckOf(service) === undefined;
      if (!getsStricter) continue;
      const last = this.#trials.get(service.ID);
      const trial = last?.run === run ? last : { run, failure: undefined, dueAt: 0 };
      trials.set(service.ID, trial);
      if (performance.now() >= trial.dueAt) void this.#run(trial, next);
    }
    this.#trials = trials;
  }

  failureOf(id: string): ReplacementFailure | undefined {
    return this.#trials.get(id)?.failure;
  }

  async #run(trial: Trial, check: CheckDefinition): Promise<void> {
    trial.dueAt = Infinity;
    const result = await this.#resultOf(check);
    if (result !== 'passes') trial.dueAt = performance.now() + PASS_INTERVAL_MS / 2;
    const failure = result === 'passes' || result === 'unknown' ? undefined : result;
    if (failure === trial.failure) return;
    trial.failure = failure;
    this.onChange();
  }

  async #resultOf({
    HTTP,
    TCP = '',
    ...fields
  }: CheckDefinition): Promise<ReplacementFailure | 'passes' | 'unknown'> {
    if (HTTP === undefined) {
      const [, address = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(TCP) ?? [];
      return (await this.network.connects(address, Number(port))) ? 'passes' : 'replacement-not-listening';
    }
    const labeled = { ...fields, HTTP };
    const { outcome, check } = await resolveCheck(labeled, this.network.requestCheck);
    if (outcome === 'passes') return outcome;
    // Without a redirect, the present check fails in the same way.
    return outcome === 'fails' && check === labeled ? 'unknown' : 'replacement-redirected';
  }
}
