/** Consul 0.5.2 has no autopilot and no Raft API. */
import { type PassThrough, Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { type ConsulApi, consulApi, Unreadable } from '../../../../src/main/consul/client.js';
import type { StepContext } from '../../../../src/main/engine/apply/context.js';
import { prepareToStop, waitForAgentHealthy } from '../../../../src/main/engine/apply/gate.js';
import { waitForQuorum } from '../../../../src/main/engine/apply/steps/quorum.js';
import { agentFacts } from '../../../../src/main/engine/preflight/agent.js';
import type { ClusterStatus, UseCaseContext } from '../../../../src/main/engine/types.js';
import { status } from '../../../../src/main/features/status/read.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../../../../src/main/host/types.js';
import { readVoters } from '../../../../src/main/probes/raft.js';
import { changeCount, planApply } from '../../../../src/shared/plan/index.js';
import { english, type Text } from '../../../../src/shared/text/index.js';
import type { Host, Topology } from '../../../../src/shared/topology/types.js';
import { newTopology } from '../../../support/plain-topology.js';
import { type EarlyAgent, type EarlyMember, earlyAnswer, earlyInfo } from '../../consul-client/early.js';
import { appliedFacts, bareFacts } from '../../plan/fixture.js';

/** A classic-style cluster. */
const topology: Topology = {
  ...newTopology({
    name: 'shop',
    hosts: [1, 2, 3].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` })),
    image: 'progrium/consul',
    bootstrap: 'classic',
    data: 'anonymous',
  }),
  id: '11111111-2222-4333-8444-555555555555',
};
const MEMBERS: readonly EarlyMember[] = [1, 2, 3].map((n) => ({
  name: `node${n}`,
  address: `192.0.2.${n}`,
  server: true,
}));

interface Cluster {
  readonly members?: readonly EarlyMember[];
  readonly leader?: string;
  /** Last entry of each server's log, by its host; null where `consul info` cannot be run. */
  readonly logs?: Readonly<Record<string, number>> | null;
  /** Hosts whose agent does not answer. */
  readonly down?: readonly string[];
  /** What a host's agent answers instead when it is asked for all checks. */
  readonly checks?: (host: string) => HttpResponse | undefined;
}

/** A Docker stand-in that has running agents, and can exec `consul info`. */
const dockerOf = (agent: EarlyAgent, applied: number | undefined) => ({
  listContainers: async () =>
    topology.datacenters
      .flatMap(({ nodes }) => nodes)
      .map(({ container }) => ({ Names: [`/${container}`], State: 'running' })),
  getContainer: () => ({
    exec: async ({ Cmd }: { readonly Cmd: readonly string[] }) => {
      if (applied === undefined || Cmd.join(' ') !== 'consul info') throw new Error('no such program');
      return { start: async () => Readable.from([Buffer.from(earlyInfo(agent, applied))]) };
    },
  }),
  modem: { demuxStream: (stream: Readable, out: PassThrough) => stream.pipe(out) },
});

function connectionTo(
  host: Pick<Host, 'name'>,
  { members = MEMBERS, leader = '192.0.2.1', logs = {}, down = [], checks }: Cluster,
): HostConnection {
  const self = members[Number(host.name.slice(-1)) - 1] ?? MEMBERS[0];
  const agent: EarlyAgent = { self: self as EarlyMember, members, leader };
  return {
    host,
    http: (request: HttpRequest) =>
      down.includes(host.name)
        ? Promise.reject(new Error('no channel'))
        : Promise.resolve(
            (request.path.startsWith('/v1/health/state/') ? checks?.(host.name) : undefined) ??
              earlyAnswer(agent, request),
          ),
    script: async () => ({ stdout: '' }),
    docker: async () => dockerOf(agent, logs === null ? undefined : (logs[host.name] ?? 45_832)),
  } as unknown as HostConnection;
}

const api = (cluster: Cluster = {}): ConsulApi => consulApi(connectionTo({ name: 'docker01' }, cluster));
const statusOf = (cluster: Cluster) =>
  status(topology, {
    connector: {
      connect: (host: Host) =>
        Promise.resolve({ connection: connectionTo(host, cluster), release: () => undefined }),
    },
  } as unknown as UseCaseContext);

const wordsOf = ({ problems }: ClusterStatus): string[] => problems.map(({ message }) => english(message));

/** A step of an apply on the cluster; it is cancelled as soon as it waits. */
function stepIn(cluster: Cluster, node = 'node1') {
  const output: string[] = [];
  const abort = new AbortController();
  const hostOf = (name: string): string => `docker0${name.slice(-1)}`;
  const context = {
    signal: abort.signal,
    connection: connectionTo({ name: hostOf(node) }, cluster),
    connectionOf: (host: string) => Promise.resolve(connectionTo({ name: host }, cluster)),
    progress: (_part: undefined, message: Text) => {
      output.push(english(message));
      abort.abort();
    },
    apply: { away: new Map(), quorum: new Map() },
    nodes: new Map(
      MEMBERS.map(({ name, address }, index) => [
        name,
        {
          name,
          host: hostOf(name),
          address,
          container: `consul0${index + 1}`,
          role: 'server',
          datacenter: 'dc1',
        },
      ]),
    ),
  } as unknown as StepContext;
  return { context, output };
}

describe('responses of Consul 0.5.2', () => {
  it('describe the agent, with nothing assumed for absent fields', async () => {
    expect(await api().self()).toMatchObject({
      nodeName: 'node1',
      datacenter: 'dc1',
      server: true,
      version: '0.5.2',
      address: '192.0.2.1',
      raft: null,
      gossip: null,
      tls: null,
      acl: null,
    });
    expect(await api().dnsSettings()).toEqual({
      domain: 'consul',
      address: '127.0.0.1',
      port: 8600,
      onlyPassing: false,
      recordLimit: 0,
      udpLimit: 3,
      allowStale: false,
    });
  });

  it('give the leader, peers, members and catalog', async () => {
    expect(await api().leader()).toBe('192.0.2.1:8300');
    expect(await api().peers()).toEqual(['192.0.2.1:8300', '192.0.2.2:8300', '192.0.2.3:8300']);
    expect((await api().members()).map(({ name, version, server }) => [name, version, server])).toEqual([
      ['node1', '0.5.2', true],
      ['node2', '0.5.2', true],
      ['node3', '0.5.2', true],
    ]);
    expect((await api().catalogServices()).value).toEqual({ consul: [] });
    expect(await api().serviceInstances('consul')).toHaveLength(3);
    expect((await api().serviceHealth('consul'))[0]).toMatchObject({ node: 'node1', port: 8300 });
    expect((await api().checks()).value).toHaveLength(3);
    expect(await api().catalogNode('node2')).toMatchObject({ node: 'node2' });
    expect(await api().registeredServices('node2')).toEqual([]);
  });

  it('lack later features, which is not an error', async () => {
    expect(await api().raftConfiguration()).toBeNull();
    expect(await api().autopilotHealth()).toBeNull();
    expect(await api().metrics()).toBeNull();
    expect(await api().coordinates()).toBeNull();
    expect(await api().wanCoordinates()).toBeNull();
    expect(await api().executeQuery('nearest')).toBeNull();
    await expect(api().keyring()).rejects.toMatchObject({ code: 'consul-api' });
  });

  it('give the Raft peers as voters', async () => {
    expect(await readVoters(api())).toEqual(['192.0.2.1', '192.0.2.2', '192.0.2.3']);
  });
});

describe('a Consul 0.5.2 cluster', () => {
  it('is healthy, with no warnings about data that it cannot report', async () => {
    const found = await statusOf({});
    expect(found.problems).toEqual([]);
    expect(found.healthy).toBe(true);
    expect(found.datacenters[0]).toMatchObject({ leader: 'node1' });
    expect(found.datacenters[0]?.nodes).toMatchObject(
      MEMBERS.map(({ name }) => ({
        name,
        status: 'alive',
        voter: null,
        version: '0.5.2',
        leader: name === 'node1',
      })),
    );
  });

  it('reports a lost server or leader', async () => {
    const members = MEMBERS.map((one) =>
      one.name === 'node3' ? { ...one, status: 'failed' as const } : one,
    );
    expect(wordsOf(await statusOf({ members }))).toEqual(['node3 has failed']);
    expect(wordsOf(await statusOf({ leader: '' }))).toEqual(['dc1 has no leader: Consul rejects writes']);
  });

  it('has the checks of its leader, which a follower may not have yet', async () => {
    const disk = { Node: 'node1', CheckID: 'disk', Name: 'disk', Status: 'critical', Output: 'full' };
    const body = JSON.stringify([{ ...disk, ServiceID: '', ServiceName: '' }]);
    const checks = (host: string) => (host === 'docker03' ? { status: 200, headers: {}, body } : undefined);
    expect(wordsOf(await statusOf({ leader: '192.0.2.3', checks }))).toEqual([
      'the check “disk” on node1 is critical: full',
    ]);
  });

  it('is not called healthy while no server reports its checks', async () => {
    const found = await statusOf({ checks: () => ({ status: 500, headers: {}, body: 'rpc error' }) });
    expect(found.healthy).toBe(false);
    expect(wordsOf(found)).toEqual([
      'the health checks of dc1 cannot be read, so their state is unknown: Consul returned 500 for /v1/health/state/any?stale: rpc error',
    ]);
  });

  it('has quorum where all servers name one leader and are its peers', async () => {
    const { context } = stepIn({});
    const names = MEMBERS.map(({ name }) => name);
    const action = { kind: 'quorum', datacenter: 'dc1', servers: names, members: names } as const;
    expect(await waitForQuorum(action, context)).toBe('done');
    expect(context.apply.quorum.get('dc1')).toMatchObject({ leader: 'node1' });
  });

  it('uses the log position from `consul info` to decide when a server may stop and has recovered', async () => {
    for (const node of ['node1', 'node2', 'node3']) {
      const { context, output } = stepIn({}, node);
      const spared = await prepareToStop(context, node);
      expect(spared).toEqual({ index: 45_832 });
      await waitForAgentHealthy(context, node, { ...spared, version: '0.5.2' }, async () => undefined);
      expect(output).toEqual([]);
    }
  });

  it('lets no server stop while another is down or lagging', async () => {
    const why = async (cluster: Cluster) => {
      const { context, output } = stepIn(cluster, 'node2');
      await expect(prepareToStop(context, 'node2')).rejects.toMatchObject({ code: 'cancelled' });
      return output[0];
    };
    const one = 'waiting: 1 of 3 voters would remain healthy, and quorum needs 2; unhealthy: node3';
    expect(await why({ down: ['docker03'] })).toBe(one);
    expect(await why({ logs: { docker03: 40_000 } })).toBe(one);
    expect(await why({ leader: '' })).toBe('waiting: the servers do not agree on a leader');
  });

  it('has not recovered until the server’s log has caught up', async () => {
    const { context, output } = stepIn({ logs: { docker02: 12 } }, 'node2');
    const back = waitForAgentHealthy(context, 'node2', { index: 45_832 }, async () => undefined);
    await expect(back).rejects.toMatchObject({ code: 'cancelled' });
    expect(output).toEqual(['waiting: node2 is at Raft index 12, but was at 45832 before']);
  });

  it('is judged by leader and peers if the log position is unavailable', async () => {
    const { context, output } = stepIn({ logs: null }, 'node2');
    const spared = await prepareToStop(context, 'node2');
    expect(spared).toEqual({ index: null });
    await waitForAgentHealthy(context, 'node2', spared, async () => undefined);
    expect(output).toEqual([]);
    const lost = stepIn({ logs: null, down: ['docker03'] }, 'node2');
    await expect(prepareToStop(lost.context, 'node2')).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('plans nothing when it matches the document', async () => {
    const bare = bareFacts(topology);
    const first = planApply(topology, bare);
    // This version has no autopilot to configure.
    expect(first.steps.map(({ action }) => action.kind)).not.toContain('autopilot');
    const facts = appliedFacts(topology, bare, first);
    const seen = await Promise.all(
      topology.hosts.map(async (host) => [
        host.name,
        { ...facts[host.name], agent: await agentFacts(consulApi(connectionTo(host, {})), host.advertise) },
      ]),
    );
    const plan = planApply(topology, Object.fromEntries(seen));
    expect(changeCount(plan)).toBe(0);
    expect(plan.steps.map(({ action }) => action.kind)).toEqual(['quorum']);
  });
});

describe('an unreadable response', () => {
  /** A server that returns an invalid response at one path. */
  const lying = (path: string) =>
    status(topology, {
      connector: {
        connect: (host: Host) => {
          const honest = connectionTo(host, {});
          const http = (request: HttpRequest) =>
            request.path.startsWith(path)
              ? Promise.resolve({ status: 200, headers: {}, body: '[{"Name":7}]' })
              : honest.http(request);
          return Promise.resolve({ connection: { ...honest, http }, release: () => undefined });
        },
      },
    } as unknown as UseCaseContext);

  it('for the member list is reported, and not mistaken for ACL filtering', async () => {
    expect(wordsOf(await lying('/v1/agent/members'))).toEqual([
      expect.stringMatching(
        /^the members of dc1 cannot be read: Consul's response to \/v1\/agent\/members has an unexpected format: 0\./,
      ),
    ]);
  });

  it('from an agent about itself is reported', async () => {
    const words = wordsOf(await lying('/v1/agent/self'));
    expect(words.filter((text) => text.includes('/v1/agent/self has an unexpected form'))).toHaveLength(3);
  });

  it('fails the inspection of the agent', async () => {
    const connection = connectionTo({ name: 'docker01' }, {});
    const http = () => Promise.resolve({ status: 200, headers: {}, body: '{}' });
    const asked = agentFacts(consulApi({ ...connection, http } as unknown as HostConnection), '192.0.2.1');
    await expect(asked).rejects.toBeInstanceOf(Unreadable);
  });
});
