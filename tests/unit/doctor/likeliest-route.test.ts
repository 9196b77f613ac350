/** The route that `doctor` takes to an agent on a host that is too slow to try them all. */
import { expect, it } from 'vitest';
import { likeliestRoute } from '../../../src/main/features/import/routes.js';
import type { RunningAgent } from '../../../src/main/probes/agent/discovery.js';

const ON_BRIDGE = { address: '172.17.0.4', port: 8500 };
const ON_HOST = { address: '127.0.0.1', port: 8500 };
const PUBLISHED = { HostConfig: { PortBindings: { '8500/tcp': [{ HostPort: '8500' }] } } };

function agentWith(change: object, ofContainer: object): RunningAgent {
  const container = {
    image: 'hashicorp/consul:1.16.3',
    address: ON_BRIDGE.address,
    info: { HostConfig: {} },
  };
  const agent = { pid: 100, options: [], config: {}, env: {}, unread: [], cwd: '/' };
  return { ...agent, ...change, container: { ...container, ...ofContainer } } as unknown as RunningAgent;
}

it.each([
  ['Consul’s default address', {}, {}, { ...ON_HOST, inside: true }],
  ['client_addr', { config: { client_addr: '0.0.0.0' } }, {}, ON_BRIDGE],
  ['addresses.http', { config: { addresses: { http: '0.0.0.0' } } }, {}, ON_BRIDGE],
  ['CONSUL_CLIENT_INTERFACE', { env: { CONSUL_CLIENT_INTERFACE: 'eth0' } }, {}, ON_BRIDGE],
  ['an empty interface name', { env: { CONSUL_CLIENT_INTERFACE: '' } }, {}, { ...ON_HOST, inside: true }],
  ['an unreadable file', { unread: [{ path: '/consul/config/agent.hcl' }] }, {}, ON_BRIDGE],
  ['an image that listens everywhere', {}, { image: 'progrium/consul' }, ON_BRIDGE],
  ['a published port', {}, { info: PUBLISHED }, ON_HOST],
  ['the host’s network', {}, { address: undefined }, ON_HOST],
])('finds the API of a container with %s', (_, change, ofContainer, route) => {
  expect(likeliestRoute(agentWith(change, ofContainer))).toEqual(route);
});
