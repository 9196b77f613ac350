/** The repairs of findings, and their guards. The commands run on real agents in doctor-fix.test.ts and `npm run incidents`. */
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { prepareRepair } from '../../../src/main/operations/doctor-fix/index.js';
import type { FindingCode } from '../../../src/shared/doctor/codes.js';
import { repairOf, scriptOf } from '../../../src/shared/doctor/repairs/index.js';
import { outcomeOf } from '../../../src/shared/doctor/repairs/outcome.js';
import type { Repair } from '../../../src/shared/doctor/repairs/types.js';
import type { DoctorResult } from '../../../src/shared/doctor/result.js';
import type { Finding, InspectedEvidence } from '../../../src/shared/doctor/types.js';
import { PENDING } from '../../../src/shared/live/evidence.js';
import type { AgentRuntime, AgentSettings, InspectedAgent } from '../../../src/shared/live/inspection.js';
import { complete } from '../../../src/shared/reading.js';
import { english, msg } from '../../../src/shared/text/index.js';
import {
  addressOf,
  healthy,
  leaderAt,
  member,
  NAMES,
  onAllServers,
  withLeader,
  withMemberList,
} from '../live/fixture.js';

const ALL = [...NAMES, 'node4'];
/** Needs quoting in every way. */
const DATA = "/srv/consul's $data";
const CONFIG = '/etc/consul d';

const UNIT: AgentRuntime = {
  form: 'systemd',
  unit: 'consul.service',
  managed: false,
  state: 'running',
  pid: 4711,
  user: 'consul',
  dataDir: DATA,
  configDir: { name: CONFIG, path: CONFIG },
  files: [{ name: `${CONFIG}/consul.hcl`, path: `${CONFIG}/consul.hcl`, keys: ['encrypt'] }],
  flags: ['config-dir'],
  apiConnections: { count: 200, limit: 200 },
};
const CONTAINER: Partial<AgentRuntime> = {
  form: 'container',
  unit: undefined,
  container: 'consul',
  user: undefined,
  configDir: { name: '/consul/config' },
  files: [],
  flags: [],
};

const settingsOf = (node: string): AgentSettings => ({
  ...{ nodeName: node, datacenter: 'dc1', primaryDatacenter: '', domain: 'consul' },
  ...{ server: node !== 'node4', bootstrap: false, expect: node === 'node4' ? 0 : 3 },
  ...{ advertise: addressOf(node), advertiseWan: addressOf(node), join: [addressOf('node1')], joinWan: [] },
  ports: { rpc: 8300, lan: 8301, wan: 8302 },
  ...{ apiOutward: false, encrypted: true, requiresEncryption: true, remoteScriptChecks: false },
  tls: {
    ...{ caFile: '', certFile: '', autoEncrypt: false },
    ...{ verifyIncoming: false, verifyOutgoing: false, verifyServerHostname: false },
  },
  acl: { enabled: false, deny: false },
});

interface Given {
  readonly runtime?: Partial<AgentRuntime>;
  readonly settings?: Partial<AgentSettings>;
  readonly leaderless?: boolean;
  /** Servers that have failed, and whose hosts were not read. */
  readonly dead?: readonly string[];
  /** Servers that run, but whose hosts were not named. */
  readonly unseen?: readonly string[];
  readonly peers?: (node: string) => readonly string[];
  readonly firewall?: 'firewalld' | 'ufw';
  readonly managed?: boolean;
}

function evidenceOf(given: Given = {}): InspectedEvidence {
  const { dead = [], unseen = [], peers = () => NAMES, managed = false, firewall } = given;
  const leader = given.leaderless ? '' : leaderAt('node1');
  const members = ALL.map((name) => member(name, dead.includes(name) ? 'failed' : 'alive'));
  const seen = onAllServers(healthy(), (view) =>
    withMemberList(withLeader(view, leader, 1000), members, 1000),
  );
  const read = ALL.filter((node) => ![...dead, ...unseen].includes(node));
  const agents = read.map(
    (node): InspectedAgent => ({
      ...{ node, datacenter: 'dc1', host: `host-${node}` },
      runtime: complete({ ...UNIT, managed, ...given.runtime }),
      settings: complete({ ...settingsOf(node), ...given.settings }),
      leader: complete(leader),
      peers: complete(peers(node).map(leaderAt)),
      members: complete(members),
      data: complete({ nodeId: `id-${node}`, gossipKeys: [node === 'node4' ? 2 : 1], readOnly: false }),
      ...{ checks: PENDING, moved: PENDING, log: PENDING, certificates: PENDING },
    }),
  );
  const hosts = read.map((node) => ({
    name: `host-${node}`,
    facts: complete({
      addresses: [addressOf(node), '172.17.0.1'],
      clockOffsetMs: 0,
      listeners: [],
      firewall,
      docker: 'stopped' as const,
    }),
  }));
  return {
    ...seen,
    offers: { hosts: true, agent: managed, agents: managed, secrets: managed },
    inspection: {
      at: 2000,
      target: managed ? 'document' : 'hosts',
      hosts,
      agents,
      ports: PENDING,
      datacenters: [],
    },
  };
}

const findingOf = (code: FindingCode, node: string | undefined, ...targets: string[]): Finding => ({
  ...{ code, severity: 'fault', datacenter: 'dc1', targets, evidence: [], symptoms: [] },
  ...(node !== undefined && { node, host: `host-${node}` }),
  ...{ message: msg`cancelled`, next: msg`cancelled` },
});

const repair = (given: Given, ...finding: Parameters<typeof findingOf>): Repair | undefined =>
  repairOf(findingOf(...finding), evidenceOf(given));
const scripts = (found: Repair | undefined): string[] =>
  [...(found?.steps ?? []), ...(found?.choices ?? []).flatMap(({ steps }) => steps)].map(scriptOf);
const text = (found: Repair | undefined): string => scripts(found).join('\n');
const notes = (found: Repair | undefined): string => (found?.notes ?? []).map(english).join(' ');

const OUTAGE: Given = { leaderless: true, dead: ['node3'] };
const SPLIT: Given = { peers: (node) => (node === 'node3' ? [node] : ['node1', 'node2']) };

const CASES: readonly (readonly [Given, ...Parameters<typeof findingOf>])[] = [
  [{ runtime: { state: 'stopped' } }, 'agent-stopped', 'node4'],
  [{ runtime: { state: 'paused' } }, 'agent-paused', 'node4'],
  [{}, 'docker-unavailable', 'node4'],
  [{}, 'bind-address', 'node4'],
  [{}, 'data-corrupt', 'node3', 'raft/raft.db'],
  [{}, 'data-corrupt', 'node4', 'services/0a1b'],
  [{}, 'offline-too-long', 'node3'],
  [{}, 'file-limit', 'node4'],
  [{}, 'connection-limit', 'node4'],
  [{}, 'gossip-key-mismatch', 'node4', 'node1'],
  [{}, 'datacenter-mismatch', 'node4', 'dc2'],
  [{}, 'node-id-duplicate', 'node4'],
  [{}, 'node-name-duplicate', 'node4'],
  [{}, 'advertise-unreachable', 'node4', '10.0.0.44'],
  [{}, 'not-joining', 'node4', '10.0.0.1'],
  [{}, 'rpc-blocked', 'node1', '8300/tcp'],
  [{ firewall: 'firewalld' }, 'gossip-blocked', 'node1', '8301/tcp', '8301/udp'],
  [{ firewall: 'ufw' }, 'udp-blocked', 'node1', '8301/udp'],
  [{ leaderless: true, peers: () => [], settings: { expect: 5 } }, 'bootstrap-unmet', undefined],
  [OUTAGE, 'stale-peer', undefined, leaderAt('node3')],
  [SPLIT, 'split-servers', undefined],
  [{}, 'agent-token-denied', 'node4'],
  [{}, 'dns-denied', undefined],
];

describe('printed commands', () => {
  it('pass shellcheck for units and containers, and delete no data', () => {
    const all = CASES.flatMap(([given, ...finding]) =>
      [{}, CONTAINER].flatMap((form) => {
        const found = scripts(repair({ ...given, runtime: { ...form, ...given.runtime } }, ...finding));
        expect(found, finding[0]).not.toEqual([]);
        return found;
      }),
    );
    all.push(...scripts(repair({}, 'permission-denied', 'node4', `${DATA}/node-id`)));
    expect(all.filter((script) => /\brm .*\/srv\//.test(script))).toEqual([]);
    // SC2016: the dollar sign in the test's path is meant literally.
    const options = ['--shell=sh', '--severity=style', '--exclude=SC2016', '-'];
    const { status, stdout } = spawnSync('shellcheck', options, { input: all.join('\n'), encoding: 'utf8' });
    expect(status, stdout).toBe(0);
  });

  it('are dropped if a terminal would hide a part of them', () => {
    for (const dataDir of ['/srv/a\nb', '/srv/a\0b', '/srv/\u202ea'])
      expect(repair({ runtime: { dataDir } }, 'node-id-duplicate', 'node4')).toBeUndefined();
  });

  it('touch no path from a log that is not the agent’s', () => {
    for (const path of ['/etc/shadow', `${DATA}/../x`])
      expect(repair({}, 'permission-denied', 'node4', path)).toBeUndefined();
    expect(repair({ runtime: { dataDir: '/tmp' } }, 'permission-denied', 'node4', '/tmp/x')).toBeUndefined();
    for (const file of ['../x', 'serf/..', '/etc/passwd'])
      expect(repair({}, 'data-corrupt', 'node4', file)).toBeUndefined();
  });

  it('do not stop a container that would be removed', () => {
    expect(
      repair({ runtime: { ...CONTAINER, temporary: true } }, 'node-id-duplicate', 'node4'),
    ).toBeUndefined();
  });

  it('do not stop a server that quorum needs, nor two that vote', () => {
    const weak = { dead: ['node3'] };
    for (const code of ['node-id-duplicate', 'file-limit', 'not-joining'] as const) {
      expect(text(repair({}, code, 'node2', '10.0.0.1'))).toContain('systemctl stop');
      expect(text(repair(weak, code, 'node2', '10.0.0.1'))).not.toContain('systemctl stop');
    }
    const both = { ...findingOf('not-joining', undefined, '10.0.0.1'), nodes: ['node2', 'node3'] };
    expect(text(repairOf(both, evidenceOf())).match(/systemctl stop/g)).toHaveLength(1);
  });

  it('move Raft data only if the server gets it back from a leader', () => {
    for (const given of [{ leaderless: true }, { settings: { bootstrap: true } }])
      expect(repair(given, 'data-corrupt', 'node3', 'raft/raft.db')).toBeUndefined();
  });
});

describe('a setting', () => {
  const advertise = (runtime: Partial<AgentRuntime>) =>
    repair({ runtime }, 'advertise-unreachable', 'node4', '10.0.0.44');

  it('goes into a file that is read last', () => {
    expect(text(advertise({}))).toContain(`> '${CONFIG}/zz-repair-advertise_addr.json'`);
    const files = [{ name: `${CONFIG}/zzz.hcl`, keys: [] }];
    expect(text(advertise({ files }))).toContain('/zzzzzz-repair-');
    expect(advertise({ configDir: undefined })?.steps).toEqual([]);
  });

  it('gets no command if a flag sets it, unless it is a list', () => {
    const found = advertise({ ...CONTAINER, flags: ['advertise'] });
    expect([found?.steps, notes(found)]).toEqual([
      [],
      expect.stringContaining('Recreate the container consul'),
    ]);
    expect(
      text(repair({ runtime: { flags: ['retry-join'] } }, 'not-joining', 'node4', '10.0.0.1')),
    ).toContain('retry_join');
  });
});

describe('peers.json', () => {
  it('is written after every server has stopped, and before any starts', () => {
    const found = repair(OUTAGE, 'stale-peer', undefined, leaderAt('node3'));
    expect(found?.steps.map(({ purpose }) => english(purpose).split(' ')[0]).join(' ')).toBe(
      'Stop Stop Copy Copy Start Start',
    );
    expect(text(found)).toContain(
      '[{"id":"id-node1","address":"10.0.0.1:8300","non_voter":false},{"id":"id-node2",',
    );
    expect(found?.gone).toEqual(['10.0.0.3']);
  });

  it('is not written if a remaining server was not read, or there is a leader', () => {
    expect(
      repair({ ...OUTAGE, unseen: ['node2'] }, 'stale-peer', undefined, leaderAt('node3'))?.steps,
    ).toEqual([]);
    expect(repair({ dead: ['node3'] }, 'stale-peer', undefined, leaderAt('node3'))).toMatchObject({
      operation: { kind: 'remove-peer' },
      steps: [],
    });
  });

  it('goes only to the servers that still have data', () => {
    const given = { leaderless: true, peers: (node: string) => (node === 'node1' ? NAMES : []) };
    const found = repair(given, 'server-data-lost', undefined, leaderAt('node2'), leaderAt('node3'));
    expect(found?.steps.map(({ purpose }) => english(purpose).split(' ')[0]).join(' ')).toBe(
      'Stop Stop Stop Copy Start Start Start',
    );
  });
});

describe('operations', () => {
  it('recover only once every missing server is named', () => {
    const request = {
      finding: findingOf('servers-down', undefined, leaderAt('node3')),
      examination: { evidence: evidenceOf({ ...OUTAGE, managed: true }) },
    } as Parameters<typeof prepareRepair>[0];
    expect(() => prepareRepair({ ...request, gone: ['node2'] })).toThrow('permanently gone: node3');
    expect(prepareRepair({ ...request, gone: ['node2', 'node3'] }).change).toMatchObject({
      kind: 'recover',
      options: { gone: ['node3'] },
    });
  });

  it('neither apply nor remove anything while the cluster is split', () => {
    expect(repair({ managed: true }, 'node-differs', 'node4')?.operation).toEqual({ kind: 'apply' });
    expect(repair({ ...SPLIT, managed: true }, 'node-differs', 'node4')).toBeUndefined();
    expect(repair(SPLIT, 'member-failed', undefined, 'node9')).toBeUndefined();
  });
});

describe('the outcome', () => {
  const stopped = findingOf('agent-stopped', 'node4');
  const after = (health: DoctorResult['health'], ...findings: Finding[]) =>
    outcomeOf(stopped, [stopped], {
      cluster: 'shop',
      asOf: '',
      health,
      findings,
      notes: [],
      muted: 0,
      unchecked: [],
    });

  it('is a repair only if the finding is seen to be gone', () => {
    expect(after('healthy')).toBe('repaired');
    expect(after('faulty', findingOf('agent-stopped', 'node3'))).toBe('repaired');
    expect(after('faulty', stopped)).toBe('remains');
    expect(after('faulty', findingOf('agent-crashed', 'node4'))).toBe('remains');
    expect(after('unknown')).toBe('remains');
  });

  it('is a repair if only hosts that were already unreachable leave the health unknown', () => {
    const [down, lost] = [findingOf('servers-down', undefined), findingOf('host-unreachable', 'node3')];
    const result = {
      cluster: 'shop',
      asOf: '',
      health: 'unknown',
      notes: [],
      muted: 0,
      unchecked: [],
    } as const;
    expect(outcomeOf(down, [down, lost], { ...result, findings: [lost] })).toBe('repaired');
    expect(outcomeOf(down, [down], { ...result, findings: [lost] })).toBe('remains');
  });
});
