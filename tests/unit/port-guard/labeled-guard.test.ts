/** The steps that give a host with a registrar its guard, change it and remove it, and the guard in exports. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { InspectedHost } from '../../../src/main/capabilities/contract.js';
import { labeledPortFacts } from '../../../src/main/capabilities/port-guard/labeled-facts.js';
import { isLeftover } from '../../../src/main/capabilities/port-guard/owner.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import type { InspectedContainer } from '../../../src/shared/capabilities/registrar/labels/types.js';
import type { LabeledRules } from '../../../src/shared/desired/labeled-ports.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { exportTopology } from '../../../src/shared/export/index.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type {
  LabeledPortFacts,
  PrivatePortFacts,
} from '../../../src/shared/plan/capability-data/port-guard.js';
import { portsToAccept } from '../../../src/shared/plan/closing-ports.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { container } from '../container-labels/container.js';
import { onEach } from '../plan/moving.js';
import { deployed, servers } from '../plan/six-hosts.js';

const plain = servers(3);
const registering: Topology = { ...plain, registerContainers: {} };
const places = guardLayout(plain.id, plain.workdir);
const RULES: LabeledRules = {
  publicPorts: [],
  spared: ['22'],
  admitted: ['192.0.2.1', '192.0.2.2', '192.0.2.3'],
  bridges: [],
};
const DB = [
  {
    container: 'db',
    isRunning: false,
    ports: [
      { port: 5432, protocol: 'tcp' as const },
      { port: 80, protocol: 'tcp' as const },
    ],
  },
];

interface Found {
  readonly rules?: LabeledRules;
  readonly labeled?: Partial<LabeledPortFacts>;
  readonly ways?: Partial<PrivatePortFacts>;
  readonly host?: Partial<ReachableFacts>;
  readonly isPublic?: boolean;
}

/** Returns running hosts. With `rules`, they have that guard. */
function hosts({
  rules,
  labeled = { published: [] },
  ways,
  host: change,
  isPublic = true,
}: Found = {}): Facts {
  const [script, service] = guardFiles(places, { bridge: 'docker0', api: false, labeled: rules });
  const files = (rules === undefined ? [] : [script, service, { ...service, path: places.link }]).map(
    ({ path, mode, content }) => ({ path, mode, sha256: sha256Hex(content) }),
  );
  return onEach(deployed(plain), (host) =>
    host.agent === undefined
      ? host
      : {
          ...host,
          workdir: { ...host.workdir, files: [...host.workdir.files, ...files] },
          containerApi: {
            bridge: { interface: 'docker0', address: '172.17.0.1' },
            bridgeTrusted: true,
            guard: 'missing',
            watched: rules !== undefined,
            private: { state: 'missing', bridges: [], sshPort: 22, ...ways },
            labeled: {
              isSet: rules !== undefined,
              ...(!isPublic && { isPrivate: true as const }),
              ...(rules && { installed: { ...rules, api: false } }),
              ...labeled,
            },
          },
          ...change,
        },
  );
}

/** Returns the values of a list in each script that a plan writes on the first host. */
const written = ({ steps }: Plan, list: string): string[] =>
  steps.flatMap(({ host, action }) =>
    host === 'docker01' && action.kind === 'file' && action.path === places.script
      ? (new RegExp(`^${list}='?([^'\n]*)`, 'm').exec(action.content)?.[1] ?? '?')
      : [],
  );

const guardSteps = ({ steps }: Plan): boolean[] =>
  steps.flatMap(({ host, action }) => (host === 'docker01' && action.kind === 'api-guard' ? action.on : []));

const issuesOf = ({ issues }: Plan): string[] =>
  issues.flatMap(({ host, severity, code }) =>
    host === 'docker01' && /^(labeled|private)-/.test(code) ? `${severity} ${code}` : [],
  );

describe('a host with a registrar', () => {
  it('gets its guard before the registrar starts, and its agent restarts only to end streaming', () => {
    const plan = planApply({ ...registering, publicPorts: ['8080'] }, hosts());
    expect(
      ['public_ports', 'spared_ports', 'labeled_admitted'].flatMap((list) => written(plan, list)),
    ).toEqual(['8080', '22', RULES.admitted.join(' ')]);
    const kinds = plan.steps.flatMap(({ host, action }) => (host === 'docker01' ? action.kind : []));
    expect(kinds.filter((kind) => /^(api-guard|registrar-run|container-)/.test(kind))).toEqual([
      'api-guard',
      'container-replace',
      'registrar-run',
    ]);
    const restart = plan.steps.find(({ action }) => action.kind === 'container-replace');
    expect(JSON.stringify(restart?.after)).toContain('use_streaming_backend');
  });

  it.each<[string, Found, boolean[]]>([
    ['nothing if it has the rules', {}, []],
    ['them again if they are missing', { labeled: { isSet: false } }, [true]],
    [
      'them without an old address',
      { rules: { ...RULES, admitted: [...RULES.admitted, '192.0.2.9'] } },
      [true],
    ],
  ])('gets %s', (_, found, steps) => {
    expect(guardSteps(planApply(registering, hosts({ rules: RULES, ...found })))).toEqual(steps);
  });

  const listener = (port: number, process: string) => ({
    protocol: 'udp' as const,
    address: '0.0.0.0',
    port,
    process,
  });
  const tunnel = (port: number) => ({
    tunnels: [{ name: 'vpn', ports: [port], exact: false, carries: 'login' as const, networks: [] }],
  });
  const withTunnel = { ...RULES, spared: ['22', '51820'] };

  // biome-ignore format: one case per line
  it.each<[string, Found, string[]]>([
    ['every port of sshd', { host: { listeners: [listener(2222, 'sshd')] } }, ['22 2222']],
    ['the host’s tunnel', { ways: tunnel(51_820), host: { listeners: [listener(51_820, 'wg')] } }, ['22 51820']],
    ['a container that has begun to carry the login', { rules: RULES, ways: tunnel(51_820), host: { listeners: [listener(51_820, 'docker-proxy')] } }, ['22 51820']],
    ['that container while this login takes another way', { rules: withTunnel, host: { listeners: [listener(51_820, 'docker-proxy')] } }, []],
    ['no tunnel that is gone', { rules: withTunnel }, ['22']],
    ['a program’s new port without a change of the script', { rules: RULES, ways: tunnel(40_000), host: { listeners: [listener(40_000, 'wg')] } }, []],
  ])('spares %s', (_, found, spared) => {
    expect(written(planApply(registering, hosts(found)), 'spared_ports')).toEqual(spared);
  });

  it.each<[string, Found]>([
    ['systemd', { host: { systemd: false } }],
    ['a packet filter', { ways: { state: 'impossible' } }],
  ])('is only named if it lacks %s', (_, found) => {
    const plan = planApply(registering, hosts({ ...found, labeled: { published: DB } }));
    expect([guardSteps(plan), issuesOf(plan)]).toEqual([[], ['warning labeled-unguarded']]);
    expect(plan.issues.filter(({ severity }) => severity === 'blocker')).toEqual([]);
  });
});

describe.each<[string, (facts: Facts) => Plan]>([
  ['a document without the registrar', (facts) => planApply(plain, facts)],
  ['destroy', (facts) => planDestroy(registering, facts, {})],
])('%s', (_, planOn) => {
  // biome-ignore format: one case per line
  it.each<[string, Found, boolean[], string[], string[]]>([
    ['removes a guard whose ports nobody uses', {}, [false], [], []],
    ['keeps a port in use closed', { labeled: { published: DB } }, [true], ['5432/tcp'], ['warning private-kept']],
    ['keeps all closed if the containers are unknown', { labeled: { named: ['6379/tcp'] } }, [true], ['6379/tcp'], ['warning private-kept']],
    ['changes nothing the second time', { rules: { ...RULES, kept: ['5432/tcp'] }, labeled: { published: DB } }, [], [], ['warning private-kept']],
    ['keeps no port that the guard has released since', { rules: { ...RULES, kept: ['5432/tcp'] }, labeled: { published: DB, named: [] } }, [false], [], []],
    ['names the ports that open on a host without a public address', { labeled: { published: DB }, isPublic: false }, [false], [], ['warning labeled-released']],
  ])('%s', (_, found, steps, kept, issues) => {
    const plan = planOn(hosts({ rules: RULES, ...found }));
    expect([guardSteps(plan), written(plan, 'kept_ports'), issuesOf(plan)]).toEqual([steps, kept, issues]);
  });
});

describe('the containers of a host with a guard', () => {
  const SITE = [container('site', { env: ['SERVICE_NAME=site'] })];
  const RIVALS = [
    {
      ...container('old', { labels: { SERVICE_NAME: 'old' } }),
      State: { Running: false },
      HostConfig: { PortBindings: { '80/tcp': [{ HostIp: '', HostPort: '8080' }] } },
    },
    container('unlabeled'),
  ];
  const GITEA = [
    container('gitea', { labels: { SERVICE_3000_NAME: 'git' }, ports: { '3000/tcp': 3000, '22/tcp': 2222 } }),
  ];
  const routed = (one: InspectedContainer): InspectedContainer => ({
    ...one,
    NetworkSettings: { ...one.NetworkSettings, Networks: { routed: { GlobalIPv6Address: '2001:db8::2' } } },
  });
  const labels = { SERVICE_NAME: 'db' };
  const ROUTED = [routed(container('db', { labels }))];
  const reading = (variables: boolean): Topology => ({ ...plain, registerContainers: { variables } });

  /** @param named the guard's present list */
  async function found(
    topology: Topology,
    all: readonly InspectedContainer[],
    named: string,
    address = '2: eth0    inet 192.168.130.5/24',
  ): Promise<Found> {
    const engine = {
      containers: async () => all.map(({ Id }) => ({ Id, Ports: [{ PublicPort: 8080 }] })),
      container: async (id: string) => all.find(({ Id }) => Id === id),
    };
    const output = sections(`labeled=installed\nnamed_ports=${named}\naddr=${address}\n`);
    const host = { connection: { host: topology.hosts[0] }, facts: { addresses: [], listeners: [] } };
    const facts = await labeledPortFacts(
      { ...host, topology, engine, output } as unknown as InspectedHost,
      output,
      false,
    );
    const { installed: _, isSet: __, ...labeled } = facts ?? {};
    return { rules: RULES, labeled };
  }

  const portIssues = ({ issues }: Plan): string[] =>
    issues.flatMap(({ severity, code }) =>
      /^(public|labeled)-ports-/.test(code) ? `${severity} ${code}` : [],
    );

  // biome-ignore format: one case per line
  it.each<[string, Topology, InspectedContainer[], string, string[]]>([
    ['need a confirmation if a plan begins to read variables', reading(true), SITE, '', ['confirm labeled-ports-close']],
    ['need one for a further port of a labeled container', registering, GITEA, '3000/tcp', ['confirm labeled-ports-close']],
    ['need nothing if that port is public', { ...registering, publicPorts: ['2222'] }, GITEA, '3000/tcp', []],
    ['need nothing once it is closed', registering, GITEA, '2000-2300/tcp now:3000/tcp', []],
    ['need one for a public address of their own', registering, ROUTED, '8080/tcp', ['confirm labeled-ports-close']],
    ['need nothing once that is closed', registering, ROUTED, '8080/tcp at:2001:db8::2 via:8080=80/tcp=2001:db8::2', []],
    ['need a confirmation for it with publicPorts', { ...reading(true), publicPorts: [] }, SITE, '', ['confirm labeled-ports-close']],
    ['need one if a plan stops reading variables', reading(false), SITE, '8080/tcp', ['confirm labeled-ports-open']],
    ['need nothing if variables stay on', reading(true), SITE, '8080/tcp', []],
    ['need nothing if they stay off', reading(false), SITE, '', []],
    ['need nothing for a port that an unlabeled one has taken', registering, RIVALS, '', []],
  ])('%s', async (_, topology, all, named, issues) => {
    expect(portIssues(planApply(topology, hosts(await found(topology, all, named))))).toEqual(issues);
  });

  it.each([
    ['only port 80', [routed(container('db', { labels, ports: { '80/tcp': 80 } }))], ['addresses']],
    ['nothing', [routed(container('db', { labels, ports: {} }))], ['addresses']],
    [
      'a port of another’s network',
      [container('db', { labels, network: 'container:vpn' }), routed(container('vpn'))],
      ['8080', 'addresses'],
    ],
  ])('need consent to close a public address if they publish %s', async (_, all, ports) => {
    const { issues } = planApply(registering, hosts(await found(registering, all, '80/tcp 8080/tcp')));
    expect([...new Set(issues.flatMap(portsToAccept))]).toEqual(ports);
  });

  it('need that consent for a host’s first rules although its registrar stays', async () => {
    const { labeled = {} } = await found(registering, [routed(container('db', { labels, ports: {} }))], '');
    const host = { registrar: { program: 'current' } } as Partial<ReachableFacts>;
    expect(planApply(registering, hosts({ labeled, host })).issues.flatMap(portsToAccept)).toContain(
      'addresses',
    );
  });

  it('stay reachable through a tunnel of any name, also while it is down', () => {
    const tunnels = ['wg0', 'gateway', 'IPsec'].map((name) => ({
      name,
      ports: [],
      exact: true,
      networks: [],
    }));
    const up = onEach(hosts({ ways: { tunnels } }), (host) => ({
      ...host,
      addresses: [
        ...host.addresses,
        ...['wg0', 'gateway'].map((name) => ({ interface: name, address: '10.9.0.1', private: true })),
      ],
    }));
    expect(written(planApply(registering, up), 'labeled_tunnels')).toEqual(['gateway']);
    expect(guardSteps(planApply(registering, hosts({ rules: { ...RULES, tunnels: ['gateway'] } })))).toEqual(
      [],
    );
  });

  it('need a confirmation for any port if they cannot be read', () => {
    const { issues } = planApply(registering, hosts({ rules: RULES, labeled: {} }));
    expect(issues.flatMap(portsToAccept)).toEqual(['*']);
  });

  it.each([
    ['2: eth0    inet 192.168.130.5/17 brd 192.168.255.255', ['2222', '3000']],
    ['2: eth0    inet 192.168.130.5/16', []],
    ['2: eth0    inet 192.168.30.5/17', []],
    ['5: docker0    inet 192.168.128.1/17', []],
  ])('close to the other customers of Linode only after a confirmation: %s', async (address, ports) => {
    const seen = await found(registering, GITEA, '2222/tcp 3000/tcp', address);
    const plan = planApply(registering, hosts(seen));
    expect(plan.issues.flatMap(portsToAccept)).toEqual(ports);
    if (ports.length === 0) return;
    const hint = plan.issues.flatMap((one) =>
      one.code === 'labeled-shared-network' && one.hint ? english(one.hint) : [],
    );
    expect(hint).toEqual([expect.stringMatching(/^(?!.*publicPorts).*privatePorts.*port: 2222, from/)]);
    expect(written(plan, 'private_networks')[0]).toContain(' 192.168.0.0/17 192.168.255.0/24 ');
    expect(written(plan, 'private_networks')[0]).not.toContain('fe80:');
    const again = planApply(registering, hosts({ ...seen, rules: { ...RULES, hasSharedNetwork: true } }));
    expect([again.issues.flatMap(portsToAccept), guardSteps(again)]).toEqual([[], []]);
  });

  it('need nothing while a registrar with the document’s settings releases a port', async () => {
    const host = { registrar: { program: 'current' } } as Partial<ReachableFacts>;
    const facts = hosts({ ...(await found(reading(false), SITE, '8080/tcp')), host });
    expect(portIssues(planApply(reading(false), facts))).toEqual([]);
  });

  it.each<[string, InspectedContainer[], string, string[]]>([
    ['no port that an unlabeled one has taken', RIVALS, '', []],
    ['no port that is open', SITE, '', []],
    ['a port that variables have closed', SITE, '8080/tcp', ['8080/tcp']],
  ])('keep %s without the registrar', async (_, all, named, kept) => {
    const removal = planApply(plain, hosts(await found(plain, all, named)));
    expect(written(removal, 'kept_ports')).toEqual(kept);
    for (const topology of [reading(true), reading(false)]) {
      const destroy = planDestroy(topology, hosts(await found(topology, all, named)), {});
      expect(written(destroy, 'kept_ports')).toEqual(kept);
    }
  });
});

describe('the guard that a destroyed cluster has left', () => {
  const left = (publicPorts: string[], foreign: object = { isLeftover: true }) => {
    const ways = { foreign: { cluster: 'ffffffff', ports: ['5432/tcp'], ...foreign } };
    const facts = hosts({
      rules: { ...RULES, kept: ['5432/tcp'] },
      labeled: { published: DB, isSet: false },
      ways,
    });
    const marked = onEach(facts, (host) =>
      host.containerApi ? { ...host, containerApi: { ...host.containerApi, leftovers: ['ffffffff'] } } : host,
    );
    return { facts: marked, plan: planApply({ ...registering, publicPorts }, marked) };
  };

  it('is taken over, and a port of it opens only after a confirmation', () => {
    const { plan } = left([]);
    expect(issuesOf(plan)).toEqual(['note private-kept']);
    expect(plan.steps.map(({ action }) => action)).toContainEqual(
      expect.objectContaining({ replaces: ['ffffffff'] }),
    );
    expect(left(['5432']).plan.issues.map(({ code }) => code)).toContain('labeled-ports-open');
  });

  it.each<[Partial<Topology>, string]>([
    [{}, 'conflict private-kept'],
    [{ privatePorts: ['6379'] }, 'note private-kept'],
    [{ publicPorts: ['6379'] }, 'note private-kept'],
  ])('keeps a private port in use until the document names it: %j', (settings, issue) => {
    const ways = {
      foreign: { cluster: 'ffffffff', ports: ['6379'], isLeftover: true as const },
      installed: { api: false, consul: [], ports: ['6379'], admitted: ['192.0.2.9'], bridges: [] },
      published: [{ container: 'redis', ports: ['6379'] }],
    };
    expect(issuesOf(planApply({ ...registering, ...settings }, hosts({ ways })))).toContain(issue);
  });

  it('is not touched by a destroy of another cluster, nor taken from one that runs', () => {
    expect(guardSteps(planDestroy(registering, left([]).facts, {}))).toEqual([]);
    expect(issuesOf(left([], {}).plan)).toEqual(['conflict private-kept']);
  });

  it.each([
    ['labeled=installed\nkept_ports=5432/tcp', true],
    ['user_ports=5432', true],
    ['labeled=installed', false],
    ['user_ports=5432\nconsul_ports=8300', false],
    ['user_ports=5432\nguards_api=yes', false],
  ])('is known by its script: %j', (lines, expected) => {
    expect(isLeftover(sections(`owner=raftyard_private_ffffffff\n${lines}\n`))).toBe(expected);
  });
});

it('opens a kept port that becomes public', () => {
  const facts = hosts({ rules: { ...RULES, kept: ['5432/tcp'] }, labeled: { published: DB } });
  expect(guardSteps(planApply({ ...plain, publicPorts: ['5432'] }, facts))).toEqual([false]);
});

it.each(['scripts', 'compose', 'ansible'] as const)(
  'an export as %s closes labeled ports only in format 2',
  (format) => {
    const scriptsOf = (version: Topology['version']) =>
      exportTopology({ ...registering, version, publicPorts: ['8080'] }, format, {}).filter(({ path }) =>
        path.endsWith('/consul-api-guard.sh'),
      );
    expect(scriptsOf(1)).toEqual([]);
    expect(scriptsOf(2).map(({ content }) => content.match(/^(closes_labeled|public_ports)=.*/gm))).toEqual(
      plain.hosts.slice(0, 3).map(() => ['closes_labeled=yes', 'public_ports=8080']),
    );
  },
);

it('an export spares port 22 and the port of each login', () => {
  const logins = { docker01: { address: '192.0.2.1', user: 'root', port: 2222, uncertain: false } };
  const files = exportTopology({ ...registering, version: 2 }, 'scripts', { logins });
  expect(files.flatMap(({ content }) => content.match(/^spared_ports=.*/m) ?? [])).toEqual([
    "spared_ports='22 2222'",
    'spared_ports=22',
    'spared_ports=22',
  ]);
});

it('the playbook skips the guard on a host that cannot have it, unless the document asks for rules', () => {
  const textOf = (keys: Partial<Topology>, name: RegExp): string =>
    exportTopology({ ...registering, version: 2, ...keys }, 'ansible', {})
      .flatMap(({ path, content }) => (name.test(path) ? content : []))
      .join('');
  expect(textOf({}, /\.ya?ml$/)).toContain('raftyard_guard_optional: true');
  for (const keys of [{ privatePorts: ['5432'] }, { api: 'containers' as const }])
    expect(textOf(keys, /\.ya?ml$/)).not.toContain('raftyard_guard_optional: true');
  const plays: { tasks: { name: string; when?: string }[] }[] = parse(
    textOf({}, /(^|\/)(site|playbook)\.ya?ml$/),
  );
  const guard = plays
    .flatMap(({ tasks }) => tasks)
    .find(({ name }) => name.startsWith('Block remote access'));
  expect(guard?.when).toBe(
    'raftyard_guard_script is defined and not (raftyard_guard_optional is defined and raftyard_guard_possible.rc != 0)',
  );
});
