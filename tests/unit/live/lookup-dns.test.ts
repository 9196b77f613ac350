import { describe, expect, it } from 'vitest';
import {
  type DnsAccess,
  type DnsReply,
  explain,
  instanceKey,
  type RegisteredInstance,
  sharedEndpointNotes,
} from '../../../src/shared/live/index.js';
import { type DnsEvidence, expectedInDns, judgeDns } from '../../../src/shared/live/lookup-dns.js';
import { hasDomain } from '../../../src/shared/live/lookup-name.js';

const instance = (n: number, more: Partial<RegisteredInstance> = {}): RegisteredInstance => ({
  node: `node${n}`,
  id: `web-${n}`,
  address: `10.0.0.${n}`,
  port: 80,
  tags: n === 1 ? ['v1'] : [],
  nodeChecks: [],
  checks: [],
  ...more,
});
const WEB = [instance(1), instance(2)];
const URL_ADDRESS = 'http://10.0.0.9';
const withUrl = (n: number) => instance(n, { address: URL_ADDRESS });
const withCheck = (n: number, status: 'warning' | 'critical') =>
  instance(n, { nodeChecks: [{ id: 'disk', name: 'disk', status, output: '' }] });
const keys = (...numbers: number[]) => new Set(numbers.map((n) => instanceKey(instance(n))));
const SETTINGS = {
  domain: 'consul',
  address: '127.0.0.1',
  port: 8600,
  onlyPassing: false,
  recordLimit: 0,
  udpLimit: 3,
  allowStale: true,
};

interface Scene {
  /** The instances in the answer, its status, or why DNS was not queried. */
  readonly dns: readonly number[] | 'NXDOMAIN' | 'SERVFAIL' | 'alias' | 'by address' | 'closed port';
  readonly acl?: Partial<DnsAccess>;
  readonly needsDns?: boolean;
  readonly needsDnsHere?: boolean;
  readonly settings?: Partial<typeof SETTINGS>;
  readonly outdated?: ReadonlySet<string>;
  readonly tag?: string;
  readonly isQuery?: boolean;
  readonly knowsSettings?: boolean;
  readonly hasLeader?: boolean;
  readonly registered?: readonly RegisteredInstance[];
}

function repliesOf(dns: Scene['dns']): DnsReply[] {
  if (dns === 'by address' || dns === 'closed port') return [];
  if (dns === 'alias') {
    const answers = [{ name: 'web', type: 'CNAME', ttl: 0, data: `${URL_ADDRESS}.` }];
    return [{ type: 'A', status: 'NOERROR', answers, additional: [], ms: 1 }];
  }
  const [status, numbers] = typeof dns === 'string' ? [dns, []] : ['NOERROR', dns];
  const answers = numbers.map((n) => ({ name: 'web', type: 'A', ttl: 0, data: `10.0.0.${n}` }));
  return [{ type: 'A', status, answers, additional: [], ms: 1 }];
}

function evidenceOf({
  dns,
  needsDns = true,
  outdated = keys(),
  registered = WEB,
  ...scene
}: Scene): DnsEvidence {
  const acl = scene.acl ? { tokenless: null, dnsToken: false, ...scene.acl } : null;
  const [tag, settings, replies] = [scene.tag ?? null, { ...SETTINGS, ...scene.settings }, repliesOf(dns)];
  const isPassing = ({ tags, nodeChecks }: RegisteredInstance) =>
    nodeChecks.length === 0 && (tag === null || tags.includes(tag));
  const passing = scene.hasLeader === false ? null : new Set(registered.filter(isPassing).map(instanceKey));
  return {
    name: 'web.service.consul',
    node: 'node1',
    question: scene.isQuery
      ? { kind: 'query', query: 'web', datacenter: null }
      : { kind: 'service', service: 'web', tag, datacenter: null, srv: false },
    settings,
    dns: { replies, ...(dns === 'by address' && { unavailable: true }) },
    instances: explain(registered, { tag, settings, replies, passing, acl }),
    acl,
    outdated,
    needsDns,
    needsDnsHere: scene.needsDnsHere ?? false,
    knowsSettings: scene.knowsSettings ?? true,
  };
}

function judged(scene: Scene): string {
  const verdict = judgeDns(evidenceOf(scene));
  return verdict ? [verdict.state, verdict.cause, verdict.visible ?? []].flat().join(' ') : 'fine';
}

const NONE = { tokenless: keys() };
const ALL = { tokenless: keys(1, 2) };
const FIRST = { tokenless: keys(1) };
const REJECTED = { rejected: true };
const later = (acl: Partial<DnsAccess>) => ({ ...acl, dnsToken: true });

it.each<[string, Scene]>([
  ['fine', { dns: [1, 2] }],
  ['fine', { dns: 'by address' }],
  ['fine', { dns: 'by address', acl: ALL }],
  ['fine', { dns: 'by address', acl: NONE, settings: { port: -1 } }],
  ['failed disabled 0', { dns: 'by address', needsDnsHere: true, settings: { port: -1 } }],
  ['fine', { dns: 'by address', needsDnsHere: true }],
  ['fine', { dns: 'NXDOMAIN', acl: NONE, registered: [] }],
  ['failed hidden 0', { dns: 'NXDOMAIN', acl: NONE }],
  ['failed hidden 0', { dns: 'by address', acl: NONE }],
  ['failed hidden 0', { dns: 'closed port', acl: NONE }],
  ['warning hidden', { dns: 'NXDOMAIN', acl: NONE, needsDns: false }],
  ['warning hidden 1', { dns: [1], acl: FIRST }],
  ['warning hidden 1', { dns: 'by address', acl: FIRST }],
  ['failed token-rejected 0', { dns: 'SERVFAIL', acl: REJECTED, needsDns: false }],
  ['failed token-rejected 0', { dns: 'by address', acl: REJECTED, needsDns: false }],
  ['unknown unread', { dns: 'closed port' }],
  ['unknown unread', { dns: 'by address', acl: {} }],
  ['failed unanswered 0', { dns: 'SERVFAIL' }],
  ['failed outdated 0', { dns: 'NXDOMAIN', outdated: keys(1, 2) }],
  ['failed outdated 0', { dns: 'by address', acl: ALL, outdated: keys(1, 2) }],
  // A tag needs only its own instances.
  ['fine', { dns: 'by address', acl: FIRST, tag: 'v1' }],
  ['failed hidden 0', { dns: 'by address', acl: { tokenless: keys(2) }, tag: 'v1' }],
  // A query has failed over to other instances.
  ['warning hidden 3', { dns: 'by address', acl: { tokenless: keys(7, 8, 9) }, isQuery: true }],
  // Records are capped, so they are never counted.
  ['fine', { dns: [1], acl: ALL, settings: { recordLimit: 1 } }],
  ['fine', { dns: [1], acl: later(NONE), settings: { recordLimit: 1 } }],
  ['warning hidden 1', { dns: [1], acl: FIRST, settings: { recordLimit: 1 } }],
  // From Consul 1.17 on, only DNS itself shows what its token reads.
  ['unknown hidden', { dns: 'by address', acl: later(NONE) }],
  ['unknown token-rejected', { dns: 'by address', acl: later(REJECTED) }],
  ['unknown unread', { dns: 'by address', acl: later(ALL) }],
  ['fine', { dns: 'by address', acl: later(ALL), needsDns: false }],
  ['fine', { dns: [1, 2], acl: later(NONE) }],
  ['fine', { dns: [1, 2], acl: later(REJECTED) }],
  ['failed hidden 0', { dns: 'NXDOMAIN', acl: later(ALL) }],
  ['failed token-rejected 0', { dns: 'SERVFAIL', acl: later(ALL), needsDns: false }],
  // An alias to a text that is no name is not an answer.
  ['failed address-invalid 0', { dns: 'by address', registered: [withUrl(1)] }],
  ['failed address-invalid 0', { dns: 'alias', registered: [withUrl(1), withCheck(2, 'critical')] }],
  ['failed address-invalid 0', { dns: 'by address', registered: [withUrl(1), instance(2)], tag: 'v1' }],
  ['failed address-invalid 0', { dns: 'by address', registered: [withUrl(1)], acl: later(NONE) }],
  ['warning address-invalid', { dns: 'by address', registered: [withUrl(1)], needsDns: false }],
  ['warning address-invalid 1', { dns: [2], registered: [withUrl(1), instance(2)] }],
  ['warning address-invalid 0', { dns: 'by address', registered: [withUrl(1), withCheck(2, 'warning')] }],
  ['failed hidden 0', { dns: 'alias', registered: [withUrl(1), instance(2)], acl: FIRST }],
  ['unknown unread 1', { dns: 'by address', registered: [withUrl(1), instance(2)], acl: later(ALL) }],
  ['fine', { dns: 'by address', registered: [instance(1, { address: 'db.example.com' })] }],
  // Only the agent's settings say whether DNS gives an instance that warns.
  ['fine', { dns: 'by address', registered: [withCheck(1, 'warning')] }],
  ['unknown unread', { dns: 'by address', registered: [withCheck(1, 'warning')], knowsSettings: false }],
  ['fine', { dns: 'by address', registered: [withCheck(1, 'warning'), instance(2)], knowsSettings: false }],
])('judges DNS as %s: %j', (expected, scene) => {
  expect(judged(scene)).toBe(expected);
});

it.each<[string[], Partial<Scene>]>([
  [['web-1', 'web-2'], {}],
  [['web-2'], { settings: { onlyPassing: true } }],
  [['web-1'], { tag: 'V1' }],
  [['web-1'], { acl: FIRST }],
  [['web-2'], { outdated: keys(1) }],
  [['web-1', 'web-2'], { hasLeader: false }],
  [[], { hasLeader: false, settings: { allowStale: false } }],
  [[], { settings: { port: -1 } }],
  [[], { knowsSettings: false }],
  [[], { acl: later(REJECTED) }],
  [[], { dns: 'NXDOMAIN' }],
])('expects %j in DNS: %j', (expected, scene) => {
  const registered = [withCheck(1, 'warning'), instance(2), withCheck(3, 'critical'), withUrl(4)];
  const given = expectedInDns(evidenceOf({ dns: 'by address', registered, ...scene }));
  expect([...given].map(({ id }) => id)).toEqual(expected);
});

it.each([
  ['web.service.consul', true],
  ['Web.Service.CONSUL.', true],
  ['web', false],
  ['web.service', false],
  ['consul', false],
])('finds the domain in %s: %s', (name, expected) => {
  expect(hasDomain(name, 'consul')).toBe(expected);
});

describe('instances that share an address and a port', () => {
  const notesOn = (...more: Partial<RegisteredInstance>[]) => {
    const all = more.map((one, index) => instance(index + 1, one));
    const passing = new Set(all.map(instanceKey));
    return sharedEndpointNotes(
      explain(all, { tag: null, settings: SETTINGS, replies: [], passing, acl: null }),
    );
  };

  it('get a note', () => {
    expect(notesOn({}, { address: '10.0.0.1' }, { address: '10.0.0.1', port: 81 })).toEqual([
      { code: 'shared-endpoint', endpoint: '10.0.0.1:80', ids: ['web-1', 'web-2'] },
    ]);
  });

  it('get none without a port, or on the loopback addresses of different nodes', () => {
    expect(notesOn({ port: 0 }, { address: '10.0.0.1', port: 0 })).toEqual([]);
    expect(notesOn({ address: '127.0.0.1' }, { address: '127.0.0.1' })).toEqual([]);
  });
});
