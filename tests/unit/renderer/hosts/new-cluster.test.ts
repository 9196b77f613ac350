import { describe, expect, it } from 'vitest';
import { EMPTY_LOGIN, fieldsToCheck, readLogin } from '../../../../src/renderer/features/hosts/login-form.js';
import {
  documentOf,
  imageOf,
  type Layout,
  type NewCluster,
  obstacleToDiscovery,
  previewOf,
} from '../../../../src/renderer/features/hosts/new-cluster.js';
import { parseHostList } from '../../../../src/shared/features/inventory/index.js';
import { english } from '../../../../src/shared/text/index.js';
import { hasDiscovery } from '../../../../src/shared/topology/discovery.js';
import { allNodes, readModel } from '../../../../src/shared/topology/index.js';

const choice = (layout: Layout, list: string, more: Partial<NewCluster> = {}): NewCluster => ({
  layout,
  image: 'hashicorp/consul:1.21.4',
  secure: true,
  discovery: false,
  hosts: parseHostList(list).hosts,
  shared: {},
  ...more,
});
const modelOf = (given: NewCluster) => readModel(documentOf('shop', given));

describe.each(['automatic', 'one'] as const)('the layout %s', (layout) => {
  const given = choice(layout, 'ops@192.0.2.1:2200\n192.0.2.[2:11]', {
    shared: { user: 'deploy', port: 2222 },
  });
  const { topology } = modelOf(given);
  const nodes = topology === undefined ? [] : allNodes(topology);

  it('gives every host a node with the role that the dialog shows', () => {
    const { roles, complete } = previewOf(given);
    expect(complete).toBe(true);
    expect(new Map(nodes.map(({ host, node }) => [host.address, node.role]))).toEqual(
      new Map(given.hosts.map(({ name, address }) => [address, roles.get(name)])),
    );
  });

  it('can have service discovery unless its image is too old', () => {
    expect(obstacleToDiscovery(given.image)).toBeUndefined();
    const made = modelOf({ ...given, discovery: true }).topology;
    expect(made !== undefined && hasDiscovery(made)).toBe(true);
    expect(obstacleToDiscovery('consul:1.0.0')).toBeDefined();
  });

  it('writes the shared login once, and lets a host override it', () => {
    expect(nodes.map(({ host: { ssh } }) => `${ssh.user}:${ssh.port}`)).toEqual([
      'ops:2200',
      ...Array(10).fill('deploy:2222'),
    ]);
    expect(documentOf('shop', given).match(/user: deploy/g)).toHaveLength(1);
  });
});

it('counts missing hosts, and leaves their addresses to fill in', () => {
  expect(previewOf(choice('one', ''))).toMatchObject({ missing: 1, complete: false });
  expect(previewOf(choice('automatic', ''))).toMatchObject({ missing: 3, complete: false });
  const { hosts } = modelOf(choice('automatic', '')).draft;
  expect(hosts.map(({ name, address }) => `${name} ${address}`)).toEqual([
    'docker01 ',
    'docker02 ',
    'docker03 ',
  ]);
});

it('reports why a document could not be planned', () => {
  const { error, complete } = previewOf(choice('one', 'consul.example.com'));
  expect(complete).toBe(false);
  expect(english(error ?? '')).toMatch(/^consul: .*advertise/);
});

it('keeps the hosts of an empty canvas without nodes', () => {
  const { draft } = modelOf(choice('empty', '192.0.2.[1:2]'));
  expect(draft.hosts).toHaveLength(2);
  expect(draft.datacenters.map(({ nodes }) => nodes)).toEqual([[]]);
});

it.each(['automatic', 'one'] as const)('gives a jump host no node in the layout %s', (layout) => {
  const hosts = [
    { name: 'web', address: '192.0.2.1', jump: ['gate'] },
    { name: 'gate', address: 'gate.example.com', jumpOnly: true },
  ];
  const { topology } = modelOf(choice(layout, '', { hosts }));
  expect(topology?.hosts.map(({ name, ssh }) => [name, ssh.jump])).toEqual([
    ['web', ['gate']],
    ['gate', []],
  ]);
  expect(topology?.datacenters[0]?.nodes).toHaveLength(1);
});

it.each([
  [' 1.21.4 ', 'hashicorp/consul:1.21.4'],
  ['v2.0', 'hashicorp/consul:2.0'],
  ['192.0.2.1:5000/consul:1.21.4', '192.0.2.1:5000/consul:1.21.4'],
  ['1', undefined],
  ['', undefined],
  ['not an image', undefined],
])('reads %j as the image %s', (typed, image) => {
  expect(imageOf(typed)).toBe(image);
});

it('shares only SSH settings that are filled in and valid', () => {
  expect(readLogin(EMPTY_LOGIN).login).toEqual({});
  expect(readLogin({ user: ' ops ', port: '70000', identity: '', askPassword: true })).toEqual({
    login: { user: 'ops', password: 'prompt' },
    wrong: { user: false, port: true },
  });
});

it('offers no field as the remedy for a changed host key', () => {
  expect(fieldsToCheck('auth-failed')).toContain('identity');
  expect(fieldsToCheck('host-key-changed')).toEqual([]);
});
