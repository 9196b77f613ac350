/** One cluster of two datacenters: lookups, maintenance, and a partition that heals by itself. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { openCluster } from '../../../src/main/engine/access/index.js';
import type { UseCaseContext } from '../../../src/main/engine/index.js';
import { lookUp } from '../../../src/main/features/lookup/resolve.js';
import { readDatacenter } from '../../../src/main/features/status/read-datacenter.js';
import { type ClusterWatch, watchCluster } from '../../../src/main/features/watch/index.js';
import { Keys } from '../../../src/main/operations/kv/changes.js';
import { readKv, readKvValue } from '../../../src/main/operations/kv/read.js';
import { setMaintenance } from '../../../src/main/operations/maintenance/mode.js';
import type { LiveEvent, LiveWanLink } from '../../../src/shared/live/index.js';
import { type ExplainedInstance, type LookupResult, reasonText } from '../../../src/shared/live/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Service, Topology } from '../../../src/shared/topology/types.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  applyTo,
  bareHosts,
  newContext,
  operationsOn,
  raftyard,
  rangeDocument,
  rootScript,
  statusOf,
  until,
} from '../support/range.js';
import { withEast } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

withSteadyLeader();

/** Port 22 is the host's sshd, which answers. Nothing listens on port 1. */
const web = (id: string, tag: string, checked: number): Service => ({
  name: 'web',
  id,
  port: 8081,
  tags: [tag],
  meta: {},
  checks: [{ tcp: `127.0.0.1:${checked}`, interval: '1s', timeout: '1s' }],
});
const SERVICES: Readonly<Record<string, Service>> = {
  node1: web('web-1', 'v1', 22),
  node2: web('web-2', 'v2', 1),
  node3: web('web-3', 'v1', 22),
};

function withWeb(topology: Topology): Topology {
  return {
    ...topology,
    datacenters: topology.datacenters.map((datacenter) => ({
      ...datacenter,
      nodes: datacenter.nodes.map((node) => {
        const service = SERVICES[node.name];
        return service === undefined ? node : { ...node, services: [service] };
      }),
    })),
  };
}

/**
 * Consul's default WAN gossip timing takes 40 seconds to declare a server failed. Faster timing produces the same states. Source:
 * https://developer.hashicorp.com/consul/docs/agent/config/config-files#gossip_wan
 */
const FASTER = `mkdir -p /opt/consul/config
echo '{ "gossip_wan": { "probe_interval": "1s", "suspicion_mult": 3 } }' > /opt/consul/config/gossip-wan.json`;

let topology: Topology;
const keysOf = (datacenter: string) => new Keys(operationsOn(topology), topology, datacenter);
let context: UseCaseContext & { close(): Promise<void> };
let file: string;

beforeAll(async () => {
  topology = withWeb(withEast(await rangeDocument()));
  await bareHosts(topology);
  await Promise.all(topology.hosts.map(({ name }) => rootScript(topology, name, FASTER)));
  file = join(temporaryFolder('raftyard-lookup-'), 'practice.raftyard');
  writeFileSync(file, serialiseTopology(topology));
  expect((await applyTo(topology)).summary.failed).toEqual([]);
  context = newContext(topology);
}, 300_000);
afterAll(async () => {
  await context?.close();
  await bareHosts(topology);
}, 120_000);

const address = (index: number): string => topology.hosts[index]?.advertise ?? '';
const instance = (found: LookupResult, id: string): ExplainedInstance | undefined =>
  found.instances.find((entry) => entry.id === id);
const records = (found: LookupResult, type: string): string[] =>
  found.dns.replies
    .filter((reply) => reply.type === type)
    .flatMap(({ answers }) => answers.map((a) => a.data));
const why = (found: LookupResult, id: string): string =>
  (instance(found, id)?.whyNotDns ?? []).map(reasonText).join('; ');

/** Polls until the result is as expected: checks run once a second, and reach the servers a little later. */
async function asked(
  name: string,
  is: (found: LookupResult) => boolean,
  node = 'node1',
): Promise<LookupResult> {
  let found: LookupResult | undefined;
  await until(`the answer for ${name}`, 60_000, async () => {
    found = await lookUp(openCluster(topology, context), name, { node });
    return is(found);
  });
  if (found === undefined) throw new Error('unreachable');
  return found;
}
const answering = (id: string) => (found: LookupResult) =>
  instance(found, id)?.inDns === true && instance(found, id)?.inHttp === true;
const silent = (id: string) => (found: LookupResult) =>
  instance(found, id)?.inDns === false && instance(found, id)?.inHttp === false;

describe('a lookup', () => {
  it('lists the instances returned by DNS and HTTP, and explains why another is excluded', async () => {
    const found = await asked(
      'web',
      (now) => answering('web-1')(now) && silent('web-2')(now) && /refused/.test(why(now, 'web-2')),
    );
    expect(found.name).toBe('web.service.consul');
    expect(records(found, 'A')).toEqual([address(0)]);
    expect(records(found, 'SRV')).toEqual([expect.stringContaining(' 8081 ')]);
    expect(found.http.answers).toEqual([`${address(0)}:8081`]);
    expect(instance(found, 'web-2')?.whyNotHttp).toEqual([
      { code: 'check-critical', check: 'TCP 127.0.0.1:1', output: expect.stringContaining('refused') },
    ]);
    // The suggested manual command gives the same result.
    const byHand = await rootScript(topology, found.asked.host, found.commands.at(-1) ?? 'false');
    expect(byHand).toContain('"web-1"');
    expect(byHand).not.toContain('"web-2"');
  });

  it('handles a tag, a node, and a name that does not exist', async () => {
    const tagged = await lookUp(openCluster(topology, context), 'v2.web.service.consul', { node: 'node2' });
    expect(tagged.http.answers).toEqual([]);
    expect(records(tagged, 'A')).toEqual([]);
    expect(why(tagged, 'web-1')).toBe('its tags do not include v2: v1');
    expect(why(tagged, 'web-2')).toMatch(/critical/);
    const node = await lookUp(openCluster(topology, context), 'node2.node.consul', {});
    expect([records(node, 'A'), node.http.answers]).toEqual([[address(1)], [address(1)]]);
    const nothing = await lookUp(openCluster(topology, context), 'nobody', {});
    expect(nothing.dns.replies.map(({ status }) => status)).toContain('NXDOMAIN');
    expect(nothing.notes).toMatchObject([
      { code: 'none-registered', service: 'nobody', datacenter: 'dc1' },
      { code: 'container-dns-off' },
    ]);
    await expect(lookUp(openCluster(topology, context), 'a..b', {})).rejects.toMatchObject({ code: 'usage' });
  });

  it('says that no instance has the port of a URL', async () => {
    const { stdout } = await raftyard(
      'lookup',
      file,
      'http://web.service.consul:19999/',
      '--from',
      'docker01',
    );
    expect(stdout).toContain('19999 may not reach this service');
  });

  it('with --from says what the catalog has in place of a name without instances', async () => {
    const host = topology.hosts[0]?.name ?? '';
    const agent = `curl -fsS -X PUT http://127.0.0.1:8500/v1/agent/service`;
    await rootScript(topology, host, `${agent}/register -d '{"Name": "shop.io", "Port": 22}'`);
    const reasons = {
      'v9.web.service.consul':
        'web is registered on docker01, docker02, but no instance has the tag v9, only v',
      'shop.io.service.consul': 'the service shop.io on docker01 has a dot in its name',
      'webs.service.consul': 'no service webs is registered, but web is',
      'billing.service.consul': 'no service billing is registered in that datacenter',
    };
    try {
      for (const [name, reason] of Object.entries(reasons)) {
        const { code, stdout } = await raftyard('lookup', file, name, '--from', host);
        expect([code, stdout]).toEqual([1, expect.stringContaining(reason)]);
      }
      // The text has advice only for the first broken hop, which here is the host's resolv.conf.
      const { stdout } = await raftyard('lookup', file, 'billing.service.consul', '--from', host, '--json');
      expect(stdout).toContain('raftyard doctor');
    } finally {
      await rootScript(topology, host, `${agent}/deregister/shop.io`);
    }
  });
});

describe('another datacenter, queried through a local agent', () => {
  const FORWARDED = [
    { kind: 'agent', node: 'node1', role: 'server', datacenter: 'dc1' },
    { kind: 'server', datacenter: 'east' },
    { kind: 'leader', datacenter: 'east', node: 'node3' },
  ];

  it('resolves a name and shows the route of the query', async () => {
    const found = await asked('web.service.east.consul', answering('web-3'));
    expect(found.http.path).toEqual(FORWARDED);
    expect(records(found, 'A')).toEqual([address(2)]);
    expect(found.instances.map(({ id }) => id)).toEqual(['web-3']);
  });

  it('shows its services, its health and its keys', async () => {
    const read = await readDatacenter(topology, 'east', 'node1', context);
    expect(read.path).toEqual(FORWARDED);
    expect(read.services.find(({ name }) => name === 'web')?.instances.map(({ id }) => id)).toEqual([
      'web-3',
    ]);
    expect(read.nodeChecks.map(({ node }) => node)).toEqual(['node3']);
    await rootScript(topology, 'docker03', 'docker exec consul03 consul kv put only/east yes');
    expect(await readKv(keysOf('east'), 'only/', 'node1')).toMatchObject({
      keys: ['only/east'],
      path: FORWARDED,
    });
    expect(await readKvValue(keysOf('east'), 'only/east', 'node1')).toMatchObject({ text: 'yes' });
    expect((await readKv(keysOf('dc1'), 'only/', 'node1')).keys).toEqual([]);
  });
});

describe('maintenance', () => {
  const maintain = (...args: string[]): ReturnType<typeof raftyard> => raftyard('maintenance', file, ...args);

  it('of a service from the CLI needs confirmation if no other instance would remain', async () => {
    await asked('web', answering('web-1'));
    const one = ['--node', 'node1', '--service', 'web-1', '--on', '--reason', 'disk change'];
    const refused = await maintain(...one);
    expect([refused.code, refused.stderr]).toEqual([
      64,
      expect.stringContaining('no instances are available for web'),
    ]);
    expect(answering('web-1')(await lookUp(openCluster(topology, context), 'web', { node: 'node1' }))).toBe(
      true,
    );
    const done = await maintain(...one, '--yes');
    expect([done.code, done.stdout.trim()]).toEqual([0, 'web-1 on docker01 is in maintenance']);
    const found = await asked('web', silent('web-1'));
    expect(why(found, 'web-1')).toBe('it is in maintenance: disk change');
    // The exit code also reports that no instance is left.
    const reported = await raftyard('lookup', file, 'web');
    expect([reported.code, reported.stdout]).toEqual([
      1,
      expect.stringContaining('it is in maintenance: disk change'),
    ]);
    const status = await statusOf(topology);
    expect(
      status.notes
        .filter(({ code }) => code !== 'unchecked' && code !== 'no-backups')
        .map(({ message }) => message),
    ).toEqual(['web (web-1) on node1 is in maintenance: disk change']);
    // Maintenance mode is not a problem; a failing check is.
    expect(status.problems.join('\n')).not.toContain('web-1');
    expect(status.problems.join('\n')).toContain('web-2');
    expect((await maintain('--node', 'node1', '--service', 'web', '--off')).stdout.trim()).toBe(
      'web-1 on docker01 is out of maintenance',
    );
    await asked('web', answering('web-1'));
    const again = await maintain('--node', 'node1', '--service', 'web', '--off');
    expect([again.code, again.stdout.trim()]).toEqual([0, 'web-1 on docker01 is not in maintenance']);
    expect((await raftyard('lookup', file, 'web')).code).toBe(0);
  });

  it('of a node removes all its services from the results until it ends', async () => {
    const request = { node: 'node1', on: true, reason: 'new kernel' };
    expect(await setMaintenance(topology, request, context, undefined)).toMatchObject({ changed: true });
    const found = await asked('web', silent('web-1'));
    expect(why(found, 'web-1')).toBe('its node is in maintenance: new kernel');
    const status = await statusOf(topology);
    const node1 = status.datacenters[0]?.nodes.find(({ name }) => name === 'node1');
    expect(node1?.maintenance).toBe('new kernel');
    await setMaintenance(topology, { ...request, on: false }, context, undefined);
    await asked('web', answering('web-1'));
    await expect(
      setMaintenance(topology, { ...request, service: 'nothing' }, context, undefined),
    ).rejects.toMatchObject({
      code: 'usage',
      hint: { values: [expect.arrayContaining([expect.stringContaining('web-1')])] },
    });
  });
});

describe('two datacenters', () => {
  let watch: ClusterWatch;
  const events: LiveEvent[] = [];

  const link = (): LiveWanLink | undefined => watch.current()?.wan[0];
  const codes = (): string[] => watch.current()?.problems.map(({ code }) => code) ?? [];
  const addresses = (): string =>
    topology.hosts
      .slice(0, 2)
      .map((host) => host.advertise)
      .join(' ');

  /** Affects all packets between the east and the rest; SSH uses another route. */
  const cut = (command: '-I' | '-D'): Promise<string> =>
    rootScript(
      topology,
      'docker03',
      `for other in ${addresses()}; do
       iptables ${command} INPUT -s "$other" -j DROP
       iptables ${command} OUTPUT -d "$other" -j DROP
     done`,
    );

  beforeAll(async () => {
    // The failing check of web-2 would be a second problem.
    topology = withEast(await rangeDocument());
    expect((await applyTo(topology)).summary.failed).toEqual([]);
    await until('no problem is left', 120_000, async () => (await statusOf(topology)).healthy);
    watch = watchCluster(topology, context, {
      onState: () => undefined,
      onEvents: (list) => events.push(...list),
    });
  });
  afterAll(() => watch.close());
  beforeEach(afterEarlierSteps);
  it('are shown as connected, with their round-trip time', async () => {
    await until('the link', 60_000, () => Promise.resolve(link()?.state === 'connected'));
    await until('its round-trip time', 60_000, () => Promise.resolve((link()?.ms ?? 0) > 0));
    expect(link()).toMatchObject({ a: 'dc1', b: 'east' });
    expect(codes()).not.toContain('wan-cut');
  });

  it('keep working during a network partition, report it, and reconnect automatically', async () => {
    await cut('-I');
    try {
      await until('the cut', 150_000, () => Promise.resolve(link()?.state === 'cut'));
      expect(codes()).toContain('wan-cut');
      const found = await statusOf(topology);
      expect([found.healthy, found.problems]).toEqual([
        false,
        ['dc1 and east cannot reach each other over WAN gossip'],
      ]);
      expect(events.find(({ kind }) => kind === 'wan-cut')).toMatchObject({ datacenter: 'dc1', to: 'east' });
      // Each has its leader and takes writes; what is asked of the other side is refused.
      expect(watch.current()?.datacenters.map(({ leader }) => leader !== null)).toEqual([true, true]);
      await rootScript(topology, 'docker01', 'docker exec consul01 consul kv put here yes');
      await rootScript(topology, 'docker03', 'docker exec consul03 consul kv put there yes');
      await expect(
        rootScript(topology, 'docker01', 'docker exec consul01 consul kv get -datacenter=east there'),
      ).rejects.toThrow(/response code: 500|no path/i);
    } finally {
      await cut('-D');
    }
    await until('the link again', 180_000, () => Promise.resolve(link()?.state === 'connected'));
    expect(codes()).not.toContain('wan-cut');
    expect(events.at(-1)?.kind ?? '').not.toBe('wan-cut');
    expect(events.some(({ kind }) => kind === 'wan-back')).toBe(true);
    const answer = 'docker exec consul01 consul kv get -datacenter=east there';
    expect(await rootScript(topology, 'docker01', answer)).toBe('yes');
    expect((await statusOf(topology)).problems).toEqual([]);
  }, 420_000);
});
