/** Further ACL rules, the presets' service names, and where an access check may send a token. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  listenerObstacle,
  type Network,
  networkObstacle,
} from '../../../../src/main/capabilities/applications/route.js';
import { mayRegister } from '../../../../src/shared/capabilities/applications/desired/acl.js';
import {
  presetApplication,
  renamedServices,
  snippetsOf,
} from '../../../../src/shared/capabilities/applications/desired/presets.js';
import { english } from '../../../../src/shared/text/index.js';
import { formatRule, parseRules } from '../../../../src/shared/topology/acl-rules.js';
import { applicationsFrom } from '../../../../src/shared/topology/applications.js';
import { readTopology, serialiseTopology } from '../../../../src/shared/topology/index.js';
import { guideExample } from '../../../compatibility/applications/guide.js';
import { documentOf, errorsOf, topologyOf } from '../../support/config-documents.js';

describe('rules', () => {
  it.each([
    '# Deployments\r\nevent "a" {\r\n\tpolicy = "write"\r\n}\r\nevent "b" { policy = "read" }\r\n',
    '{"event": {"a": {"policy": "write"}, "b": {"policy": "read"}}}',
    '{"event": [{"a": [{"policy": "write"}]}, {"b": [{"policy": "read"}]}]}',
  ])('are read from %j, and saved as written', (rules) => {
    expect(parseRules(rules).rules.map(formatRule)).toEqual([
      'event "a" { policy = "write" }',
      'event "b" { policy = "read" }',
    ]);
    const saved = serialiseTopology(topologyOf({ applications: [{ name: 'job', rules }] }));
    expect(readTopology(saved).topology?.applications?.[0]?.rules).toBe(rules);
  });

  it.each([
    ['events "a" { policy = "write" }', '"event"'],
    ['ACL = "write"', 'not a supported'],
    ['namespace "a" { acl = "write" }', 'not a supported'],
    ['acl = "read"\nacl = "write"', 'once'],
    ['event "a" { polcy = "write" }', '"policy"'],
    ['event "a" { policy = "list" }', 'one of'],
    ['event "" { policy = "write" }', 'event_prefix ""'],
    ['event "a*" { policy = "write" }', 'wildcards'],
    ['event { policy = "write" }', 'with a name'],
    ['key "/a" { policy = "read" }', 'slash'],
    ['event "a" {', 'neither valid'],
  ])('are refused for %j', (rules, why) => {
    expect(errorsOf(documentOf({ applications: [{ name: 'job', rules }] }))).toMatchObject([
      { path: 'applications.0.rules', message: expect.stringContaining(why) },
    ]);
  });

  it('apply by their most specific match', () => {
    const rules = 'service_prefix "" { policy = "write" } service_prefix "db" { policy = "deny" }';
    const application = { ...presetApplication('generic', 'db-own'), rules };
    expect(['web', 'db1', 'db-own'].map((name) => mayRegister(application, name))).toEqual([
      true,
      false,
      true,
    ]);
  });
});

describe('presets', () => {
  it.each([
    ['spring', 'order_service', 'order-service'],
    ['spring', 'a_-b', 'a-b'],
    ['spring', '3d', 'app-3d'],
    ['patroni', 'pg__main', 'pg--main'],
  ] as const)('let %s register %s as %s', (preset, name, service) => {
    const application = presetApplication(preset, name);
    expect([application.services, renamedServices(application)]).toEqual([[service], []]);
    expect(renamedServices({ ...application, services: [name] })).toMatchObject([{ service }]);
  });

  it.each([
    ['vault', 'Vault'],
    ['nomad', 'Nomad'],
  ] as const)('grant %s what its tested recipe does', (preset, title) => {
    const [recipe] = applicationsFrom(parse(guideExample(`shop.raftyard, for ${title}`))) ?? [];
    expect({ ...recipe, hosts: [] }).toEqual(presetApplication(preset, preset));
  });

  it('start Traefik as its tested recipe does', () => {
    const commandIn = (text = '') => parse(text).services.traefik.command;
    const [snippet] = snippetsOf('traefik', topologyOf(), 'traefik');
    expect(commandIn(snippet?.text)).toEqual(commandIn(guideExample('traefik/compose.yaml')));
  });
});

describe('an access check', () => {
  const AGENT = '192.0.2.1:8500';
  const from = (change: Partial<Network>, agent = AGENT): string =>
    english(
      networkObstacle([{ Name: 'shop', Driver: 'bridge', Internal: false, ...change }], 'shop', agent) ??
        'sent',
    );

  it('is sent only from a network that leads to the host', () => {
    expect([from({}), from({ Driver: 'host' }, '127.0.0.1:8500')]).toEqual(['sent', 'sent']);
    expect(from({ Driver: 'macvlan' })).toContain('no route');
    expect(from({ Internal: true })).toContain('no route');
    expect(from({ Name: 'shop_default' })).toContain('it has shop_default');
    expect(from({}, '127.0.0.1:8500')).toContain('api: containers');
    expect(
      from({ Driver: 'overlay', IPAM: { Driver: 'default', Config: [{ Subnet: '192.0.2.0/24' }] } }),
    ).toContain('another subnet');
  });

  it('is sent only to a running agent', () => {
    const to = (process: string, running = true): string =>
      english(
        listenerObstacle(
          { listeners: [{ protocol: 'tcp', address: '192.0.2.1', port: 8500, process }] },
          running,
          AGENT,
        ) ?? 'sent',
      );
    expect(to('consul')).toBe('sent');
    expect(to('consul', false)).toContain('not running');
    expect(to('nginx')).toContain('nginx listens');
  });
});
