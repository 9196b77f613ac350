/** Reads and changes the keys of a datacenter: compares first, and writes only keys that are unchanged since they were shown. */

import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import {
  type Hop,
  type KeyChange,
  type KeyRequest,
  type KeySession,
  keyChanges,
  type StoredKey,
  sameContent,
} from '../../../shared/live/index.js';
import type { Completeness } from '../../../shared/live/key-operations.js';
import { isFolder, pathOf } from '../../../shared/live/key-paths.js';
import { inTransactions, type KeyTransaction } from '../../../shared/live/key-transactions.js';
import { complete, type Gap, gapOf, type Listed, partial, visibleIn } from '../../../shared/reading.js';
import { type Message, msg, nameList, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { reaches } from '../../../shared/values/index.js';
import type { ConsulApi, OtherDatacenter } from '../../consul/client.js';
import type { NameRejections } from '../../consul/kv.js';
import { Absent, InvalidKeyName, NotSent } from '../../consul/refusals.js';
import { readListed } from '../../engine/access/filtering.js';
import { type Agent, type ClusterAccess, openCluster } from '../../engine/access/index.js';
import { otherDatacenter, pathTo } from '../../engine/access/ssh.js';
import { verifiedAgent } from '../../engine/agents/verified-agent.js';
import type { ClusterSession } from '../../engine/session.js';
import { allInOrder } from '../../lib/concurrent.js';
import { inSlices, stopIfAborted } from '../../lib/wait.js';
import { checkNames, type NameCheck } from './rejected-names.js';

/** Folders with all their keys, and single keys, whose names can end with `/`, too. */
interface KeyScope {
  readonly folders: readonly string[];
  readonly keys: readonly string[];
}

export const scopeOf = (paths: readonly string[]): KeyScope => ({
  folders: paths.filter(isFolder),
  keys: paths.filter((path) => !isFolder(path)),
});

export interface KeyReading {
  readonly scope: KeyScope;
  readonly stored: ReadonlyMap<string, StoredKey>;
  /** Why the folders may have more keys. */
  readonly gap: Gap | undefined;
}

export const completeness = (gap: Gap | undefined): Completeness => ({
  complete: gap === undefined,
  warnings: gap === undefined ? [] : [msg`${gap.reason} ${gap.hint ?? ''}`],
});

export interface ReadOptions {
  /** Any server answers, also without a leader. */
  readonly stale?: boolean;
  /** Node whose agent is queried; its servers forward the request to the leader of another datacenter. Default: a server of the datacenter. */
  readonly through?: string | undefined;
  /** False for a view that polls, which must not prompt for a passphrase. */
  readonly unlock?: boolean;
}

/** The agent that answers a read. */
interface Asked {
  readonly access: ClusterAccess;
  readonly agent: Agent;
  readonly from: OtherDatacenter | undefined;
}

/** Changes, with the reading that they were computed from. */
export interface KeyPlan extends KeyReading, Pick<NameCheck, 'refusal'> {
  readonly transactions: readonly KeyTransaction[];
  readonly unchanged: number;
  readonly warnings: readonly Message[];
  /** Paths in which any change outdates the plan, also a new key. */
  readonly whole: readonly string[];
}

const outdated = (keys: readonly string[]): RaftyardError =>
  new RaftyardError(
    'plan-outdated',
    keys.length === 0
      ? msg`a key changed after the preview was shown`
      : msg`keys were added, changed or deleted after the review: ${nameList(keys)}`,
  );

const keysIn = ({ changes, guards }: KeyTransaction): string[] =>
  [...changes, ...guards].map(({ key }) => key);

/** All methods throw RaftyardError consul-api, secrets-needed, cancelled, and connection errors. */
export class Keys {
  /** Naming the datacenter makes its leader serve the request. */
  readonly #place: { readonly datacenter: string };

  constructor(
    readonly cluster: ClusterSession,
    readonly topology: Topology,
    readonly datacenter: string,
    readonly signal: AbortSignal = new AbortController().signal,
  ) {
    this.#place = { datacenter };
  }

  /** A key that is read by its name is never missing because of ACLs: Consul denies the request. */
  read(scope: KeyScope, options: ReadOptions = {}): Promise<KeyReading> {
    return this.#ask(options, async (asked) => {
      const trees = await this.#listing(asked, scope.folders, (api, folder) =>
        api.kvTree(folder, asked.from),
      );
      const stored = new Map(await asked.agent.api.kvReadMany(scope.keys, asked.from));
      for await (const some of inSlices(visibleIn(trees), this))
        for (const [key, one] of some) stored.set(key, one);
      return { scope, stored, gap: gapOf(trees) };
    });
  }

  /** Returns whether Consul is known to reject names with outer spaces. A token for keys may not read the version; Consul then decides. */
  rejectsOuterSpaces(): Promise<boolean> {
    return this.#ask(
      {},
      async ({ agent: { api } }) => reaches(await api.version().catch(() => undefined), '1.22.0') === true,
    );
  }

  rejections(name: string): Promise<NameRejections> {
    return this.#ask({}, ({ agent, from }) => agent.api.kvRejections(name, from));
  }

  /** Returns the names of the keys in the folders. Unless `deep`, lower levels appear as folders that end with `/`. */
  names(
    folders: readonly string[],
    options: ReadOptions & { readonly deep: boolean },
  ): Promise<Listed<string[]> & { readonly path: readonly Hop[] }> {
    return this.#ask(options, async (asked) => {
      const [names, path] = await allInOrder([
        this.#listing(asked, folders, (api, folder) => api.kvKeys(folder, asked.from, options.deep)),
        pathTo(this.topology, asked.agent, this.datacenter),
      ]);
      return { ...names, path };
    });
  }

  /** Returns those of the listed names that no key has: Consul lists a name that is not UTF-8 with replacement characters. */
  async misnamed(listed: readonly string[]): Promise<string[]> {
    const doubtful = listed.filter((key) => key.includes('\ufffd'));
    if (doubtful.length === 0) return [];
    const { stored } = await this.read({ folders: [], keys: doubtful });
    return doubtful.filter((key) => !stored.has(key));
  }

  async #listing<T>(
    { access, agent }: Asked,
    folders: readonly string[],
    list: (api: ConsulApi, folder: string) => Promise<Iterable<T>>,
  ): Promise<Listed<T[]>> {
    if (folders.length === 0) return complete([]);
    const names = [...new Set(folders)];
    const reason = msg`ACLs may hide keys of ${this.topology.name}. Only the keys that the token can read are included.`;
    return await readListed(access, agent, { of: 'keys', names, reason, ...this.#place }, async (api) => {
      const entries: T[] = [];
      for (const folder of names)
        for await (const some of inSlices(await list(api, folder), this)) entries.push(...some);
      return entries;
    });
  }

  /** Returns the changes that these requests would make. */
  async plan(requests: readonly KeyRequest[]): Promise<KeyPlan> {
    return await this.planFor(
      await this.read({ folders: [], keys: requests.map(({ key }) => key) }),
      requests,
    );
  }

  /** Returns the plan that carries out requests for keys that were read. */
  async planFor(reading: KeyReading, requests: readonly KeyRequest[]): Promise<KeyPlan> {
    const changes = keyChanges(requests, reading.stored);
    const { separate, warnings, refusal } = await checkNames(
      this,
      changes.map(({ key }) => key),
    );
    return {
      ...reading,
      transactions: inTransactions(changes, separate),
      unchanged: requests.length - changes.length,
      warnings: [...completeness(reading.gap).warnings, ...warnings],
      whole: [],
      refusal,
    };
  }

  /** Reads a plan's keys again. @throws RaftyardError plan-outdated if they have changed */
  async verify({ scope, stored, gap, transactions, whole }: KeyPlan): Promise<void> {
    const { stored: now, gap: hidden } = await this.read(scope);
    if (gap === undefined && hidden !== undefined)
      throw new RaftyardError('plan-outdated', hidden.reason, { hint: hidden.hint });
    const [used, paths] = [new Set(transactions.flatMap(keysIn)), new Set(whole)];
    const changed = [...stored.keys(), ...now.keys()].filter(
      (key) =>
        stored.get(key)?.modifyIndex !== now.get(key)?.modifyIndex &&
        (used.has(key) || pathOf(key, paths) !== undefined),
    );
    if (changed.length > 0) throw outdated(changed);
  }

  /**
   * Writes a plan with check-and-set. Canceling takes effect between transactions.
   * @param onWritten called after each transaction that Consul may have written; not `confirmed` if its answer was lost
   * @throws RaftyardError plan-outdated if a key has changed since
   */
  async write(
    plan: KeyPlan,
    onWritten: (some: readonly KeyChange[], confirmed: boolean) => void,
  ): Promise<void> {
    const { cluster, topology, signal } = this;
    const secrets = (await cluster.secrets.forQueries(topology)) ?? undefined;
    const failure = await cluster.connections.use(topology, undefined, (context) =>
      openCluster(topology, context).query(this.#place, async (agent) => {
        const api =
          agent.login === null ? agent.api : verifiedAgent(agent.login, agent, secrets, WRITE_TOKEN);
        try {
          for (const transaction of plan.transactions) {
            stopIfAborted({ signal });
            const { changes } = transaction;
            const guards = await this.#guardsOf(api, transaction);
            const done = await api.kvCommit(changes, this.#place, guards).catch((error: unknown) => {
              if (![Absent, NotSent, InvalidKeyName].some((kind) => error instanceof kind))
                onWritten(changes, false);
              throw error;
            });
            if (!done) throw outdated(await this.#changedIn(api, plan, keysIn(transaction)));
            onWritten(changes, true);
          }
          return null;
        } catch (error) {
          // Return the error instead of throwing it: a write whose response was lost must not be retried on another server.
          return { error };
        }
      }),
    );
    if (failure !== null) throw failure.error;
  }

  async #guardsOf(
    api: ConsulApi,
    { guards, requires, separate }: KeyTransaction,
  ): Promise<KeyTransaction['guards']> {
    if (requires === undefined) return guards;
    const { key, after } = requires;
    const copy = await api.kvRead(key, this.#place);
    if (copy === null || !sameContent(copy, after)) throw outdated([key]);
    return separate ? guards : [...guards, { key, modifyIndex: copy.modifyIndex }];
  }

  async #changedIn(api: ConsulApi, { stored }: KeyPlan, keys: readonly string[]): Promise<string[]> {
    const now = await api.kvReadMany(keys, this.#place).catch(() => stored);
    return keys.filter((key) => stored.get(key)?.modifyIndex !== now.get(key)?.modifyIndex);
  }

  /** Returns a warning if the document's address leads to another cluster. */
  async otherClusterWarnings(): Promise<Message[]> {
    const { cluster, topology, signal } = this;
    return await cluster.open(
      topology,
      async ({ address }) =>
        address && (await address.readIdentity()).match === 'other'
          ? [msg`The keys at ${address.url} are those of a different cluster than ${topology.name}.`]
          : [],
      { signal, unlock: false },
    );
  }

  /** Returns all sessions, each with its locks below a prefix. Consul reports locks only together with the values. */
  async sessions(prefix: string): Promise<Listed<KeySession[]>> {
    const reason = msg`ACLs may hide sessions and their locks.`;
    const all = await this.#ask({}, ({ access, agent }) =>
      readListed(access, agent, { of: 'sessions', reason, ...this.#place }, (api) => api.sessions()),
    );
    const keys = visibleIn(all).length === 0 ? null : await this.read(scopeOf([prefix]), { stale: true });
    const locked = [...(keys?.stored ?? [])].filter(([, { session }]) => session !== undefined);
    const sessions = visibleIn(all).map((one) => ({
      ...one,
      locks: locked.flatMap(([key, { session }]) => (session === one.id ? key : [])),
    }));
    const gap = gapOf(all) ?? keys?.gap;
    return gap === undefined ? complete(sessions) : partial(sessions, gap);
  }

  async #ask<T>(
    { stale = false, through, unlock = true }: ReadOptions,
    question: (asked: Asked) => Promise<T>,
  ): Promise<T> {
    const { cluster, topology, datacenter, signal } = this;
    const secrets = unlock ? await cluster.secrets.forQueries(topology) : undefined;
    const tokenless =
      (secrets === null || secrets?.names.length === 0) &&
      topology.hosts.every(({ token }) => token === undefined);
    const ask = (access: ClusterAccess): Promise<T> =>
      access.query({ node: through, datacenter }, async (agent) => {
        // Without a token, every folder would look empty. The document's ACLs may not be applied yet.
        if (tokenless && (await agent.api.allows([{ Resource: 'key', Access: 'read' }])) === 'no')
          throw new RaftyardError(
            'secrets-needed',
            msg`this computer has no ACL token for ${topology.name}`,
            {
              hint: msg`Restore the recovery kit of the cluster first${suggest('restore-kit')}.`,
            },
          );
        const forwarded = through === undefined ? undefined : otherDatacenter(agent, datacenter);
        return await question({ access, agent, from: stale ? forwarded : this.#place });
      });
    return await cluster.open(topology, ask, { signal, unlock });
  }
}
