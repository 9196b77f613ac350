/** The cluster list: all clusters known on this computer. Watches the selected ones in the background. */

import { basename } from 'node:path';
import PQueue from 'p-queue';
import { z } from 'zod';
import { toEnvelope } from '../../../shared/errors.js';
import { type Alert, Alerts } from '../../../shared/live/alerts.js';
import type { ClusterSummary, KnownCluster } from '../../../shared/live/cluster-summary.js';
import { problem } from '../../../shared/live/problems.js';
import type { LiveProblem } from '../../../shared/live/types.js';
import { allWithHosts, type Hosts, withHosts } from '../../../shared/text/by-host.js';
import { msg, type Text } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConnectorPrompts } from '../../host/types.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { readJson } from '../../store/json-file.js';
import { messageSchema } from '../../store/message-schema.js';
import { readTopologyFile } from '../../store/topology-file.js';
import type { BackgroundWatchOptions } from './background.js';

/** Reported problems, by the path of each watched document. An unreadable entry is reported again. */
const keptSchema = z.record(
  z.string(),
  z
    .array(z.custom<LiveProblem>((one) => z.object({ message: messageSchema }).safeParse(one).success))
    .catch([]),
);

export interface ClusterListDeps {
  /** File that stores the selection of watched clusters. */
  readonly file: string;
  /** Watches one cluster until the signal aborts. */
  readonly watch: (
    topology: Topology,
    prompts: ConnectorPrompts,
    onAlert: (alert: Alert) => void,
    options: BackgroundWatchOptions & { readonly signal: AbortSignal },
  ) => Promise<never>;
  /** Returns the prompts for one watch. @param onAsked called whenever the watch needs a prompt */
  readonly prompts: (onAsked: () => void) => ConnectorPrompts;
  /** Returns the paths of the documents opened last. */
  readonly recent: () => readonly string[];
  readonly onChange: (clusters: readonly KnownCluster[]) => void;
  readonly onAlert: (cluster: KnownCluster, alert: Alert) => void;
}

interface Entry {
  readonly path: string;
  text?: string | undefined;
  topology?: Topology | undefined;
  error: Text | null;
  errorReported?: boolean;
  /** Whether its watch has needed a prompt. */
  asked?: boolean;
  summary: ClusterSummary | null;
  lastRun?: KnownCluster['lastRun'];
  running: AbortController | null;
}

const hostsOf = ({ datacenters }: Topology): Hosts =>
  new Map(datacenters.flatMap(({ nodes }) => nodes.map(({ name, host }) => [name, host])));

/** Notifications name a machine as its owner does. */
const alertByHost = (alert: Alert, hosts: Hosts): Alert => ({
  ...alert,
  began: allWithHosts(alert.began, hosts),
  ended: allWithHosts(alert.ended, hosts),
  ...(alert.notes && { notes: allWithHosts(alert.notes, hosts) }),
});

/** Supervises the background watches, and stores which clusters are watched. */
export class ClusterList {
  readonly #deps: ClusterListDeps;
  readonly #watched: Map<string, Alerts>;
  readonly #turns = new PQueue({ concurrency: 1 });
  #entries: readonly Entry[] = [];
  #paused: 'battery' | 'asleep' | null = null;

  constructor(deps: ClusterListDeps) {
    this.#deps = deps;
    this.#watched = new Map(
      Object.entries(readJson(deps.file, keptSchema, {})).map(([path, reported]) => [
        path,
        new Alerts(reported),
      ]),
    );
  }

  /** Whether any cluster is being watched. */
  get watches(): boolean {
    return this.#watched.size > 0;
  }

  /** Reads the documents again, and starts and stops watches accordingly. Never throws. */
  refresh(): Promise<readonly KnownCluster[]> {
    return this.#turns.add(async () => {
      const before = this.#entries;
      this.#entries = [...new Set([...this.#deps.recent(), ...this.#watched.keys()])].map(
        (path) =>
          before.find((entry) => entry.path === path) ?? { path, error: null, summary: null, running: null },
      );
      for (const entry of before) if (!this.#watched.has(entry.path)) this.#stop(entry);
      for (const entry of this.#entries) {
        await this.#read(entry);
        await this.#readLastRun(entry);
        this.#start(entry);
      }
      return this.#notify();
    });
  }

  /** Closes all connections, and reconnects unless paused. */
  restart(paused = this.#paused): void {
    this.#paused = paused;
    for (const entry of this.#entries) this.#stop(entry);
    if (this.watches) void this.refresh();
  }

  /** Restarts the watches that needed a prompt, since the user has just answered one that may be the same. */
  restartPrompted(): void {
    for (const entry of this.#entries) if (entry.asked === true) this.#stop(entry);
    if (this.watches) void this.refresh();
  }

  /** Turns the background watch of a recently opened document on or off. */
  async setWatched(path: string, on: boolean): Promise<void> {
    if (!on) this.#watched.delete(path);
    else if (this.#deps.recent().includes(path) && !this.#watched.has(path))
      this.#watched.set(path, new Alerts());
    await this.refresh();
    await this.#keep();
  }

  async #read(entry: Entry): Promise<void> {
    try {
      const text = await readTopologyFile(entry.path);
      if (text === entry.text) return;
      // Loaded while the page starts, not before the window opens.
      const topology = (await import('../../engine/state/topology-of.js')).topologyOf(text);
      this.#stop(entry);
      Object.assign(entry, { text, topology, error: null });
    } catch (error) {
      // A document that is being edited must not end the watch of its cluster.
      if (entry.topology === undefined || !this.#watched.has(entry.path))
        Object.assign(entry, { text: undefined, topology: undefined, error: toEnvelope(error).message });
    }
  }

  async #readLastRun(entry: Entry): Promise<void> {
    const id = this.#watched.has(entry.path) ? undefined : entry.topology?.id;
    entry.lastRun = id === undefined ? undefined : (await import('./last-run.js')).lastRunOf(id);
  }

  #start(entry: Entry): void {
    const { watch, prompts, onAlert } = this.#deps;
    const alerts = this.#watched.get(entry.path);
    if (
      alerts === undefined ||
      entry.topology === undefined ||
      entry.running !== null ||
      this.#paused !== null
    )
      return;
    entry.running = new AbortController();
    entry.error = null;
    const { signal } = entry.running;
    const hosts = hostsOf(entry.topology);
    const emit = (alert: Alert): void => {
      onAlert(this.#view(entry), alertByHost(alert, hosts));
      // At worst, the problem is reported again after the next start.
      this.#keep().catch(() => undefined);
    };
    const onSummary = (summary: ClusterSummary): void => {
      entry.summary = {
        ...summary,
        leaders: summary.leaders.map((node) => hosts.get(node) ?? node),
        findings: summary.findings.map((one) => withHosts(one, hosts)),
      };
      entry.errorReported = false;
      this.#notify();
    };
    const onAsked = (): void => {
      entry.asked = true;
    };
    watch(entry.topology, prompts(onAsked), emit, { alerts, onSummary, signal }).catch((error: unknown) => {
      if (signal.aborted) return;
      this.#stop(entry);
      entry.error = toEnvelope(error).message;
      this.#notify();
    });
  }

  #stop(entry: Entry): void {
    entry.running?.abort();
    entry.running = null;
    entry.asked = false;
    entry.summary = null;
    if (entry.topology !== undefined) entry.error = null;
  }

  #keep(): Promise<void> {
    const kept = Object.fromEntries([...this.#watched].map(([path, { reported }]) => [path, reported]));
    return this.#turns.add(() => writeFileAtomic(this.#deps.file, `${JSON.stringify(kept)}\n`, 0o600));
  }

  #view({ path, topology, summary, lastRun, error }: Entry): KnownCluster {
    return {
      path,
      name: topology?.name ?? basename(path),
      label: topology?.label,
      ...(topology?.connection === undefined ? {} : { address: topology.connection.address }),
      datacenters: (topology?.datacenters ?? []).map(({ nodes }) => {
        const servers = nodes.flatMap(({ role, name }) => (role === 'server' ? name : []));
        return { servers, clients: nodes.length - servers.length };
      }),
      watch: this.#watched.has(path) ? (this.#paused ?? 'on') : 'off',
      summary,
      lastRun,
      error,
    };
  }

  #notify(): readonly KnownCluster[] {
    for (const entry of this.#entries) {
      if (entry.error === null || entry.errorReported === true || !this.#watched.has(entry.path)) continue;
      entry.errorReported = true;
      const began = [
        problem('unreadable', { datacenter: '' }, msg`${msg`cannot be watched`}: ${entry.error}`),
      ];
      this.#deps.onAlert(this.#view(entry), { healthy: false, began, ended: [] });
    }
    const all = this.#entries.map((entry) => this.#view(entry));
    this.#deps.onChange(all);
    return all;
  }
}
