/** Applications in a document: validation, edits, rules, env file, presets and exports. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  applicationRules,
  servicesInRules,
} from '../../../../src/shared/capabilities/applications/desired/acl.js';
import { envTemplate } from '../../../../src/shared/capabilities/applications/desired/env.js';
import {
  PRESETS,
  presetApplication,
  snippetsOf,
} from '../../../../src/shared/capabilities/applications/desired/presets.js';
import {
  addApplication,
  removeApplication,
  updateApplication,
} from '../../../../src/shared/capabilities/applications/document/edits.js';
import { onPracticeHosts } from '../../../../src/shared/capabilities/applications/plan/twin.js';
import { exportTopology } from '../../../../src/shared/export/index.js';
import {
  FULLY_SECURED,
  readTopology,
  removeHost,
  renameHost,
  serialiseTopology,
} from '../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { threeServers } from '../../plan/fixture.js';

const secured = threeServers({ secure: FULLY_SECURED, api: 'containers' });
const base = serialiseTopology({
  ...secured,
  hosts: secured.hosts.flatMap((host, index) =>
    index === 2 ? [host, { ...host, name: 'spare', address: '192.0.2.9', advertise: '192.0.2.9' }] : [host],
  ),
});
const documentWith = (...entries: readonly string[]): string =>
  `${base}applications:\n${entries.map((entry) => `  - ${entry}\n`).join('')}`;
const findings = (...entries: readonly string[]): string[] =>
  readTopology(documentWith(...entries))
    .findings.filter(({ path }) => path[0] === 'applications')
    .map(({ severity, code, path }) => `${severity} ${code} ${path.slice(1).join('.')}`);
const shop = presetApplication('generic', 'shop');

describe('validation', () => {
  it.each([
    ['{ name: shop, hosts: [docker01], services: [a.b], keys: { read: [配置/, /] }, group: "1000" }', []],
    ['{ name: ../etc }', ['error bad-application-name 0.name']],
    ['{ name: Shop }', ['error bad-application-name 0.name']],
    ['{ name: a, services: [Consul] }', ['error reserved-service 0.services.0']],
    ['{ name: a, services: ["web*"] }', ['error bad-grant 0.services.0']],
    [`{ name: a, keys: { read: ['a" {} acl = "write'] } }`, ['error bad-grant 0.keys.read.0']],
    ["{ name: a, keys: { read: ['a\\'] } }", ['error bad-grant 0.keys.read.0']],
    [`{ name: a, keys: { read: ['\${'] } }`, ['error bad-grant 0.keys.read.0']],
    ['{ name: a, keys: { read: ["a\\nb"] } }', ['error control-character 0.keys.read.0']],
    ['{ name: a, keys: { write: [/shop] } }', ['error bad-grant 0.keys.write.0']],
    ['{ name: a, keys: { write: [""] } }', ['error empty 0.keys.write.0']],
    ['{ name: a, keys: { write: [/] } }', ['warning writes-all-keys 0.keys.write.0']],
    ['{ name: a, locks: true }', ['warning locks-without-keys 0.locks']],
    ['{ name: a, hosts: [docker1] }', ['error unknown-host 0.hosts.0']],
    ['{ name: a, hosts: [spare] }', ['error host-without-agent 0.hosts.0']],
    ['{ name: a, hosts: [docker01, docker01] }', ['error duplicate-host 0.hosts.1']],
    ['{ name: a, hosts: [docker01], group: "-R" }', ['error bad-group 0.group']],
    ['{ name: a, group: docker }', ['warning unused-group 0.group']],
  ])('of %s', (entry, expected) => expect(findings(entry)).toEqual(expected));

  it('refuses two applications with the same name', () => {
    expect(findings('name: a', 'name: a')).toEqual(['error duplicate-application 1.name']);
  });

  it('takes the ID of a group as a number', () => {
    const { topology } = readTopology(documentWith('{ name: a, hosts: [docker01], group: 1000 }'));
    expect(topology?.applications?.[0]?.group).toBe('1000');
  });
});

describe('edits', () => {
  const read = (text: string) => readTopology(text).topology?.applications;

  it('add, change and remove an application, and keep comments', () => {
    const added = addApplication(base, shop).replace(
      'name: shop\n    services',
      'name: shop # ours\n    services',
    );
    const changed = { ...shop, hosts: ['docker02'], services: [], locks: true };
    const updated = updateApplication(added, 0, changed);
    expect([read(added), read(updated)]).toEqual([[shop], [changed]]);
    expect(updated).toContain('# ours');
    expect(removeApplication(updated, 0)).not.toContain('applications');
    expect(() => removeApplication(updated, 1)).toThrow('no such application');
  });

  it('follow a host that is renamed or removed', () => {
    const text = documentWith('{ name: a, hosts: [docker02, docker03] }', '{ name: b, hosts: [docker03] }');
    const hosts = (edited: string) => read(edited)?.map((application) => application.hosts);
    expect(hosts(renameHost(text, 2, 'web'))).toEqual([['docker02', 'web'], ['web']]);
    expect(hosts(removeHost(text, 2))).toEqual([['docker02'], []]);
  });
});

describe('the policy', () => {
  it('has exactly the grants, and no read prefix overrides write access', () => {
    const keys = { read: ['config/', 'shop/settings/'], write: ['shop/'] };
    const rules = applicationRules({ ...shop, services: ['worker', 'shop', 'shop'], keys, locks: true });
    expect(rules.split('\n')).toEqual([
      'node_prefix "" { policy = "read" }',
      'service_prefix "" { policy = "read" }',
      'service "shop" { policy = "write" }',
      'service "worker" { policy = "write" }',
      'key_prefix "config/" { policy = "read" }',
      'key_prefix "shop/" { policy = "write" }',
      'session_prefix "" { policy = "write" }',
    ]);
    expect(servicesInRules(rules)).toEqual(['shop', 'worker']);
  });

  it('is in the README of an export that does not create it', () => {
    const [readme] = exportTopology({ ...secured, applications: [shop] }, 'config');
    expect(readme?.content).toContain('do not set up access for `shop`');
    expect(readme?.content).toContain(applicationRules(shop));
  });
});

describe('the env file', () => {
  it('has only lines that docker run and Compose read alike', () => {
    const [marker, ...lines] = envTemplate(
      { ...secured, hostVariables: true },
      'shop',
      'docker01',
      '[2001:db8::1]:8500',
    )
      .trimEnd()
      .split('\n');
    expect(marker).toMatch(/^# /);
    for (const line of lines) expect(line).toMatch(/^[A-Z_]+=[^\s"'#$]+$/);
    expect(lines).toContain('SPRING_CLOUD_CONSUL_HOST=[2001:db8::1]');
  });

  it('has its host’s address and name only with hostVariables', () => {
    const hosts = secured.hosts.map((host, index) => ({ ...host, advertise: `10.0.0.${index + 1}` }));
    const variables = (change: Partial<Topology>) =>
      envTemplate({ ...secured, hosts, ...change }, 'shop', 'docker02', '127.0.0.1:8500').match(/^HOST_.*/gm);
    expect(variables({ hostVariables: true })).toEqual(['HOST_ADDRESS=10.0.0.2', 'HOST_NAME=docker02']);
    expect([variables({}), variables({ hostVariables: false })]).toEqual([null, null]);
  });
});

describe.each(PRESETS)('the preset %s', (preset) => {
  it('is valid, and its Compose file uses the env file in the network that reaches the agent', () => {
    const { topology, findings: all } = readTopology(addApplication(base, presetApplication(preset, 'no')));
    expect([topology?.applications?.length, all.filter(({ path }) => path[0] === 'applications')]).toEqual([
      1,
      [],
    ]);
    const service = (api: 'containers' | 'loopback'): unknown =>
      parse(
        snippetsOf(preset, { ...secured, api }, 'no').find(({ title }) => title === 'compose.yaml')?.text ??
          '',
      ).services.no;
    expect(service('containers')).toMatchObject({ env_file: '/opt/consul/applications/no.env' });
    expect(service('containers')).not.toHaveProperty('network_mode');
    expect(service('loopback')).toMatchObject({ network_mode: 'host' });
  });

  it('starts a container that returns after a reboot, and whose log is limited', () => {
    const file = snippetsOf(preset, secured, 'shop').find(({ title }) => title === 'compose.yaml');
    expect(parse(file?.text ?? '').services.shop).toMatchObject({
      restart: 'unless-stopped',
      logging: { driver: 'local' },
    });
  });
});

it('gives a twin neither groups nor hosts that it lacks', () => {
  const applications = [{ ...shop, hosts: ['docker01', 'elsewhere'], group: 'deploy' }];
  expect(onPracticeHosts({ ...secured, applications })).toEqual({
    applications: [{ ...shop, hosts: ['docker01'] }],
  });
});
