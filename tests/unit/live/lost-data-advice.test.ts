/** The snapshot that `status`, the window and the plan advise at each moment after a loss of data. */

import { describe, expect, it } from 'vitest';
import { snapshotsToRestore } from '../../../src/main/store/snapshots/to-restore.js';
import { aclObjects, MANAGEMENT_TOKEN } from '../../../src/shared/desired/index.js';
import type { Evidence } from '../../../src/shared/live/evidence.js';
import { advisedRestore } from '../../../src/shared/live/restore-advice.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { blockingIssues, planApply } from '../../../src/shared/plan/index.js';
import { serverAddresses } from '../../../src/shared/plan/lineage/find.js';
import type { FolderArchive } from '../../../src/shared/probes/snapshot-folder.js';
import { complete } from '../../../src/shared/reading.js';
import type { StoredSnapshot } from '../../../src/shared/snapshots/index.js';
import { actionsOf, english } from '../../../src/shared/text/index.js';
import { NOT_SECURED, newTopology } from '../../../src/shared/topology/index.js';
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
  const topology = { ...made, dailySnapshots: 7, secure: { ...NOT_SECURED, acl } };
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

/** A datacenter and its snapshots. Each event takes an hour. */
class Story {
  readonly nodes: readonly string[];
  readonly archives: FolderArchive[][];
  readonly here: StoredSnapshot[] = [];
  ids: string[];
  index = 500;
  /** What the servers say to this computer's token. */
  token: 'accepted' | 'wrong' | 'tokenless' = 'accepted';
  restoredAt: string | undefined;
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

  /** Marks what the plan marks, and the advised snapshot if that is on this computer. */
  startEmpty(): void {
    const advised = this.status().name;
    const { steps } = this.plan(['dc1']);
    const spared = steps.flatMap(({ action }) => (action.kind === 'snapshot-spare' ? action.file : []));
    for (const own of this.archives)
      if (own[0] && spared.includes(own[0].file)) own[0] = { ...own[0], beforeLoss: true };
    for (const [at, one] of this.here.entries())
      if (one.name === advised) this.here[at] = { ...one, beforeLoss: true };
    this.token = 'accepted';
  }

  restore(): void {
    this.saveHere({ reason: 'before-restore' });
    this.index = 1000;
    this.restoredAt = this.#tick();
  }

  evidence(): Evidence {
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
      toRestore: snapshotsToRestore(this.here, Date.now()),
      rejectedTokens: complete(
        isRejected ? [this.token === 'tokenless' ? { ...rejected, tokenless: true } : rejected] : [],
      ),
      hosts: this.nodes.map((node, at) =>
        hostSurvey(node, {
          savesDaily: true,
          data: complete({ isEmpty: false, nodeId: this.ids[at] }),
          health: complete({
            vitals: { clockOffsetMs: 0, latencyMs: 1, diskFreeBytes: 1e11 },
            ...{ disks: complete([]), gone: [], open: [], datacenter: 'dc1', lineage: LINEAGE },
            folder: { archives: this.archives[at] ?? [] },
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

  plan(startEmpty: readonly string[] = []) {
    const { topology, secrets, applied } = deploy(this.nodes, this.acl);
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
      const [leader, nodeId] = [leaderAt('node1'), this.ids[at]];
      const acl = { node: '', container: '', found: 'rejected', tokenless: this.token === 'tokenless' };
      const answers =
        this.token === 'accepted'
          ? { agent: { ...found.agent, leader, nodeId, lastIndex: this.index } }
          : { agent: undefined, raftStatus: { leader, voters: [] }, acl };
      const containers = found.containers.map((one) => ({ ...one, nodeId, hasRaftData: true }));
      const snapshots = { owner: topology.id, archives: this.archives[at] };
      const workdir = { ...found.workdir, lineage, runs };
      return [found.host, { ...found, ...answers, containers, snapshots, workdir }];
    });
    const known = { lineages: [], toRestore: snapshotsToRestore(this.here, Date.now()) };
    return planApply(topology, Object.fromEntries(facts) as Facts, { secrets, known, startEmpty });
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

const ROWS = [true, false].flatMap((acl) =>
  [1, 3].flatMap((servers) =>
    (['directory', 'raft'] as const).flatMap((deleted) =>
      ['a host', 'this computer', 'only this computer'].flatMap((newest) =>
        ['nothing', 'a timer', 'this computer'].map((saves) => ({ acl, servers, deleted, newest, saves })),
      ),
    ),
  ),
);

it.each(ROWS)(
  'ACLs $acl, $servers servers, $deleted deleted, newest on $newest, then $saves saves',
  ({ acl, servers, deleted, newest, saves }) => {
    const story = new Story(acl, servers);
    story.saveHere();
    const onHost = newest === 'only this computer' ? '' : story.saveOnAll();
    const last = newest === 'a host' ? onHost : story.saveHere();
    const save = (): unknown =>
      saves === 'a timer' ? story.saveOn(0) : saves !== 'nothing' && story.saveHere();
    story.expectAdvice(undefined);
    story.lose(deleted);
    expect(story.status().code).toBe('data-lost');
    story.expectAdvice(last);
    // Without its tokens, a cluster can save nothing.
    if (!acl) save();
    story.expectAdvice(last);
    expect(blockingIssues(story.plan(['dc1']))).toEqual([]);
    story.startEmpty();
    expect(story.status().code).toBe('not-restored');
    story.expectAdvice(last);
    save();
    story.expectAdvice(last);
    story.restore();
    expect(story.status().code).toBeUndefined();
    story.expectAdvice(undefined);
  },
);

describe('no loss', () => {
  it.each([1, 3])('is a wrong token on %i servers', (servers) => {
    const story = new Story(true, servers);
    story.saveOnAll();
    story.token = 'wrong';
    story.expectAdvice(undefined);
    expect(story.status().actions).toContain('acl-reset');
  });

  it('is one emptied server of three, even if it has elected itself', () => {
    const story = new Story(true, 3);
    story.saveOnAll();
    const withFirst = (change: object): Evidence =>
      onAllServers(story.evidence(), (view) => (view.node === 'node2' ? { ...view, ...change } : view));
    expect(story.status(withFirst({ self: complete({ stats: { lastIndex: 3 } }) })).code).toBeUndefined();
    story.token = 'tokenless';
    expect(story.status(withFirst({ leader: complete(leaderAt('node2')) })).code).toBeUndefined();
  });

  it.each<[string, Partial<StoredSnapshot>]>([
    ['of an earlier deployment', { lineage: 'earlier', beforeLoss: true }],
    ['stale', { stale: true }],
    ['from before a recovery', { reason: 'before-recovery' }],
    ['from before the datacenter was removed', { reason: 'before-change' }],
  ])('is a snapshot with a higher index that is %s', (_case, change) => {
    const story = new Story();
    story.saveHere(change);
    story.lose('directory');
    expect(story.status().code).toBeUndefined();
  });

  it('is a snapshot that was saved after the servers were read', () => {
    const story = new Story();
    story.saveHere({ takenAt: new Date().toISOString(), index: 900 });
    expect(story.status().code).toBeUndefined();
  });
});

describe('the choice', () => {
  it('takes the higher index if two hosts saved at the same time', () => {
    const story = new Story(false, 3);
    const last = story.saveOnAll();
    const file = '2026-01-10T03-00-01Z.snap';
    story.archives[0] = [{ file, index: story.index - 1, servers: story.ids, beforeLoss: false }];
    story.lose('raft');
    story.expectAdvice(last);
  });

  it('finds the last snapshot of the lost data behind many of the empty cluster', () => {
    const story = new Story();
    story.index = 5000;
    const last = story.saveHere();
    story.lose('raft');
    for (let count = 0; count < 200; count += 1) story.saveHere();
    story.expectAdvice(last);
  });

  it('tells by the servers whose data a snapshot has, after the new cluster has passed its index', () => {
    const story = new Story();
    story.saveOnAll();
    const last = story.saveHere();
    story.lose('directory');
    story.archives[0] = story.archives[0]?.map((one) => ({ ...one, beforeLoss: true })) ?? [];
    story.index = 900;
    story.saveHere();
    story.expectAdvice(last);
  });

  it('lists the candidates if neither the index nor the servers tell', () => {
    const story = new Story();
    const onHost = story.saveOnAll();
    story.lose('raft');
    story.startEmpty();
    story.index = 900;
    story.saveHere({ keyCount: 2 });
    story.expectAdvice(undefined);
    expect(story.status().message).toContain(
      `here-0.snap (2026-01-10 02:00 UTC, 2 keys, Raft index 905), ${onHost} (2026-01-10 01:00 UTC, Raft index 505)`,
    );
  });

  it('lists both after a second loss, unless the first was restored', () => {
    const story = new Story(true);
    const first = story.saveOnAll();
    story.lose('raft');
    story.startEmpty();
    const second = story.saveOnAll();
    story.lose('raft');
    expect(story.status().message).toMatch(new RegExp(`Any of these.*${second}.*${first}`));
    story.startEmpty();
    story.restore();
    const third = story.saveOnAll();
    story.lose('raft');
    story.expectAdvice(third);
  });

  it('lists a stale snapshot beside the last consistent one, if it has later writes', () => {
    const story = new Story();
    const onHost = story.saveOnAll();
    story.saveHere({ stale: true });
    story.lose('raft');
    expect(story.status().message).toMatch(new RegExp(`here-0.snap \\(.*stale\\), ${onHost}`));
  });
});
