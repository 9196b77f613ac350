/** Hosts behind NAT: their local route, their public addresses, and Docker's networks that cover other members. */
import type Docker from 'dockerode';
import { describe, expect, it, vi } from 'vitest';
import type { InspectedHost } from '../../../src/main/capabilities/contract.js';
import { localAddressFacts } from '../../../src/main/capabilities/port-guard/local-address-facts.js';
import { sections } from '../../../src/main/host/script-sections.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { readCoveringNetworks } from '../../../src/main/probes/covered-members.js';
import { Passes } from '../../../src/main/probes/tcp-trials.js';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import type { LocalAddressFacts } from '../../../src/shared/plan/capability-data/port-guard.js';
import { desiredOn } from '../../../src/shared/plan/discovered.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { outageOn } from '../../../src/shared/probes/dns-outage.js';
import { hasPublicAddress } from '../../../src/shared/probes/host-addresses.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { onEach } from '../plan/moving.js';
import { deployed, servers } from '../plan/six-hosts.js';

const topology = servers(3);
const [first, second] = topology.hosts as [Host, Host];
const places = guardLayout(topology.id, topology.workdir);
const [PUBLIC, FORMER, PRIVATE] = [first.advertise, '203.0.113.9', '10.0.4.11'];
const addresses = [{ interface: 'eth0', address: PRIVATE, private: true }];

/** Returns running hosts, of which the first is behind NAT. */
function hosts(local?: LocalAddressFacts) {
  const [script, service] = guardFiles(places, {
    bridge: 'docker0',
    api: false,
    local: local?.installed?.addresses,
  });
  const files = (local?.installed ? [script, service, { ...service, path: places.link }] : []).map(
    ({ path, mode, content }) => ({ path, mode, sha256: sha256Hex(content) }),
  );
  const containerApi = { bridgeTrusted: true, guard: 'missing', watched: files.length > 0 } as const;
  return onEach(deployed(topology), (host) =>
    host.host === first.name
      ? {
          ...host,
          addresses,
          workdir: { ...host.workdir, files: [...host.workdir.files, ...files] },
          containerApi: { ...containerApi, ...(local && { local }) },
        }
      : host,
  );
}

const keeping = (...kept: string[]) => ({ installed: { addresses: kept, api: false }, isSet: true });

/** Returns the addresses of each script that a plan writes, and whether it then sets or removes the guard. */
const guardSteps = ({ steps }: Plan): string[] =>
  steps.flatMap(({ action }) => {
    if (action.kind === 'api-guard') return action.on ? 'set' : 'remove';
    const isScript = action.kind === 'file' && action.path === places.script;
    return isScript ? (/^local_addresses='?([^'\n]*)/m.exec(action.content)?.[1] ?? '?') : [];
  });

describe('the local route', () => {
  // biome-ignore format: one case per line
  it.each<[string, LocalAddressFacts, string[]]>([
    ['gives a host without other rules a guard', { wanted: PUBLIC, isSet: false }, [PUBLIC, 'set']],
    ['is left as it is', { ...keeping(PUBLIC), wanted: PUBLIC }, []],
    ['is repaired', { ...keeping(PUBLIC), wanted: PUBLIC, isSet: false }, ['set']],
    ['stays for the former address during a move', { ...keeping(FORMER), wanted: PUBLIC, former: FORMER }, [`${PUBLIC} ${FORMER}`, 'set', PUBLIC, 'set']],
    ['is added only for a move to a private address', { former: FORMER, isSet: false }, [FORMER, 'set', 'remove']],
    ['goes once an interface has the address', keeping(PUBLIC), ['remove']],
  ])('%s', (_, local, steps) => {
    const plan = planApply(topology, hosts(local));
    expect(guardSteps(plan)).toEqual(steps);
    expect(plan.steps.filter(({ action }) => action.kind.startsWith('container-'))).toEqual([]);
  });

  it('is removed by destroy', () => {
    expect(guardSteps(planDestroy(topology, hosts({ ...keeping(PUBLIC), wanted: PUBLIC })))).toEqual([
      'remove',
    ]);
  });

  it('leaves the checks at the host’s own address', () => {
    const facts = hosts({ wanted: PUBLIC, isSet: false });
    expect(desiredOn({ ...topology, registerContainers: {} }, facts)[0]?.localAddress).toBe(PRIVATE);
  });

  interface Situation {
    readonly route?: string;
    readonly login?: string;
    /** What the test of the host's own agent prints. */
    readonly hairpin?: string;
    readonly facts?: object;
    readonly host?: Partial<Host>;
    readonly other?: Partial<Host>;
  }

  const [HAIRPIN, FLOATING] = ['open 0\ntested 0\n', '10.9.0.1'];
  const forwarded = { outside: PUBLIC, endpoint: `${PUBLIC}:40012` };

  // biome-ignore format: one case per line
  it.each<[string, Situation, string | undefined]>([
    ['is wanted without hairpin', {}, PUBLIC],
    ['is wanted on a new host', { hairpin: HAIRPIN, facts: { agent: undefined, containers: [] } }, PUBLIC],
    ['is wanted for a private address at which SSH logs in', { host: { address: FLOATING, advertise: FLOATING } }, FLOATING],
    ['does not change a host that reaches itself', { hairpin: HAIRPIN }, undefined],
    ['waits if that cannot be tested', { hairpin: '' }, undefined],
    ['waits while the agent is down', { facts: { agent: undefined } }, undefined],
    ['never takes the address of a neighbor', { route: 'dev eth0' }, undefined],
    ['never takes the address of the operator', { login: PUBLIC }, undefined],
    ['never takes another private address', { host: { address: PRIVATE, advertise: FLOATING } }, undefined],
    ['never takes a gateway that forwards SSH', { host: { ssh: { ...first.ssh, port: 2201 } } }, undefined],
    ['never takes a gateway that forwards the tunnel', { host: { tunnel: forwarded } }, undefined],
    ['never takes another host’s endpoint', { other: { tunnel: { ...forwarded, outside: second.advertise } } }, undefined],
    ['never takes another host’s WAN address', { other: { advertiseWan: PUBLIC } }, undefined],
    ['is not added if a reboot would lose it', { facts: { systemd: false } }, undefined],
  ])('%s', async (_, situation, wanted) => {
    const { route = 'via 10.0.4.1 dev eth0', login = '198.51.100.7', hairpin = 'tested 0\n' } = situation;
    const answer = (script: string): string => {
      if (script.includes('SSH_CONNECTION')) return `${login} 40000 ${PRIVATE} 22\n`;
      return script.includes('route get') ? `route ${PUBLIC} ${route} src ${PRIVATE}\n` : hairpin;
    };
    const host = { ...first, address: PUBLIC, ssh: { ...first.ssh, port: 22 }, ...situation.host };
    const all = hosts();
    const listeners = [{ protocol: 'tcp', address: '*', port: 22 }];
    const inspection = {
      connection: { host, script: async (script: string) => ({ stdout: answer(script) }) },
      topology: { ...topology, hosts: [host, { ...second, ...situation.other }] },
      node: desiredOn(topology, all)[0],
      facts: { ...all[first.name], listeners, ...situation.facts },
    };
    const facts = await localAddressFacts(inspection as unknown as InspectedHost, sections(''));
    expect(facts?.wanted).toBe(wanted);
  });
});

it.each<[string, string, string, number, string, boolean]>([
  ['a public advertise address', PUBLIC, PRIVATE, 22, '10.0.4.12', true],
  ['a public SSH address', PRIVATE, PUBLIC, 22, '10.0.4.12', true],
  ['a gateway’s port for SSH', PRIVATE, PUBLIC, 2201, '10.0.4.12', false],
  ['an SSH address that it shares', PRIVATE, PUBLIC, 22, PUBLIC, false],
  ['a port on this computer', PRIVATE, '127.0.0.1', 22, '10.0.4.12', false],
  ['a host name', PRIVATE, 'db.example', 22, '10.0.4.12', false],
])('knows whether a host is public with %s', (_, advertise, address, port, ofOther, isPublic) => {
  const host = { ...first, advertise, address, ssh: { ...first.ssh, port } };
  const seen = { addresses, listeners: [{ protocol: 'tcp', port: 22 }] };
  expect(hasPublicAddress(host, seen, [host, { ...second, address: ofOther }])).toBe(isPublic);
});

it.each<[string, string, string, string[]]>([
  ['takes its packets', 'bridge', 'dev br-0123456789ab src 192.0.2.3', [second.name]],
  ['loses against a narrower route', 'bridge', `via 10.0.4.1 dev eth0 src ${PRIVATE}`, []],
  ['is the host’s real network', 'bridge', `dev br-0123456789ab src ${PUBLIC}`, []],
  ['has no route on the host', 'macvlan', 'dev br-0123456789ab src 192.0.2.3', []],
])('knows whether a network covers a member if it %s', async (_, Driver, route, covered) => {
  const network = {
    Id: '0123456789abcdef',
    Name: 'shop',
    Driver,
    IPAM: { Config: [{ Subnet: `${second.advertise}/32` }] },
  };
  const run = async () => `route ${second.advertise} ${route}\n`;
  const found = await readCoveringNetworks(run, topology, first, [network as Docker.NetworkInspectInfo]);
  expect(found.flatMap(({ hosts: names }) => names)).toEqual(covered);
});

it.each<[string, string[], string[], string | undefined]>([
  ['that the host lacks', [], [], 'former-address'],
  ['that is the host’s own name server', [], ['172.17.0.1'], undefined],
  ['that another bridge has', ['172.17.0.1'], [], undefined],
])('judges a container that asks the usual bridge address, %s', (_, further, upstream, cause) => {
  const address = '172.18.0.1';
  const outage = outageOn({
    address,
    formerAddresses: [],
    bridge: { interface: 'docker0', address, subnet: '172.18.0.0/16' },
    hostAddresses: [address, ...further],
    upstream,
    optedIn: [{ name: 'web', servers: ['172.17.0.1'] }],
  });
  expect(outage?.cause).toBe(cause);
});

it('repeats a trial that has passed only after an hour, or after it was away', ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [passes, connection] = [new Passes(), {} as HostConnection];
  const due = (...trials: string[]) => [...passes.due(connection, trials)];
  expect(due('db', 'web', 'cache')).toEqual(['db', 'web', 'cache']);
  for (const trial of ['db', 'web']) passes.record(connection, trial);
  vi.advanceTimersByTime(59 * 60_000);
  expect(due('db', 'cache')).toEqual(['cache']);
  expect(due('db', 'web')).toEqual(['web']);
  vi.advanceTimersByTime(60_000);
  expect(due('db')).toEqual(['db']);
});
