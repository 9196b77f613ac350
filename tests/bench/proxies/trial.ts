/** Produces the events while the callers send their requests. Each event begins when all is well. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Machine } from '../../lifecycle/machine.js';
import { until } from '../../support/until.js';
import { partition } from '../events/events.js';
import type { Backend } from './backend.js';
import type { Attempt, Caller } from './caller.js';
import type { Front } from './front.js';
import { CALM_MS, hasTrouble, type Period } from './outcome.js';
import type { RecipeName } from './recipes.js';

/** A caller may look healed before Consul has noticed the silence. */
const SHORTEST_SILENCE_MS = 15_000;
/** Longer than the interval of the checks, so that the next event's failures are counted from zero. */
const RECOVERY_MS = 6000;
const PATIENCE_MS = 120_000;

export class Trial {
  /** @param token a management token */
  constructor(
    readonly front: Front,
    readonly backend: Backend,
    readonly proxies: Readonly<Record<RecipeName, Caller>>,
    readonly token: string,
  ) {}

  /** Waits until no request has trouble, and every proxy uses every instance. Returns the recent attempts. */
  async #settle(): Promise<Attempt[]> {
    let recent: Attempt[] = [];
    const usesAll = ({ title }: Caller) =>
      this.backend.webHosts.every(({ name }) =>
        recent.some(({ caller, host }) => caller === title && host === name),
      );
    await until('every proxy uses both instances', PATIENCE_MS, async () => {
      recent = await this.front.attemptsSince(Date.now() - 2000);
      const waiting = Object.values(this.proxies).filter((proxy) => !usesAll(proxy));
      if (waiting.length > 0) throw new Error(`not ${waiting.map(({ title }) => title).join(', ')}`);
      return !recent.some(hasTrouble);
    });
    return recent;
  }

  /** Runs an event that ends by itself. Its period lasts until all is well again. */
  async #during(event: () => Promise<unknown>): Promise<Period> {
    await this.#settle();
    const from = Date.now();
    await event();
    await this.#settle();
    return { from, to: Date.now() };
  }

  release(): Promise<Period> {
    return this.#during(() => this.backend.shipping.release());
  }

  failChecks(cause: 'slowMoment' | 'databaseOutage'): Promise<Period> {
    return this.#during(async () => {
      await this.backend[cause]();
      await sleep(RECOVERY_MS);
    });
  }

  /** Silences the host that a pool uses, because the pool would not notice another. */
  async silence(role: 'follower' | 'leader', pool: Caller): Promise<Period> {
    const { webHosts } = this.backend;
    const pooled = (await this.#settle()).findLast(({ caller }) => caller === pool.title);
    const silent = webHosts.find(({ name }) => name === pooled?.host);
    if (silent === undefined) throw new Error('the pooled caller uses no host');
    await this.#makeLeader(role === 'leader' ? silent : this.front.machine);
    const { begin, end } = partition({ machines: [this.front.machine, ...webHosts] }, silent);
    const from = Date.now();
    await begin();
    try {
      await sleep(SHORTEST_SILENCE_MS);
      await until('all callers heal', PATIENCE_MS, () => this.#isCalm());
      return { from, to: Date.now() };
    } finally {
      await end();
    }
  }

  async #isCalm(): Promise<boolean> {
    const recent = await this.front.attemptsSince(Date.now() - CALM_MS);
    // Fixed upstreams keep trying the silent host.
    const healable = recent.filter(({ caller }) => caller !== this.proxies.fixed.title);
    return healable.length > 0 && !healable.some(hasTrouble);
  }

  async #makeLeader({ name, address }: Machine): Promise<void> {
    const raft = (path: string, method = 'GET') =>
      this.front.machine.run(
        `curl -fsS -X ${method} -H 'X-Consul-Token: ${this.token}' '127.0.0.1:8500/v1/operator/raft/${path}'`,
      );
    await until(`${name} leads, which needs Consul 1.15 or later`, PATIENCE_MS, async () => {
      const { Servers } = JSON.parse(await raft('configuration')) as {
        Servers: { ID: string; Address: string; Leader: boolean; Voter: boolean }[];
      };
      const server = Servers.find(({ Address }) => Address.startsWith(`${address}:`));
      // Autopilot makes a server that has returned a voter again only after a while.
      const allVote = Servers.filter(({ Voter }) => Voter).length === this.backend.webHosts.length + 1;
      if (server === undefined || !allVote) return false;
      if (!server.Leader) await raft(`transfer-leader?id=${server.ID}`, 'POST');
      return server.Leader;
    });
  }
}
