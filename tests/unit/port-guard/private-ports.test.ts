/** Private ports in documents, plans and exports. */
import { describe, expect, it } from 'vitest';
import type { PlannedHost } from '../../../src/shared/capabilities/contract/plan.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { lastRules } from '../../../src/shared/capabilities/port-guard/plan/private-rules.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import type { PrivateRules } from '../../../src/shared/desired/types.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { PrivatePortFacts, Tunnel } from '../../../src/shared/plan/capability-data/port-guard.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { groupIssues, issuesToShow } from '../../../src/shared/plan/request/notes.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Opening } from '../../../src/shared/topology/private-ports.js';
import { fromTemplate } from '../../../src/shared/topology/templates.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { bareFacts } from '../plan/fixture.js';
import { onEach } from '../plan/moving.js';
import { deployed, runsAfter, servers, stepsOfKind, withAgents, withNodes } from '../plan/six-hosts.js';

const open = servers(3);
const closed: Topology = { ...open, privatePorts: ['consul', '6379'] };
const places = guardLayout(open.id, open.workdir);
const RULES: PrivateRules = {
  consul: ['8300-8302', '8600'],
  ports: ['6379'],
  admitted: ['192.0.2.1', '192.0.2.2', '192.0.2.3'],
  bridges: [],
};
const REDIS = { published: [{ container: 'redis', ports: ['6379'] }] };

const withGuard = (
  facts: Facts,
  found: Partial<PrivatePortFacts> = {},
  change: Partial<ReachableFacts> = {},
) =>
  onEach(facts, (host) => ({
    ...host,
    containerApi: {
      bridge: { interface: 'docker0', address: '172.17.0.1' },
      bridgeTrusted: true,
      guard: 'missing',
      watched: found.installed !== undefined,
      private: { state: 'missing', bridges: [], ...found },
    },
    ...change,
  }));

/** The hosts after an apply of `closed`. */
function applied(found: Partial<PrivatePortFacts> = {}): Facts {
  const [script, service] = guardFiles(places, { bridge: 'docker0', api: false, private: RULES });
  const files = [script, service, { ...service, path: places.link }].map(({ path, mode, content }) => ({
    path,
    mode,
    sha256: sha256Hex(content),
  }));
  const running = deployed(open);
  const guarded = withGuard(running, { state: 'set', installed: { ...RULES, api: false }, ...found });
  return onEach(guarded, (host) =>
    host.agent === undefined
      ? (withGuard(running)[host.host] ?? host)
      : { ...host, workdir: { ...host.workdir, files: [...host.workdir.files, ...files] } },
  );
}

const withChangedScript = (facts: Facts): Facts =>
  onEach(facts, (host) => ({
    ...host,
    workdir: {
      ...host.workdir,
      files: host.workdir.files.map((file) =>
        file.path === places.script ? { ...file, sha256: 'other' } : file,
      ),
    },
  }));

/** Returns the values of a list in each script that a plan writes on a host. */
const written = (plan: Plan, list: string, on = 'docker01'): string[] =>
  plan.steps.flatMap(({ host, action }) =>
    host === on && action.kind === 'file' && action.path === places.script
      ? (new RegExp(`^${list}='?([^'\n]*)`, 'm').exec(action.content)?.[1] ?? '?')
      : [],
  );

const issuesOf = ({ issues }: Plan): string[] =>
  issues.flatMap(({ host = 'docker01', severity, code }) =>
    host === 'docker01' && /^(private-|api-reload)/.test(code) ? `${severity} ${code}` : [],
  );

describe('in a document', () => {
  const read = (value: string) => readTopology(`${serialiseTopology(open)}privatePorts: ${value}\n`);

  it('are Consul’s in a new one', () => {
    const text = fromTemplate('three', { name: 'shop', addresses: RULES.admitted });
    expect(readTopology(text).topology?.privatePorts).toEqual(['consul']);
  });

  it('are written as they were read', () => {
    const { topology } = read('[consul, 5432, "5432", 6000-6099]');
    expect(topology?.privatePorts).toEqual(['consul', '5432', '6000-6099']);
    expect(readTopology(serialiseTopology(topology ?? open)).topology).toEqual(topology);
  });

  it('admit outside addresses, which are written as firewalls print them', () => {
    const { topology } = read(
      '[consul, { port: 5432, from: [192.0.2.50/32, "2001:DB8:0::/64", 192.0.2.50] }]',
    );
    expect(topology?.privatePorts).toEqual([
      'consul',
      { port: '5432', from: ['192.0.2.50', '2001:db8::/64'] },
    ]);
    expect(readTopology(serialiseTopology(topology ?? open)).topology).toEqual(topology);
  });

  it.each([
    ...['consul', '8301', '8500', '8000-9000', '0', '[80]'].map((port) => [
      `{ port: ${port}, from: [192.0.2.50] }`,
      'bad-private-port',
    ]),
    ...[
      '[]',
      '192.0.2.50',
      '[backup]',
      '[0.0.0.0/0]',
      '["::/0"]',
      '[0.0.0.0]',
      '[224.0.0.1]',
      '["fe80::1%eth0"]',
      '["192.0.2.50; id"]',
      '[null]',
    ].map((from) => [`{ port: 5432, from: ${from} }`, 'bad-private-port']),
    ['{ port: 5432 }', 'bad-private-port'],
    ['{ port: 5432, from: [192.0.2.50], protocol: tcp }', 'bad-private-port'],
    ['{ port: 5432, from: [192.0.2.50/24] }', 'bad-network'],
    ['{ port: 22, from: [192.0.2.50] }', 'private-ssh-port'],
    ...['0', '65536', '9-1', '80/tcp', '"80:80"', 'redis', '1.5', 'null', '"1; id"'].map((entry) => [
      entry,
      'bad-private-port',
    ]),
    ['22', 'private-ssh-port'],
    ['1-1024', 'private-ssh-port'],
  ])('refuse %s', (entry, code) => {
    const errors = read(`[${entry}]`).findings.filter(({ severity }) => severity === 'error');
    expect(errors.map((one) => one.code)).toEqual([code]);
  });
});

describe('in a plan', () => {
  it('are set before the first agent starts, without a trial, and then need no change', () => {
    const plan = planApply(closed, withGuard(bareFacts(closed)));
    expect(runsAfter(plan, stepsOfKind(plan, 'container-run')[0], stepsOfKind(plan, 'api-guard')[0])).toBe(
      true,
    );
    expect(written(plan, 'consul_ports')).toEqual(['8300-8302 8600']);
    expect(stepsOfKind(plan, 'private-trial')).toEqual([]);
    expect(changeCount(planApply(closed, applied()))).toBe(0);
  });

  it('close the resolver to the interfaces that lead to other machines, also to one that is down now', () => {
    const dns = { containers: true, hosts: false, resolver: true as const, upstream: [], search: [] };
    const addresses = ['lo', 'eth0', 'ens3', 'bond0', 'docker0', 'br-0123456789ab', 'shop0', 'podman0'].map(
      (name, index) => ({ interface: name, address: `10.${index}.0.1`, private: true }),
    );
    const installed = { ...RULES, api: false, dns: { address: '172.18.0.1', interfaces: ['tun0'] } };
    const facts = withGuard(deployed(open), { installed, bridges: ['shop0'] });
    const rulesFor = (topology: Topology) => {
      const [node] = desiredNodes(topology);
      const found = { ...facts['docker01'], addresses };
      return lastRules({
        node,
        facts: found,
        all: facts,
        membership: { stuck: [] },
      } as unknown as PlannedHost);
    };
    expect(rulesFor({ ...closed, dns })?.dns).toEqual({
      address: '172.17.0.1',
      interfaces: ['bond0', 'tun0'],
    });
    expect(rulesFor(closed)?.dns).toBeUndefined();
    expect(rulesFor({ ...closed, dns, privatePorts: ['6379'] })?.dns).toBeUndefined();
  });

  it('close Consul’s on one running server at a time, each after its trial, and restart no agent', () => {
    const plan = planApply(closed, withGuard(deployed(open)));
    expect(written(plan, 'consul_ports')).toEqual(['', '8300-8302 8600']);
    expect(written(plan, 'user_ports')).toEqual(['6379', '6379']);
    const trials = stepsOfKind(plan, 'private-trial');
    const order = trials.flatMap((trial) => [
      trial,
      stepsOfKind(plan, 'api-guard').findLast(({ host }) => host === trial.host),
    ]);
    expect(order.slice(1).map((step, index) => runsAfter(plan, step, order[index]))).toEqual(
      Array(5).fill(true),
    );
    expect(stepsOfKind(plan, 'container-replace', 'container-restart')).toEqual([]);
  });

  it.each<[string, Topology, string, number]>([
    [
      'the user has just listed it',
      open,
      'Only the cluster’s hosts and their containers will reach redis (6379)',
      0,
    ],
    [
      'the user has changed something else',
      { ...closed, prometheus: true },
      'Turn off metrics for Prometheus',
      3,
    ],
  ])('say what becomes private in the title or in warnings, if %s', (_, revision, title, warnings) => {
    const facts = withGuard(deployed(open), REDIS);
    const plan = planApply(closed, facts);
    const request = requestOf({ topology: closed, facts, plan, applied: revision }, 'apply');
    expect(english(request.title)).toBe(title);
    expect(issuesToShow(plan, request).filter(({ code }) => code === 'private-ports')).toHaveLength(warnings);
    expect(plan.issues.filter(({ code }) => code === 'private-ports')).toHaveLength(3);
  });

  it('name what changes', () => {
    const [step] = stepsOfKind(
      planApply({ ...open, privatePorts: ['consul', '5432'] }, applied()),
      'api-guard',
    );
    expect(english(step?.before ?? '')).toBe('not private: 5432; still private: 6379');
  });

  it('call another version of the script an update, which needs no trial', () => {
    const facts = onEach(applied(), (host) => {
      const files = host.workdir.files.map((file) =>
        file.path === places.script ? { ...file, sha256: sha256Hex('earlier') } : file,
      );
      return { ...host, workdir: { ...host.workdir, files } };
    });
    const plan = planApply(closed, facts);
    expect(stepsOfKind(plan, 'api-guard').map(({ before }) => english(before))).toEqual(
      Array(3).fill('another version of the script keeps the ports private'),
    );
    expect(written(plan, 'consul_ports')).toEqual(['8300-8302 8600']);
    expect(stepsOfKind(plan, 'private-trial', 'container-replace', 'container-restart')).toEqual([]);
  });

  it('name the API’s drop rule too if both are missing', () => {
    const facts = applied({ state: 'missing', installed: { ...RULES, api: true } });
    const [step] = stepsOfKind(planApply({ ...closed, api: 'containers' }, facts), 'api-guard');
    expect(english(step?.before ?? '')).toBe(
      'the rules for the private ports are missing or incomplete; the drop rule for port 8500 is missing or incomplete',
    );
  });

  it('admit a joining host everywhere before its agent starts', () => {
    const larger = withNodes(closed, (nodes) => [
      ...nodes,
      { ...(nodes[1] as (typeof nodes)[number]), name: 'node4', host: 'docker04', role: 'client' },
    ]);
    const plan = planApply(larger, applied());
    const [start] = stepsOfKind(plan, 'container-run');
    expect(stepsOfKind(plan, 'api-guard').map((step) => runsAfter(plan, start, step))).toEqual(
      Array(4).fill(true),
    );
  });

  it('admit a changed address first, and remove the old one last', () => {
    const hosts = closed.hosts.map((host) =>
      host.name === 'docker03' ? { ...host, address: '192.0.2.33', advertise: '192.0.2.33' } : host,
    );
    const facts = onEach(applied(), (host) =>
      host.host === 'docker03'
        ? {
            ...host,
            addresses: [{ interface: 'eth0', address: '192.0.2.33', private: false }],
            sourceTowards: {},
          }
        : host,
    );
    const plan = planApply({ ...closed, hosts }, facts);
    expect(written(plan, 'admitted')).toEqual([
      '192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.33',
      '192.0.2.1 192.0.2.2 192.0.2.33',
    ]);
    const [first, last] = stepsOfKind(plan, 'api-guard').filter(({ host }) => host === 'docker01');
    const [leave, replace] = stepsOfKind(plan, 'leave', 'container-replace');
    expect(leave?.action).toMatchObject({ kind: 'leave', address: '192.0.2.3' });
    expect([runsAfter(plan, replace, first), runsAfter(plan, last, replace)]).toEqual([true, true]);
  });

  it('admit an SSH address only if the host’s own interface has it', () => {
    const hosts = closed.hosts.map((host, index) => ({ ...host, address: `198.51.100.${index + 1}` }));
    const facts = onEach(withGuard(bareFacts(closed)), (host) =>
      host.host === 'docker02'
        ? {
            ...host,
            addresses: [...host.addresses, { interface: 'eth1', address: '198.51.100.2', private: false }],
          }
        : host,
    );
    expect(written(planApply({ ...closed, hosts }, facts), 'admitted')).toEqual([
      '192.0.2.1 192.0.2.2 192.0.2.3 198.51.100.2',
    ]);
  });

  it('admit the address from which a member’s containers send, if the member has it', () => {
    const first = { interface: 'wg0', address: '10.8.0.9', private: true };
    const facts = onEach(applied({ containerSources: [first.address, '10.8.0.66'] }), (host) =>
      host.host === 'docker02' ? { ...host, addresses: [...host.addresses, first] } : host,
    );
    expect(written(planApply(closed, facts), 'admitted')).toEqual(['10.8.0.9 192.0.2.1 192.0.2.2 192.0.2.3']);
  });

  it('know the other addresses of the members only on a host that masquerades', () => {
    const others = [
      { interface: 'eth0', address: '198.51.100.7', private: false },
      { interface: 'eth0', address: '2001:db8::7', private: false },
      { interface: 'docker0', address: '172.17.0.1', private: true },
    ];
    const factsWith = (found: Partial<PrivatePortFacts>) =>
      onEach(applied(found), (host) =>
        host.host === 'docker02' ? { ...host, addresses: [...host.addresses, ...others] } : host,
      );
    expect(changeCount(planApply(closed, factsWith({})))).toBe(0);
    const plan = planApply(closed, factsWith({ masquerades: [4] }));
    expect(written(plan, 'also_at')).toEqual(['198.51.100.7']);
    expect(written(plan, 'admitted')).toEqual([RULES.admitted.join(' ')]);
  });

  describe('with from', () => {
    const backup = { port: '6379', from: ['192.0.2.50'] };
    const admitting = (...entries: Opening[]): Topology => ({
      ...open,
      privatePorts: ['consul', ...entries],
    });
    const having = (...openings: Opening[]) => applied({ installed: { ...RULES, api: false, openings } });

    it('add up, and are confirmed with what listens there', () => {
      const plan = planApply(admitting(backup, { port: '6379', from: ['2001:db8::/64'] }), applied(REDIS));
      expect(written(plan, 'openings')).toEqual(['6379=192.0.2.50 6379=2001:db8::/64']);
      expect(written(plan, 'user_ports')).toEqual(['6379']);
      expect(issuesOf(plan)).toEqual(['confirm private-from']);
      expect(english(plan.issues.find(({ code }) => code === 'private-from')?.message ?? '')).toMatch(
        /192\.0\.2\.50, 2001:db8::\/64 at port 6379, which leads to redis \(6379\)$/,
      );
      expect(stepsOfKind(plan, 'private-trial', 'container-restart', 'container-replace')).toEqual([]);
    });

    // biome-ignore format: one case per line
    it.each<[string, Topology, Opening, string[]]>([
      ['nothing for the same entry', admitting(backup), backup, []],
      ['a wider network', admitting({ ...backup, from: ['192.0.2.48/29'] }), backup, ['confirm private-from']],
      ['a narrower network', admitting(backup), { ...backup, from: ['192.0.2.48/29'] }, ['warning private-from-ends']],
      ['a wider range', admitting({ ...backup, port: '6379-6380' }), backup, ['confirm private-from']],
      ['a removed address', closed, backup, ['warning private-from-ends']],
      ['nothing for an unused port that opens', admitting(), backup, []],
    ])('report %s', (_, topology, had, expected) => {
      expect(issuesOf(planApply(topology, having(had)))).toEqual(expected);
    });

    const messagesOf = ({ issues }: Plan, wanted: string): string[] =>
      issues.flatMap(({ code, message }) => (code === wanted ? english(message) : []));
    const on = (host: string, special: Facts, others: Facts): Facts => ({
      ...others,
      ...(special[host] && { [host]: special[host] }),
    });

    it('are confirmed once for all hosts, with the containers of each', () => {
      const facts = on('docker02', applied(REDIS), applied({ published: [] }));
      const plan = planApply(admitting(backup), facts);
      expect([...new Set(messagesOf(plan, 'private-from'))]).toEqual([
        'These machines outside the cluster gain access: 192.0.2.50 at port 6379, which leads to redis (6379) on docker02',
      ]);
      expect(groupIssues(plan.issues.filter(({ code }) => code === 'private-from'))).toHaveLength(1);
    });

    it('say that a port which was open closes for all others', () => {
      const [message] = messagesOf(
        planApply(admitting(backup), withGuard(deployed(open), REDIS)),
        'private-from',
      );
      expect(message).toMatch(/redis \(6379\), and closes for all other machines$/);
    });

    // biome-ignore format: one case per line
    it.each<[string, Partial<PrivatePortFacts>, string[]]>([
      ['not where nothing listens', { published: [] }, []],
      ['where a container listens', REDIS, ['which leads to redis (6379), and closes for all other machines']],
      ['where the containers are unknown', {}, ['where it is unknown what listens']],
      ['where the sockets are unknown', { published: [], listenersUnread: true }, ['where it is unknown what listens']],
    ])('are asked about again on a new host: %s', (_, found, endings) => {
      const facts = on('docker03', withGuard(deployed(open), found), having(backup));
      const messages = messagesOf(planApply(admitting(backup), facts), 'private-from');
      expect(messages.map((message) => message.split('at port 6379, ').at(-1))).toEqual(endings);
    });

    it('name the containers that an address no longer reaches', () => {
      const facts = applied({ ...REDIS, installed: { ...RULES, api: false, openings: [backup] } });
      expect(messagesOf(planApply(closed, facts), 'private-from-ends')[0]).toContain('to redis (6379)');
    });

    it('name every container of a port that opens, also one on the host’s network', () => {
      const published = [
        ...Array.from({ length: 12 }, (_, index) => ({ container: `redis${index}`, ports: ['6379'] })),
        { container: 'direct', ports: ['6379'], onHostNetwork: true as const },
      ];
      const facts = onEach(applied({ published }), (host) => ({
        ...host,
        listeners: [{ protocol: 'tcp', address: '0.0.0.0', port: 6379, process: 'httpd' }],
      }));
      const [message = ''] = messagesOf(planApply(admitting(), facts), 'private-opened');
      expect(message.match(/\w+(?= \(6379\))/g)?.sort()).toEqual(
        published.map(({ container }) => container).sort(),
      );
    });

    it('are described as they are before the step', () => {
      const [step] = stepsOfKind(planApply(admitting(backup), applied()), 'api-guard');
      expect(english(step?.before ?? '')).toBe('port 6379 is not open to 192.0.2.50 yet');
    });

    it('are named by drift', () => {
      const [step] = stepsOfKind(planApply(closed, withChangedScript(having(backup))), 'api-guard');
      expect(english(step?.before ?? '')).toBe('port 6379 is still open to 192.0.2.50');
    });

    it('are in the exports', () => {
      const files = exportTopology(admitting(backup), 'scripts').filter(({ path }) =>
        path.includes('docker01/'),
      );
      const text = files.map(({ content }) => content).join();
      expect(text).toMatch(/^openings='?6379=192\.0\.2\.50/m);
      expect(text).toContain('Port 6379 is also open to `192.0.2.50`.');
    });
  });

  const consulOnly = { ...open, privatePorts: ['consul'] };
  const running = deployed(open);
  const ownNetworks = RULES.admitted.map((address) => `${address}/32`);
  const chosenFrom = (among: string) => ({
    published: [{ container: 'redis', ports: ['6379'], chosen: [{ port: 6379, among }] }],
  });
  const sshd = { protocol: 'tcp', address: '0.0.0.0', port: 6379, process: 'sshd' } as const;
  const withStranger = withAgents(running, (agent) =>
    agent.members === undefined
      ? agent
      : { ...agent, members: [...agent.members, { name: 'vm', address: '203.0.113.9', alive: true }] },
  );
  const flushed = onEach(withGuard(running), (host) => ({
    ...host,
    ...(host.containerApi && { containerApi: { ...host.containerApi, atReload: 'lost' } }),
  }));
  // biome-ignore format: one case per line
  it.each<[string, Topology, Facts, string[]]>([
    ['a container on a port', closed, withGuard(running, REDIS), ['warning private-ports']],
    ['no client of DHCPv6', { ...open, privatePorts: ['500-600'] }, withGuard(running, {}, { listeners: [{ protocol: 'udp', address: 'fe80::1', port: 546 }] }), []],
    ['a second sshd', closed, withGuard(running, {}, { listeners: [sshd] }), ['blocker private-ssh-port']],
    ['a forwarded login', closed, withGuard(running, { sshPort: 6379 }), ['blocker private-ssh-port']],
    ['no packet filter', closed, withGuard(running, { state: 'impossible' }), ['blocker private-unguarded']],
    ['no systemd', closed, withGuard(running, {}, { systemd: false }), ['blocker private-unguarded']],
    ['no systemd, for Consul alone', consulOnly, withGuard(running, {}, { systemd: false }), ['note private-unguarded']],
    ['networks', { ...closed, networks: ['192.0.2.0/24'] }, withGuard(running), ['confirm private-networks']],
    ['networks, for Consul alone', { ...consulOnly, networks: ['192.0.2.0/24'] }, withGuard(running), []],
    ['a single outside address', { ...closed, networks: [...ownNetworks, '192.0.2.50/32'] }, applied(), ['confirm private-networks']],
    ['no member’s own address', { ...closed, networks: ownNetworks }, withGuard(running), []],
    ['a gateway with the rules of an earlier release', closed, applied({ masquerades: [4], isOlder: true }), ['confirm private-gateway']],
    ['a gateway that gets its first rules', closed, withGuard(running, { masquerades: [4] }), ['confirm private-gateway']],
    ['no gateway that has its rules', closed, applied({ masquerades: [4] }), []],
    ['no gateway of a new cluster', closed, withGuard(bareFacts(closed), { masquerades: [4] }), []],
    ['a port that Docker chose', closed, applied(chosenFrom('6379-6380')), ['warning private-chosen']],
    ['no port that Docker chooses from private ones', closed, applied(chosenFrom('6379')), []],
    ['a firewall that flushes the rules', closed, flushed, ['warning api-reload-gap']],
    ['a member that the document lacks', closed, withGuard(withStranger), ['blocker private-cut-off']],
    ['that Consul’s ports open', { ...open, privatePorts: ['6379'] }, applied(), ['confirm private-opened']],
    ['a used port that opens', consulOnly, applied(REDIS), ['confirm private-opened']],
  ])('report %s', (_, topology, facts, expected) => {
    expect(issuesOf(planApply(topology, facts))).toEqual(expected);
  });

  it('say that routed traffic to the networks is filtered too', () => {
    const { issues } = planApply({ ...closed, networks: ['192.0.2.0/24'] }, withGuard(running));
    const asked = issues.find(({ code }) => code === 'private-networks');
    expect(english(asked?.message ?? '')).toContain('routes to these networks is filtered too');
  });

  describe('with a tunnel', () => {
    const wide = { ...open, privatePorts: ['consul', '1024-65535'] };
    const unused: Tunnel = { name: 'wg0', ports: [51_820], exact: true, networks: ['10.8.0.1/24'] };
    const wg0: Tunnel = { ...unused, carries: 'login' };
    const unsure: Tunnel = { ...wg0, ports: [1194, 51_820], exact: false };
    const installed = { ...RULES, ports: ['1024-65535'], api: false };
    const ofTunnels = (topology: Topology, facts: Facts) =>
      planApply(topology, facts).issues.filter(({ code }) => code.startsWith('private-tunnel'));
    const byHost = (found: Record<string, Partial<PrivatePortFacts>>): Facts =>
      onEach(running, (host) => withGuard(running, found[host.host])[host.host] ?? host);

    // biome-ignore format: one case per line
    it.each<[string, Partial<PrivatePortFacts>, string[]]>([
      ['refuse that of the login', { tunnels: [wg0] }, ['blocker private-tunnel']],
      ['refuse that of the members', { tunnels: [{ ...wg0, carries: 'members' }] }, ['blocker private-tunnel']],
      ['refuse it beside other private ports', { tunnels: [wg0], installed: { ...RULES, api: false } }, ['blocker private-tunnel']],
      ['accept one that neither uses', { tunnels: [unused] }, []],
      ['accept one outside the range', { tunnels: [{ ...wg0, ports: [443] }] }, []],
      ['ask about candidates', { tunnels: [unsure] }, ['confirm private-tunnel-unknown']],
      ['ask if its use is unknown', { tunnels: [{ ...wg0, carries: 'unknown' }] }, ['confirm private-tunnel-unknown']],
      ['ask about a further candidate', { tunnels: [unsure], installed: { ...installed, ports: ['1194'] } }, ['confirm private-tunnel-unknown']],
      ['only warn of a port that is private already', { tunnels: [wg0], installed }, ['warning private-tunnel-closed']],
      ['only warn of such candidates', { tunnels: [unsure], installed }, ['warning private-tunnel-closed']],
    ])('%s', (_, docker01, expected) => {
      expect(ofTunnels(wide, byHost({ docker01 })).map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
    });

    it.each([
      ['its own end, as from a jump host', '10.8.0.1', ['blocker docker01']],
      ['its network, for which it may be the gateway', '10.8.0.7', ['confirm docker01']],
      ['elsewhere', '203.0.113.9', []],
    ])('consider a login to another host that comes from %s', (_, loginFrom, expected) => {
      const end = { interface: 'wg0', address: '10.8.0.1', private: true };
      const facts = onEach(byHost({ docker01: { tunnels: [unused] }, docker02: { loginFrom } }), (host) =>
        host.host === 'docker01' ? { ...host, addresses: [...host.addresses, end] } : host,
      );
      expect(ofTunnels(wide, facts).map(({ severity, host }) => `${severity} ${host}`)).toEqual(expected);
    });

    it('print entries that every host accepts', () => {
      const facts = byHost({
        docker01: { tunnels: [wg0] },
        docker02: { tunnels: [{ ...wg0, ports: [4789] }] },
        docker03: { tunnels: [unsure] },
      });
      const issues = ofTunnels(wide, facts);
      const [first, second, asked] = issues.map(
        ({ hint }) => /privatePorts: \[(.*)\]$/.exec(english(hint ?? ''))?.[1],
      );
      expect([first, second]).toEqual(Array(2).fill('consul, 1024-4788, 4790-51819, 51821-65535'));
      expect(english(issues[2]?.message ?? '')).toMatch(/would become private: 1194, 51820$/);
      expect(ofTunnels({ ...open, privatePorts: asked?.split(', ') ?? wide.privatePorts }, facts)).toEqual(
        [],
      );
    });

    it('keep a saved plan valid for a login from another address', () => {
      const idOf = (found: Partial<PrivatePortFacts>): string =>
        planApply(closed, withGuard(running, found)).id;
      expect(idOf({ loginFrom: '10.8.0.2', tunnels: [wg0] })).toBe(
        idOf({ loginFrom: '203.0.113.9', tunnels: [unused] }),
      );
    });
  });

  it.each([
    ['destroy', (facts: Facts) => planDestroy(closed, facts, { snapshot: false })],
    [
      'a removal',
      (facts: Facts) =>
        planApply(
          withNodes(closed, (nodes) => nodes.slice(0, 2)),
          facts,
        ),
    ],
  ])('outlast %s while a container uses them', (_, planOn) => {
    const kept = planOn(applied(REDIS));
    expect(['consul_ports', 'user_ports'].map((list) => written(kept, list, 'docker03'))).toEqual([
      [''],
      ['6379'],
    ]);
    expect(english(kept.issues.find(({ code }) => code === 'private-kept')?.hint ?? '')).toContain(
      '--remove',
    );
    const guards = stepsOfKind(planOn(applied()), 'api-guard').filter(({ host }) => host === 'docker03');
    expect(guards.map(({ action }) => action)).toMatchObject([{ on: false }]);
  });
});

it('close the resolver in an export too', () => {
  const dns = { containers: true, hosts: false, resolver: true as const, upstream: [], search: [] };
  const scriptOf = (topology: Topology) =>
    exportTopology(topology, 'scripts').find(({ path }) => /docker01\/.*guard\.sh$/.test(path))?.content;
  expect(scriptOf({ ...closed, dns })).toMatch(/^dns_address='?172.17.0.1/m);
  expect(scriptOf(closed)).toMatch(/^dns_address=''/m);
});

it.each(['scripts', 'compose', 'config', 'ansible'] as const)('are in the export %s', (format) => {
  const script = exportTopology(closed, format).find(({ path }) => /docker01\/.*guard\.sh$/.test(path));
  expect(script?.content).toBe(
    guardFiles(places, { bridge: 'docker0', api: false, private: RULES })[0].content,
  );
});
