/** Polls one server for data that cannot block: its leader often, members and Raft configuration only if selected. */

import type { X509Certificate } from 'node:crypto';
import { toEnvelope } from '../../../shared/errors.js';
import {
  reuse,
  type ServerView,
  withLeader,
  withMemberList,
  withNoAnswer,
} from '../../../shared/live/index.js';
import { has } from '../../../shared/versions/index.js';
import { toMember, toRaft } from '../../cluster/sessions/answers.js';
import type { Member, RaftConfiguration } from '../../consul/client.js';
import { presentedCertificate, securityOf } from '../../consul/security.js';
import type { HostLink } from './link.js';
import { Poller } from './poller.js';

const LEADER_TIMEOUT_MS = 1500;
const ANSWER_TIMEOUT_MS = 4000;
/** Only failures faster than this are retried immediately, because they may be transient. */
const HICCUP_MS = 500;
const LONGEST_BACKOFF_MS = 2000;
const DETAILS_MS = 200;
/** Larger clusters are polled less often, because their responses are large. */
const MANY_MEMBERS = 100;
const DETAILS_LARGE_MS = 1000;
const STATS_MS = 2000;
const ABSENT_MS = 10_000;
/** Certificates change once a year, but a new one should be shown soon. */
const CERTIFICATE_MS = 60_000;

export interface WatchedServer {
  readonly node: string;
  readonly container: string;
  readonly link: HostLink;
}

export interface ServerHooks {
  view(): ServerView;
  /** @param material whether it can change the live state */
  update(change: (view: ServerView) => ServerView, material: boolean): void;
  /** Called after each leader poll. @param event it started or stopped answering, or reports another leader */
  asked(event: boolean): void;
  /** Milliseconds between leader polls. */
  interval(): number;
}

/** Polls one server for its leader, Raft state and statistics. */
export class ServerWatch {
  readonly #leader: Poller;
  readonly #details: Poller;
  readonly #stats: Poller;
  #detailed = false;
  #raftAskedAt = Number.NEGATIVE_INFINITY;
  #certificate: X509Certificate | null = null;
  #certificateAskedAt = Number.NEGATIVE_INFINITY;

  constructor(
    readonly server: WatchedServer,
    readonly hooks: ServerHooks,
  ) {
    this.#leader = new Poller((signal) => this.#askLeader(signal), {
      longestBackoffMs: LONGEST_BACKOFF_MS,
      onFailure: (error) => this.#silent(error),
    });
    const backoff = { longestBackoffMs: LONGEST_BACKOFF_MS };
    this.#details = new Poller((signal) => this.#askDetails(signal), backoff);
    this.#stats = new Poller((signal) => this.#askStats(signal), backoff);
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#detailed = false;
    this.#raftAskedAt = Number.NEGATIVE_INFINITY;
    await Promise.all([this.#leader.run(signal), this.#details.run(signal), this.#stats.run(signal)]);
  }

  /** Whether members and Raft configuration are read from this server. */
  set detailed(value: boolean) {
    if (value === this.#detailed) return;
    this.#detailed = value;
    if (value) this.#details.kick();
  }

  /** Polls immediately after an event that this server may know of, or that may have restored it. */
  kick(): void {
    if (this.hooks.view().answering !== true) this.#leader.kick();
    if (this.#detailed) this.#details.kick();
  }

  async #askLeader(signal: AbortSignal): Promise<number> {
    const { link, container } = this.server;
    const ask = (): Promise<string> => link.ask(container, LEADER_TIMEOUT_MS, signal, (api) => api.leader());
    const began = performance.now();
    let leader: string;
    try {
      leader = await ask();
    } catch (error) {
      const known = this.hooks.view().answering === true;
      if (signal.aborted || !known || performance.now() - began > HICCUP_MS) throw error;
      leader = await ask();
    }
    const before = this.hooks.view();
    const material = before.answering !== true || before.leader !== leader;
    this.hooks.update((view) => withLeader(view, leader, Date.now()), material);
    this.hooks.asked(material);
    return this.hooks.interval();
  }

  #silent(error: unknown): void {
    const before = this.hooks.view();
    const reason = toEnvelope(error).message;
    this.hooks.update((view) => withNoAnswer(view, reason), before.answering !== false);
    this.hooks.asked(before.answering !== false);
  }

  async #askDetails(signal: AbortSignal): Promise<number> {
    if (!this.#detailed) return ABSENT_MS;
    const { link, container } = this.server;
    const ask = <T>(question: Parameters<typeof link.ask<T>>[3]): Promise<T> =>
      link.ask(container, ANSWER_TIMEOUT_MS, signal, question);
    const askRaft = this.hooks.view().raft !== null || performance.now() - this.#raftAskedAt > ABSENT_MS;
    if (askRaft) this.#raftAskedAt = performance.now();
    const [answer, raft] = await Promise.all([
      ask((api) => api.members()),
      // The members are useful even without the Raft configuration.
      askRaft ? ask((api) => api.raftConfiguration()).catch(() => undefined) : undefined,
    ]);
    this.#saw(answer, raft);
    if (answer.length === 0) return ABSENT_MS;
    const before = this.hooks.view();
    const after = withMemberList(before, answer.map(toMember), Date.now());
    const raftConfig = raft === undefined ? before.raft : toRaft(raft);
    const seen = {
      members: reuse(before.members, after.members),
      raft: reuse(before.raft, raftConfig),
    };
    const material = seen.members !== before.members || seen.raft !== before.raft;
    if (material) this.hooks.update((view) => ({ ...view, ...seen }), true);
    return answer.length > MANY_MEMBERS ? DETAILS_LARGE_MS : DETAILS_MS;
  }

  /**
   * Records whether ACLs hide data: an agent is always a member itself, and servers since 0.7 report their Raft configuration.
   * @param raft undefined if it was not read
   */
  #saw(members: readonly Member[], raft: RaftConfiguration | null | undefined): void {
    const tells = members.some(
      ({ server, version }) => server && has(version, 'endpoint', 'GET /v1/operator/raft/configuration'),
    );
    if (members.length > 0 && raft === undefined) return;
    const locked = members.length === 0 || (raft === null && tells);
    if (locked !== this.hooks.view().locked) this.hooks.update((view) => ({ ...view, locked }), true);
  }

  async #askStats(signal: AbortSignal): Promise<number> {
    const { link, container } = this.server;
    const self = await link.ask(container, ANSWER_TIMEOUT_MS, signal, (api) => api.self());
    const { raft, tls } = self;
    if (tls?.configured !== true) this.#certificate = null;
    else if (performance.now() - this.#certificateAskedAt > CERTIFICATE_MS) {
      this.#certificateAskedAt = performance.now();
      this.#certificate = await link.use(signal, (connection) => presentedCertificate(connection));
    }
    const before = this.hooks.view();
    const seen = {
      id: self.tags['id'],
      datacenter: self.datacenter,
      stats: reuse(
        before.stats,
        raft === null ? null : Object.fromEntries(Object.entries(raft).filter(([, value]) => value !== null)),
      ),
      security: reuse(before.security, securityOf(self, this.#certificate, Date.now())),
    };
    const material =
      seen.id !== before.id ||
      seen.datacenter !== before.datacenter ||
      seen.stats !== before.stats ||
      seen.security !== before.security;
    if (material) this.hooks.update((view) => ({ ...view, ...seen }), true);
    return STATS_MS;
  }
}
