import { expect, it } from 'vitest';
import { instanceLabel } from '../../../src/shared/live/instance-label.js';
import { serviceAddress } from '../../../src/shared/live/service-address.js';
import { healthy, liveStateOf } from './fixture.js';

const { datacenters } = liveStateOf(healthy());
const service = (name: string, ports: readonly number[]) => ({
  name,
  datacenter: 'east',
  instances: ports.map((port) => ({
    node: 'node1',
    id: name,
    address: '192.0.2.1',
    port,
    tags: [],
    checks: [],
  })),
});

it.each([
  ['web', [8080, 8080], { text: 'web.service.consul:8080' }],
  ['web', [8080, 900, 8080], { text: 'web.service.consul', ports: [900, 8080] }],
  ['web', [80, 0], { text: 'web.service.consul', ports: [0, 80] }],
  ['web', [0], { text: 'web.service.consul' }],
  ['my.app', [80], { text: null }],
  ['my app', [80], { text: null }],
])('gives the address of %s with the ports %j', (name, ports, address) => {
  expect(serviceAddress(service(name, ports), { domain: 'consul', datacenters })).toEqual(address);
});

it('names the datacenter if there are several, and says when the domain is assumed', () => {
  const web = service('web', [80]);
  const two = [...datacenters, ...datacenters];
  expect(serviceAddress(web, { domain: 'corp.test', datacenters: two })).toEqual({
    text: 'web.service.east.corp.test:80',
  });
  expect(serviceAddress(web, { datacenters })).toEqual({ text: 'web.service.consul:80', assumed: true });
});

it.each([
  ['node1:web1:80', 'web1'],
  ['node1:dns:53:udp', 'dns'],
  ['orders:prod:8080', 'orders:prod:8080'],
  ['web-1', 'web-1'],
])('calls the instance %s %s', (id, label) => {
  expect(instanceLabel({ node: 'node1', id })).toBe(label);
});
