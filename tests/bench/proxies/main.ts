/** Measures the guide's proxies and a pooled caller side by side, in releases and while a host is silent. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RangeStatus } from '../../../src/main/range/index.js';
import { Machine } from '../../lifecycle/machine.js';
import { until } from '../../support/until.js';
import { partition } from '../events/events.js';
import type { Attempt } from './caller.js';
import { type Caller, Front, POOL } from './front.js';
import { hasTrouble, type Outcome, outcomeOf } from './outcome.js';
import type { ProxyName } from './recipes.js';

export { webLabels } from './recipes.js';

/** Longer than the caller's timeout, so that a hanging request has shown itself. */
const CALM_MS = 6000;
/** A caller may look healed before Consul has noticed the silence. */
const SHORTEST_SILENCE_MS = 15_000;
const PATIENCE_MS = 120_000;

interface Setting {
  /** The first host gets the proxies. The others already run the application. */
  readonly range: RangeStatus;
  readonly programs: Readonly<Record<ProxyName, string>>;
  readonly rounds: number;
  readonly nodeImage: string;
  /** A management token. */
  readonly token: string;
  readonly release: () => Promise<unknown>;
}

/** A caller's outcome of each release, and of each silence of a follower's or the leader's host. */
type Figures = Caller & Record<'releases' | 'follower' | 'leader', Outcome[]>;

interface Period {
  readonly kind: 'releases' | 'follower' | 'leader';
  readonly from: number;
  readonly to: number;
}

class Trial {
  constructor(
    readonly setting: Setting,
    readonly front: Front,
    readonly webHosts: readonly Machine[],
    readonly callers: readonly Caller[],
  ) {}

  /** Waits until no request has trouble, and every proxy uses every instance. Returns the recent attempts. */
  async settle(): Promise<Attempt[]> {
    let recent: Attempt[] = [];
    const uses = ({ url }: Caller, { name }: Machine) =>
      recent.some((attempt) => attempt.url === url && attempt.host === name);
    // A pool may stay with one host.
    const isReady = (caller: Caller) =>
      caller === POOL
        ? this.webHosts.some((host) => uses(caller, host))
        : this.webHosts.every((host) => uses(caller, host));
    await until('every proxy uses both instances', PATIENCE_MS, async () => {
      recent = await this.front.attemptsSince(Date.now() - 2000);
      const waiting = this.callers.filter((caller) => !isReady(caller));
      if (waiting.length > 0) throw new Error(`not ${waiting.map(({ title }) => title).join(', ')}`);
      return !recent.some(hasTrouble);
    });
    return recent;
  }

  async release(): Promise<Period> {
    await this.settle();
    const from = Date.now();
    await this.setting.release();
    await this.settle();
    return { kind: 'releases', from, to: Date.now() };
  }

  async silence(kind: 'follower' | 'leader'): Promise<Period> {
    // The pool would not notice the silence of a host that it does not use.
    const pooled = (await this.settle()).findLast(({ url }) => url === POOL.url);
    const silent = this.webHosts.find(({ name }) => name === pooled?.host);
    if (silent === undefined) throw new Error('the pooled caller uses no host');
    await this.#makeLeader(kind === 'leader' ? silent : this.front.machine);
    const { begin, end } = partition({ machines: [this.front.machine, ...this.webHosts] }, silent);
    const from = Date.now();
    await begin();
    try {
      await sleep(SHORTEST_SILENCE_MS);
      await until('all callers heal', PATIENCE_MS, () => this.#isCalm());
      return { kind, from, to: Date.now() };
    } finally {
      await end();
    }
  }

  async #isCalm(): Promise<boolean> {
    const recent = await this.front.attemptsSince(Date.now() - CALM_MS);
    return recent.length > 0 && !recent.some(hasTrouble);
  }

  async #makeLeader({ name, address }: Machine): Promise<void> {
    const raft = (path: string, method = 'GET') =>
      this.front.machine.run(
        `curl -fsS -X ${method} -H 'X-Consul-Token: ${this.setting.token}' '127.0.0.1:8500/v1/operator/raft/${path}'`,
      );
    await until(`${name} leads, which needs Consul 1.15 or later`, PATIENCE_MS, async () => {
      const { Servers } = JSON.parse(await raft('configuration')) as {
        Servers: { ID: string; Address: string; Leader: boolean; Voter: boolean }[];
      };
      const server = Servers.find(({ Address }) => Address.startsWith(`${address}:`));
      // Autopilot makes a server that has returned a voter again only after a while.
      const allVote = Servers.filter(({ Voter }) => Voter).length === this.webHosts.length + 1;
      if (server === undefined || !allVote) return false;
      if (!server.Leader) await raft(`transfer-leader?id=${server.ID}`, 'POST');
      return server.Leader;
    });
  }
}

/** Returns a caller's figures, and prints each outcome. */
function figuresOf(caller: Caller, periods: readonly Period[], attempts: readonly Attempt[]): Figures {
  const figures: Figures = { ...caller, releases: [], follower: [], leader: [] };
  for (const { kind, from, to } of periods) {
    const own = attempts.filter(({ url, at }) => url === caller.url && at >= from && at < to);
    const outcome = outcomeOf(own, from);
    figures[kind].push(outcome);
    console.log(`${caller.title}, ${kind}: ${JSON.stringify(outcome)}`);
  }
  return figures;
}

/** Each round has a release and then a silent host, which is the leader's in every other round. */
export async function measureCallers(setting: Setting): Promise<Figures[]> {
  const machines = setting.range.hosts.map((host) => new Machine(setting.range, host));
  const [first, ...webHosts] = machines;
  if (first === undefined) throw new Error('the proxies need a host');
  const front = new Front(first);
  try {
    const callers = await front.start(setting.programs, setting.nodeImage);
    const trial = new Trial(setting, front, webHosts, callers);
    const periods: Period[] = [];
    for (let round = 1; round <= setting.rounds; round++) {
      console.log(`Round ${round} of ${setting.rounds}`);
      periods.push(await trial.release());
      periods.push(await trial.silence(round % 2 === 1 ? 'leader' : 'follower'));
    }
    // The last requests may still hang.
    await sleep(CALM_MS);
    const attempts = await front.attemptsSince(0);
    return callers.map((caller) => figuresOf(caller, periods, attempts));
  } finally {
    await front.clear();
    await Promise.all(machines.map((machine) => machine.close()));
  }
}
