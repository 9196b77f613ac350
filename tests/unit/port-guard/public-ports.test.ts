/** The key `publicPorts` in documents, edits and plans. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { firstService } from '../../../src/shared/capabilities/registrar/labels/first-service.js';
import { clusterValues, spellingFor } from '../../../src/shared/features/pull/values.js';
import type { LabeledPortFacts } from '../../../src/shared/plan/capability-data/port-guard.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { publicPortsText } from '../../../src/shared/plan/request/edits.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology, serialiseTopology } from '../../../src/shared/topology/index.js';
import { withAdmitted, withPrivatePorts } from '../../../src/shared/topology/private-port-edits.js';
import { withoutPublicPorts, withPublicPorts } from '../../../src/shared/topology/public-port-edits.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { onEach } from '../plan/moving.js';
import { deployed, servers } from '../plan/six-hosts.js';

const read = (keys: string) =>
  readTopology(`${serialiseTopology(servers(3))}registerContainers: true\n${keys}\n`);

function topologyWith(keys = ''): Topology {
  const { topology, findings } = read(keys);
  if (topology === undefined) throw new Error(JSON.stringify(findings));
  return topology;
}

describe('in a document', () => {
  it('an empty list differs from an absent key, also when it is written again or pulled', () => {
    const empty = topologyWith('publicPorts: []');
    expect(readTopology(serialiseTopology(empty)).topology?.publicPorts).toEqual([]);
    expect(clusterValues(empty, spellingFor(empty))['publicPorts']).toEqual([]);
    expect(topologyWith()).not.toHaveProperty('publicPorts');
  });

  it.each([
    ['publicPorts: [8080, 7000-7099]', []],
    ['publicPorts: [consul]', ['bad-public-port']],
    ['publicPorts: [8080/tcp]', ['bad-public-port']],
    ['publicPorts: [{ port: 80, from: [192.0.2.1] }]', ['bad-public-port']],
    ['publicPorts: [8080]\nprivatePorts: [8000-8100]', ['public-and-private']],
    ['publicPorts: [8000-8100]\nprivatePorts: [{ port: 8080, from: [192.0.2.9] }]', ['public-and-private']],
    ['publicPorts: [8000-9000]\nprivatePorts: [consul]', ['public-and-private']],
  ])('%j has the errors %j', (keys, codes) => {
    const errors = read(keys).findings.filter(({ severity }) => severity === 'error');
    expect(errors.map(({ code }) => code)).toEqual(codes);
  });

  it.each([
    [2, '', true],
    [2, 'privatePorts: []', false],
    [1, '', false],
  ])('a port of Consul in format %i with %j is also private: %s', (format, keys, isPrivate) => {
    const text = serialiseTopology(servers(3)).replace('raftyard: 1', `raftyard: ${format}\n${keys}`);
    const { findings } = readTopology(`${text}registerContainers: true\npublicPorts: [8301]\n`);
    expect(findings.some(({ code }) => code === 'public-and-private')).toBe(isPrivate);
  });
});

describe('an edit', () => {
  const TEXT = 'raftyard: 1\nname: shop\npublicPorts:\n  - 8080 # the site\n  - 7000-7099\n';

  it('writes the key even if no port stays open, and keeps it when the last port closes', () => {
    expect(parse(withPublicPorts('name: shop\n', [])).publicPorts).toEqual([]);
    expect(parse(withoutPublicPorts('publicPorts: [8080]\n', ['8080'])).publicPorts).toEqual([]);
    expect(withoutPublicPorts('name: shop\n', ['8080'])).toBe('name: shop\n');
  });

  it('adds only what is missing, and splits a range', () => {
    expect(withPublicPorts(TEXT, ['7005', '9000'])).toBe(`${TEXT}  - 9000\n`);
    expect(parse(withoutPublicPorts(TEXT, ['7001'])).publicPorts).toEqual([8080, 7000, '7002-7099']);
  });

  it('that makes a port private takes it out of the public ones', () => {
    for (const text of [withPrivatePorts(TEXT, ['8080']), withAdmitted(TEXT, '8080', ['192.0.2.9'])])
      expect(parse(text)).toMatchObject({ publicPorts: ['7000-7099'], privatePorts: [expect.anything()] });
  });
});

describe('a plan', () => {
  const labeled = (container: string, ...ports: number[]) => ({
    container,
    isRunning: true,
    ports: ports.map((port) => ({ port, protocol: 'tcp' as const })),
  });
  const BUSY = { published: [labeled('site', 80, 8080), labeled('db', 5432)] };
  const closing = (...publicPorts: string[]) => ({
    installed: { publicPorts, spared: [], admitted: [], bridges: [], api: false },
    named: ['5432/tcp', '80/tcp', '8080/tcp'],
  });

  /** @param first the labeled ports of the first host @param others those of the other two */
  const factsWith = (first: Partial<LabeledPortFacts>, others: Partial<LabeledPortFacts> = {}): Facts =>
    onEach(deployed(servers(3)), (host) => ({
      ...host,
      containerApi: {
        bridge: { interface: 'docker0', address: '172.17.0.1' },
        bridgeTrusted: true,
        guard: 'missing',
        watched: false,
        private: { state: 'missing', bridges: [] },
        labeled: { isSet: true, ...(host.host === 'docker01' ? first : { published: [], ...others }) },
      },
    }));

  const issuesOf = (keys: string, facts: Facts) =>
    planApply(topologyWith(keys), facts)
      .issues.filter(({ code }) => /^(public-ports-needed|labeled-ports-(close|open))$/.test(code))
      .map((issue) => ({ ...issue, message: english(issue.message), hint: english(issue.hint ?? '') }));

  it('is blocked before it first closes a port in use, and prints both choices', () => {
    const [blocker, ...others] = issuesOf('', factsWith(BUSY, { published: [labeled('site', 8080)] }));
    expect(others).toEqual([]);
    expect(blocker).toMatchObject({
      severity: 'blocker',
      ports: [
        { entry: '5432', containers: ['db'] },
        { entry: '8080', containers: ['site'] },
      ],
    });
    expect(blocker?.message).toContain('site (8080) on docker01, docker02, docker03; db (5432) on docker01');
    const lines = blocker?.hint.split('\n').slice(1) ?? [];
    expect(lines.map((line) => topologyWith(line).publicPorts)).toEqual([['5432', '8080'], []]);
    expect(issuesOf(lines[0] ?? '', factsWith(BUSY))).toEqual([]);
  });

  // biome-ignore format: one case per line
  it.each<[string, string, Facts, string[]]>([
    ['idle hosts need no key', '', factsWith({ published: [] }), []],
    ['80, 443 and private ports need none', 'privatePorts: [5432]', factsWith({ published: [labeled('all', 80, 443, 5432)] }), []],
    ['a port that is closed already needs none', '', factsWith({ ...BUSY, ...closing() }, closing()), []],
    ['a host that cannot close ports needs none', '', onEach(factsWith(BUSY), (host) => ({ ...host, systemd: false })), []],
    ['unread containers are not taken for none', '', factsWith({}), ['blocker public-ports-needed']],
    ['nor are they with the key', 'publicPorts: []', factsWith({}, closing()), ['confirm labeled-ports-close']],
    ['a busy host that joins needs the key', '', factsWith(BUSY, closing()), ['blocker public-ports-needed']],
    ['and then a confirmation', 'publicPorts: [8080]', factsWith(BUSY, closing('8080')), ['confirm labeled-ports-close']],
    ['a deleted key closes no site', '', factsWith({ ...BUSY, ...closing('8080') }), ['blocker public-ports-needed']],
    ['a deleted entry is announced', 'publicPorts: []', factsWith({ ...BUSY, ...closing('8080') }), ['warning labeled-ports-close']],
    ['a new entry needs a confirmation', 'publicPorts: [5000-6000]', factsWith({ ...BUSY, ...closing() }), ['confirm labeled-ports-open']],
  ])('%s', (_, keys, facts, expected) => {
    expect(issuesOf(keys, facts).map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
  });

  it('says that the lines may lack the ports of an unreachable host', () => {
    const docker03 = {
      host: 'docker03',
      reachable: false,
      error: { code: 'host-unreachable', message: 'down', retryable: true },
    };
    const [blocker] = issuesOf('', { ...factsWith(BUSY), docker03 } as Facts);
    expect(blocker?.message).toContain('The containers of docker03 could not be read');
  });

  it.each([
    ['', '[8080]', 'Close labeled ports to the internet, except 8080'],
    ['[]', '[8080]', 'Open port 8080 to the internet'],
    ['[7000-7099]', '[7000-7009, 80]', 'Close port 7010-7099 to the internet'],
    ['[8080]', '[9090]', 'Open port 9090 to the internet, and close 8080'],
  ])('has a title for the edit from %j to %j', (from, to, title) => {
    const before = topologyWith(from && `publicPorts: ${from}`);
    expect(english(publicPortsText(before, topologyWith(`publicPorts: ${to}`), { issues: [] }))).toBe(title);
  });
});

it('the first example explains its closed port, unless that is public', () => {
  const lastTitle = (keys: string): string =>
    english(
      firstService(topologyWith(`dns: { containers: true, resolver: true }\n${keys}`)).at(-1)?.title ?? '',
    );
  expect(lastTitle('')).toContain('cannot open port 8080');
  expect(lastTitle('publicPorts: [8080]')).toContain('request it');
});

it('the first example says nothing of the internet if all hosts have private addresses', () => {
  const rented = topologyWith('dns: { containers: true, resolver: true }');
  const hosts = rented.hosts.map((host, index) => ({ ...host, address: `10.0.0.${index + 1}` }));
  expect(english(firstService({ ...rented, hosts }).at(-1)?.title ?? '')).toContain('request it');
});
