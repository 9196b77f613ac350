/** The live view of the open document's cluster. */

import { READ_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { Visibility } from '../../../../shared/ipc/index.js';
import { HostEvents } from '../../../../shared/live/host-events.js';
import { NameMemory } from '../../../../shared/live/names/memory.js';
import { patchOf } from '../../../../shared/live/patch.js';
import type { LiveEvent, LiveState } from '../../../../shared/live/types.js';
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { AccessContext } from '../../../engine/access/index.js';
import { type ClusterSecrets, withReadToken } from '../../../engine/index.js';
import { asApplied } from '../../../engine/lineage/applied.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import type { Outbox, SomeHandlers } from '../../../ipc/gateway.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { watchAlerts } from '../background.js';
import { BackgroundEvents, ReportedEvents } from '../background-events.js';
import { dismiss, nameMemoryFor } from '../dismissals.js';
import { type ClusterWatch, watchCluster } from '../index.js';

/** Watches the cluster of one tab, and sends its state as events. While another tab is shown, the low-rate watch takes over. */
export class LiveSession {
  readonly #cluster: ClusterOperations;
  readonly #outbox: Outbox;
  #watch: ClusterWatch | null = null;
  #release: (() => void) | null = null;
  #topology: Topology | null = null;
  /** The applied settings, with the document's nodes: the window shows those that are only drawn as pending. */
  #observed: Topology | null = null;
  #secrets: ClusterSecrets | undefined | null;
  /** The read token with which the queries last began. */
  #token: string | null = null;
  /** Whether the user was already asked to unlock the vault during this watch. */
  #unlocking = false;
  #visibility: Visibility = 'shown';
  /** Whether the page has received a live state of this watch. */
  #hasState = false;
  #asking: AccessContext | null = null;
  #lowRate: AbortController | null = null;
  /** The readings since the last live state. */
  #meanwhile: BackgroundEvents | null = null;
  #reported = new ReportedEvents();
  #hostEvents = new HostEvents();
  #names = new NameMemory();
  /** Incremented by every start and stop, so that a pending start can detect that it is obsolete. */
  #turn = 0;
  /** Nodes that were chosen in the charts. */
  readonly #sampled = new Set<string>();

  constructor(cluster: ClusterOperations, outbox: Outbox) {
    this.#cluster = cluster;
    this.#outbox = outbox;
  }

  /** Reads the tokens again, after the secret store was opened or changed. */
  renewSecrets(): void {
    void this.#learn((of) => this.#cluster.secrets.ifUnlocked(of));
  }

  /** A hidden window pauses all queries to hosts. */
  setVisibility(visibility: Visibility): void {
    if (visibility === this.#visibility) return;
    this.#visibility = visibility;
    this.#run();
  }

  /** Runs the watch that suits the tab's visibility, and ends the other one. */
  #run(): void {
    this.#lowRate?.abort();
    this.#lowRate = null;
    // A tab that opens in the background is read once in full, so that its page is ready when it is shown.
    const isLive = this.#visibility === 'shown' || (this.#visibility === 'background' && !this.#hasState);
    if (isLive) this.#watch?.resume();
    else this.#watch?.pause();
    if (isLive || this.#visibility === 'hidden' || this.#observed === null || this.#asking === null) return;
    this.#lowRate = new AbortController();
    const { signal } = this.#lowRate;
    this.#meanwhile ??= new BackgroundEvents();
    const timeline = this.#meanwhile;
    // Notifications are left to the watch that the user turns on in the list of clusters.
    watchAlerts(this.#observed, { ...this.#asking, signal }, () => undefined, {
      names: this.#names,
      onGone: (events) => this.#sendEvents(events),
      onSummary: (_summary, liveState, evidence) => {
        this.#outbox.send('live:background', { liveState });
        // In a task of its own: a large state takes long enough to send.
        setTimeout(() => {
          if (signal.aborted) return;
          const events = timeline.next(liveState, evidence);
          this.#reported.add(events);
          this.#sendEvents([...events, ...this.#hostEvents.next(evidence, liveState.asOf)]);
        });
      },
    }).catch(() => signal.aborted || this.#outbox.send('live:background', null));
  }

  #sendEvents(events: readonly LiveEvent[]): void {
    const news = events.filter((event) => !this.#hostEvents.redeploys.isStep(event, Date.now()));
    if (news.length > 0) this.#outbox.send('live:events', news);
  }

  async start(text: string): Promise<void> {
    const topology = topologyOf(text);
    // The apply that ends an outage also restarts the watch.
    if (this.#topology?.id !== topology.id) {
      this.#hostEvents = new HostEvents();
      this.#names = nameMemoryFor(topology.id);
    }
    await this.stop();
    const turn = this.#turn;
    const secrets = await this.#cluster.secrets.ifUnlocked(topology);
    // Stopped, or started with another document, in the meantime.
    if (turn !== this.#turn) return;
    this.#secrets = secrets;
    this.#token = secrets?.token(READ_TOKEN) ?? null;
    this.#unlocking = false;
    this.#hasState = false;
    const { connector, release } = this.#cluster.connections.hold(topology);
    this.#release = release;
    this.#topology = topology;
    const applied = asApplied(topology);
    const hasEdits = applied !== topology;
    this.#observed = hasEdits
      ? { ...applied, hosts: topology.hosts, datacenters: topology.datacenters }
      : topology;
    // Read for each query: the vault may be unlocked, and tokens created, during the watch.
    const asking = {
      ...withReadToken({ connector }, () => this.#secrets, { orAnonymous: true }),
      // Read from the store again before the tokens are checked: a run may have replaced them.
      secrets: async () => {
        await this.#learn((of) => this.#cluster.secrets.ifUnlocked(of));
        return this.#secrets;
      },
    };
    let sent: LiveState | undefined;
    this.#watch = watchCluster(
      this.#observed,
      asking,
      {
        onState: (liveState) => {
          // A state of a replaced watch would break the sequence of patches.
          if (turn !== this.#turn) return;
          if (hasEdits && asApplied(topology) !== applied)
            return void this.start(text).catch(() => undefined);
          if (sent?.connection === undefined) this.#outbox.send('live:state', liveState);
          else this.#outbox.send('live:patch', patchOf(sent, liveState) ?? { entries: [] });
          sent = liveState;
          this.#meanwhile = null;
          this.#hasState = true;
          if (this.#visibility !== 'shown') this.#run();
          // Ask only once, and only if the cluster actually withholds data.
          else if (!this.#unlocking && liveState.problems.some(({ code }) => code === 'token-needed')) {
            this.#unlocking = true;
            void this.#unlock();
          }
        },
        onContainers: (host) => this.#outbox.send('live:containers-changed', { host }),
        onMetrics: (metrics) => this.#outbox.send('live:metrics', metrics),
        onEvents: (events) => this.#sendEvents(this.#reported.without(events)),
      },
      {
        sampled: this.#sampled,
        hostEvents: this.#hostEvents,
        names: this.#names,
        expectsEvents: () => this.#cluster.isChanging,
      },
    );
    this.#asking = asking;
    this.#run();
  }

  /** Asks for the vault's passphrase. Queries wait for the answer, because agents log an error for each one without a token. */
  async #unlock(): Promise<void> {
    const watch = this.#watch;
    watch?.pause();
    await this.#learn((of) => this.#cluster.secrets.forQueries(of));
    if (watch === this.#watch) this.#run();
  }

  /** Updates the secrets: a token may have become available, or been replaced, since the watch began. */
  async #learn(ask: (topology: Topology) => Promise<ClusterSecrets | undefined | null>): Promise<void> {
    const topology = this.#topology;
    if (topology === null) return;
    const secrets = await ask(topology).catch(() => null);
    if (this.#topology !== topology || secrets == null) return;
    const token = secrets.token(READ_TOKEN);
    const isNew = this.#secrets == null || token !== this.#token;
    this.#secrets = secrets;
    this.#token = token;
    if (!isNew) return;
    // Read everything again with the token, instead of waiting for the next poll.
    this.#watch?.pause();
    this.#run();
  }

  async stop(): Promise<void> {
    this.#turn += 1;
    const watch = this.#watch;
    this.#watch = null;
    this.#asking = null;
    this.#reported = new ReportedEvents();
    this.#meanwhile = null;
    this.#run();
    await watch?.close();
    this.#release?.();
    this.#release = null;
  }

  /** Ends all work, after the window was closed or reloaded. */
  async end(): Promise<void> {
    await this.stop();
    this.#topology = null;
  }

  /** Returns the document that is being watched. @throws RaftyardError usage */
  readonly watched = (): Topology => {
    if (this.#topology === null) throw new RaftyardError('usage', msg`no cluster is being watched`);
    return this.#topology;
  };

  handlers() {
    return {
      'live:start': async ({ text }) => {
        await this.start(text);
        return undefined;
      },
      'live:sample': ({ node }) => {
        this.#sampled.add(node);
        return undefined;
      },
      'live:dismiss': (name) => {
        dismiss(this.watched().id, name);
        this.#watch?.pause();
        this.#run();
        return undefined;
      },
      'live:stop': async () => {
        if (this.#topology !== null) this.#names = nameMemoryFor(this.#topology.id);
        await this.stop();
        return undefined;
      },
    } satisfies SomeHandlers;
  }
}
