/** A datacenter that saves snapshots and loses its data, as `status` and the plan see it. */

import { expect } from 'vitest';
import { lastHereOf } from '../../../src/main/operations/apply/spare.js';
import { snapshotsToRestore } from '../../../src/main/store/snapshots/to-restore.js';
import { aclObjects, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { advisedRestore } from '../../../src/shared/live/restore-advice.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { serverAddresses } from '../../../src/shared/plan/lineage/find.js';
import { lostDatacenters } from '../../../src/shared/plan/lost-data/facts.js';
import type { FolderArchive } from '../../../src/shared/probes/snapshot-folder.js';
import { complete, gapOf, mapReading, partial, visibleIn } from '../../../src/shared/reading.js';
import type { StoredSnapshot } from '../../../src/shared/snapshots/index.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts } from '../plan/fixture.js';
import { knowing, VALUES } from '../plan/secured.js';
import {
  addressOf,
  failed,
  healthy,
  hostSurvey,
  leaderAt,
  liveStateOf,
  NAMES,
  onAllServers,
  planned,
  withDocument,
  withReadings,
  withSurvey,
} from './fixture.js';

const HOUR = 3600_000;
const LINEAGE = 'one';

function newDeployment(nodes: readonly string[], acl: boolean) {
  const hosts = nodes.map((node) => ({ name: `host-${node}`, address: addressOf(node) }));
  const made = newTopology({ name: 'shop', hosts, image: 'hashicorp/consul:1.20.1' });
  const topology = {
    ...made,
    dailySnapshots: 7,
    ...(acl && { snapshotToken: true as const }),
    secure: { ...NOT_SECURED, acl },
  };
  const tokens = aclObjects(topology).tokens.map(({ secret }) => [secret, `old ${secret}`]);
  const secrets = knowing({ ...VALUES, ...Object.fromEntries(tokens) });
  const bare = bareFacts(topology);
  const applied = appliedFacts(topology, bare, planApply(topology, bare, { secrets }));
  return { topology, secrets, applied };
}

const deployments = new Map<string, ReturnType<typeof newDeployment>>();

function deploy(nodes: readonly string[], acl: boolean) {
  const key = `${nodes.length} ${acl}`;
  const made = deployments.get(key) ?? newDeployment(nodes, acl);
  deployments.set(key, made);
  return made;
}

export const UNREAD = ['sudo', 'root', 'host', 'record', 'folder'] as const;
type Unread = (typeof UNREAD)[number];

const FOR_ROOT = { unread: true, archives: [] } as const;
const REJECTED = { cause: 'denied', reason: 'ACL not found', hint: 'Get the latest secrets.' } as const;
const DAMAGED = { cause: 'failed', reason: 'a.snap.json is damaged' } as const;

/** A datacenter and its snapshots. Each event takes an hour. */
export class Story {
  readonly nodes: readonly string[];
  readonly archives: FolderArchive[][];
  readonly here: StoredSnapshot[] = [];
  ids: string[];
  index = 500;
  /** What the servers say to this computer's token. */
  token: 'accepted' | 'wrong' | 'tokenless' = 'accepted';
  restoredAt: string | undefined;
  /** The hosts have the record of a finished apply. */
  hasRecord = true;
  /** `sudo`: only `status` cannot read the hosts' folders. `root`: nor can the plan. `host`: the last host is silent. */
  unread: Unread | undefined;
  #now = Date.parse('2026-01-10T00:00:00Z');

  constructor(
    readonly acl = false,
    servers = 1,
  ) {
    this.nodes = NAMES.slice(0, servers);
    this.ids = this.nodes.map((node) => `id-${node}`);
    this.archives = this.nodes.map(() => []);
  }

  #tick(): string {
    this.index += 5;
    this.#now += HOUR;
    return new Date(this.#now).toISOString();
  }

  /** Runs a host's timer, which marks the archive before it if the index went back or no server remained. */
  saveOn(at: number): string {
    const file = `${this.#tick().slice(0, 19).replaceAll(':', '-')}Z.snap`;
    const [last, ...earlier] = this.archives[at] ?? [];
    const isLoss = last && (last.index > this.index || last.servers[0] !== this.ids[0]);
    const marked = last && (isLoss || last.beforeLoss) ? [{ ...last, beforeLoss: true }] : [];
    const saved = { file, index: this.index, servers: this.ids, beforeLoss: false };
    this.archives[at] = [saved, ...marked, ...earlier];
    return `host-${this.nodes[at]}:${file}`;
  }

  saveOnAll = (): string => this.nodes.map((_, at) => this.saveOn(at)).at(-1) ?? '';

  saveHere(change: Partial<StoredSnapshot> = {}): string {
    const takenAt = this.#tick();
    const name = `here-${this.here.length}.snap`;
    const nodes = this.ids.map((id) => ({ id, name: id, address: '', server: true }));
    this.here.unshift({
      ...{ cluster: { id: '', name: 'shop' }, lineage: LINEAGE, datacenter: 'dc1', consul: '', stale: false },
      ...{ name, path: name, size: 1, takenAt, index: this.index, nodes, reason: 'manual', ...change },
    });
    return name;
  }

  lose(what: 'directory' | 'raft'): void {
    if (what === 'directory') this.ids = this.ids.map((id) => `new-${id}`);
    this.index = 10;
    if (this.acl) this.token = 'tokenless';
  }

  /** Marks what the plan marks, and this computer's last snapshots of the lost data. */
  startEmpty(): void {
    const { steps } = this.plan(['dc1']);
    const lost = lostDatacenters(this.#deployed().topology, this.#facts(), this.#known());
    const marked = lost.flatMap((datacenter) => lastHereOf(datacenter, this.here));
    const spared = steps.flatMap(({ action }) => (action.kind === 'snapshot-spare' ? action.file : []));
    for (const own of this.archives)
      if (own[0] && spared.includes(own[0].file)) own[0] = { ...own[0], beforeLoss: true };
    for (const [at, snapshot] of this.here.entries())
      if (marked.includes(snapshot)) this.here[at] = { ...snapshot, beforeLoss: true };
    this.token = 'accepted';
  }

  /** @param index of the snapshot */
  restore(index = 1000): void {
    this.saveHere({ reason: 'before-restore' });
    this.index = Math.max(this.index, index);
    this.restoredAt = this.#tick();
  }

  /** What can be read on this computer. An unreadable record is that of the newest snapshot. */
  #stored() {
    if (this.unread === 'folder') return failed('cannot read the folder');
    return this.unread === 'record' ? partial(this.here.slice(1), DAMAGED) : complete(this.here);
  }

  #known() {
    const stored = this.#stored();
    const toRestore = snapshotsToRestore(visibleIn(stored) ?? [], Date.now());
    return { lineages: [], toRestore, unreadSnapshots: gapOf(stored)?.reason };
  }

  #deployed = () => deploy(this.nodes, this.acl);

  #isSilent = (at: number): boolean => this.unread === 'host' && at === this.nodes.length - 1;

  evidence(): Evidence {
    const needsRoot = this.unread === 'sudo' || this.unread === 'root';
    const nodes = planned.datacenters[0]?.nodes.slice(0, this.nodes.length) ?? [];
    const own = withDocument(healthy(), { ...planned, datacenters: [{ name: 'dc1', nodes }] });
    const seen = withReadings(own, { servers: own.datacenters[0]?.servers.slice(0, nodes.length) ?? [] });
    const isRejected = this.token !== 'accepted';
    const answered = onAllServers(seen, (view) => ({
      ...view,
      self: isRejected
        ? failed('ACL not found', 'denied')
        : complete({ id: this.ids[this.nodes.indexOf(view.node)], stats: { lastIndex: this.index } }),
    }));
    const rejected = { token: MANAGEMENT_TOKEN, datacenter: 'dc1' };
    return withSurvey(answered, {
      snapshots: mapReading(this.#stored(), () => []),
      toRestore: this.#known().toRestore,
      rejectedTokens: complete(
        isRejected ? [this.token === 'tokenless' ? { ...rejected, tokenless: true } : rejected] : [],
      ),
      hosts: this.nodes.map((node, at) =>
        hostSurvey(node, {
          savesDaily: true,
          data: complete({ isEmpty: false, nodeId: this.ids[at] }),
          health: this.#isSilent(at)
            ? failed('timed out')
            : complete({
                vitals: { clockOffsetMs: 0, latencyMs: 1, diskFreeBytes: 1e11 },
                ...{ disks: complete([]), gone: [], open: [], lineage: LINEAGE },
                ...(this.hasRecord && { datacenter: 'dc1' }),
                folder: needsRoot ? FOR_ROOT : { archives: this.archives[at] ?? [] },
                ...(this.restoredAt !== undefined && { restoredAt: this.restoredAt }),
              }),
        }),
      ),
    });
  }

  status(evidence = this.evidence()) {
    const { problems } = liveStateOf(evidence);
    const found = problems.find(({ code }) => code === 'data-lost' || code === 'not-restored');
    return {
      code: found?.code,
      name: advisedRestore(problems)?.name,
      message: english(found?.message ?? ''),
      actions: problems.flatMap(({ hint }) => actionsOf(hint ?? '')),
    };
  }

  #facts(): Facts {
    const { topology, applied } = this.#deployed();
    const lineage = {
      id: LINEAGE,
      follows: [],
      name: 'shop',
      updated: '',
      servers: serverAddresses(topology),
    };
    const run = { kind: 'apply', end: { at: this.restoredAt, result: 'done' } };
    const runs = [this.restoredAt === undefined ? run : { ...run, operation: 'restore' }];
    const facts = (Object.values(applied) as ReachableFacts[]).map((found, at) => {
      if (this.#isSilent(at))
        return [
          found.host,
          { host: found.host, reachable: false, error: { code: 'unreachable', message: 'timed out' } },
        ];
      const [leader, nodeId] = [leaderAt('node1'), this.ids[at]];
      const acl = { node: '', container: '', found: 'rejected', tokenless: this.token === 'tokenless' };
      const answers =
        this.token === 'accepted'
          ? { agent: { ...found.agent, leader, nodeId, lastIndex: this.index } }
          : { agent: undefined, raftStatus: { leader, voters: [] }, acl, unread: { agent: REJECTED } };
      const containers = found.containers.map((one) => ({ ...one, nodeId, hasRaftData: true }));
      const snapshots =
        this.unread === 'root' ? FOR_ROOT : { owner: topology.id, archives: this.archives[at] };
      const workdir = { ...found.workdir, lineage, runs: this.hasRecord ? runs : [] };
      return [found.host, { ...found, ...answers, containers, snapshots, workdir }];
    });
    return Object.fromEntries(facts) as Facts;
  }

  plan(startEmpty: readonly string[] = []) {
    const { topology, secrets } = this.#deployed();
    return planApply(topology, this.#facts(), { secrets, known: this.#known(), startEmpty });
  }

  /** Expects the same advice from `status` and the plan. */
  expectAdvice(name: string | undefined): void {
    const status = this.status();
    expect(status.name).toBe(name);
    const { issues } = this.plan();
    const found = issues.find(({ code }) => code === 'data-lost' || code === 'not-restored');
    expect([found?.code, english(found?.message ?? '')]).toEqual([status.code, status.message]);
    if (status.code === undefined) return;
    expect([...status.actions, ...issues.flatMap(({ hint }) => actionsOf(hint ?? ''))]).not.toContain(
      'acl-reset',
    );
  }
}
