/** Decides from a host's sockets, processes and containers whether a port is its agent's. */
import { expect, it } from 'vitest';
import { ownerOfPort } from '../../../src/main/host/ssh/port-owner.js';
import type { ExecOptions, HostConnection } from '../../../src/main/host/types.js';
import { RaftyardError } from '../../../src/shared/errors.js';

const ID = 'c0'.repeat(32);
/** The host is itself a container, as a practice host is. */
const HOST = `0::/docker/${'ab'.repeat(32)}`;
const CONTAINER = `${HOST}/system.slice/docker-${ID}.scope`;
const SESSION = `${HOST}/user.slice/user-1000.slice/session-1.scope`;

interface Situation {
  /** The users of the port's sockets. */
  readonly sockets: readonly number[];
  readonly agent?: readonly [uid: number, cgroup: string, name?: string];
  /** The user that the document names. */
  readonly uid?: number;
  readonly address?: string;
  readonly httpApi?: string;
  readonly docker?: 'host' | 'published' | 'overlay' | 'denied';
  /** Who cannot see other users' processes. */
  readonly hidden?: 'login' | 'all';
}

function outcome({
  sockets,
  agent,
  uid,
  address = '127.0.0.1',
  docker = 'host',
  hidden,
  httpApi,
}: Situation) {
  const exec = async (_argv: unknown, { root }: ExecOptions) => {
    const isHidden = hidden === 'all' || (hidden === 'login' && root === false);
    const lines = [
      '  sl  local_address rem_address',
      ...sockets.map((user) => `  0: 0100007F:2134 00000000:0000 0A 0:0 00:0 0 ${user} 0 9 1`),
      SESSION,
      isHidden
        ? 'hidden'
        : agent && `Name:\t${agent[2] ?? 'consul'}\nUid:\t${agent[0]}\t${agent[0]}\n${agent[1]}`,
    ];
    return { stdout: `${lines.join('\n')}\n`, truncated: false };
  };
  const Ports = docker === 'published' ? { '8500/tcp': [{ HostIp: '0.0.0.0', HostPort: '8500' }] } : {};
  const inspect = async () => ({
    State: { Running: true },
    HostConfig: { NetworkMode: docker },
    NetworkSettings: { Networks: {}, Ports },
  });
  const connection = {
    host: { name: 'h', address: '192.0.2.11', advertise: '192.0.2.11', httpApi },
    user: 'ops',
    exec,
    docker: async () => {
      if (docker === 'denied') throw new RaftyardError('docker-denied', 'denied');
      return { getContainer: () => ({ inspect }) };
    },
  } as unknown as HostConnection;
  return ownerOfPort(connection, { address, port: 8500 }, uid).then(
    ({ doubt }) => (doubt === undefined ? 'agent' : doubt.subject.includes(' uid ') ? 'proxy' : 'unknown'),
    (error: unknown) => (error instanceof RaftyardError && error.retryable ? 'refused' : error),
  );
}

it.each<[string, string, Situation]>([
  [
    'a container’s agent, without Docker',
    'agent',
    { sockets: [100], agent: [100, CONTAINER], docker: 'denied' },
  ],
  ['a service', 'agent', { sockets: [998], agent: [998, '0::/system.slice/consul.service'] }],
  ['the document’s process', 'agent', { sockets: [1000], agent: [1000, SESSION], uid: 1000 }],
  ['a published port', 'agent', { sockets: [0], agent: [100, CONTAINER], docker: 'published' }],
  ['an agent that only root sees', 'agent', { sockets: [100], agent: [100, CONTAINER], hidden: 'login' }],
  ['the document’s user, with hidden processes', 'agent', { sockets: [998], uid: 998, hidden: 'all' }],
  ['another user, with hidden processes', 'refused', { sockets: [1000], uid: 998, hidden: 'all' }],
  ['root’s program while the agent is down', 'refused', { sockets: [0], uid: 0 }],
  ['root’s program while the agent starts', 'refused', { sockets: [0], agent: [100, CONTAINER] }],
  ['another user’s agent', 'refused', { sockets: [1000], agent: [1000, SESSION], uid: 998 }],
  [
    'an agent in a user’s own cgroup',
    'refused',
    { sockets: [1000], agent: [1000, `0::/user@1000.service/${ID}`] },
  ],
  ['another product', 'refused', { sockets: [7], agent: [7, CONTAINER, 'consul-template'] }],
  ['a connection that another user accepted', 'refused', { sockets: [100, 1000], agent: [100, CONTAINER] }],
  ['another user at httpApi', 'proxy', { sockets: [33], agent: [100, CONTAINER], httpApi: '127.0.0.1:8500' }],
  [
    'another user at httpApi while the agent is down',
    'refused',
    { sockets: [33], httpApi: '127.0.0.1:8500' },
  ],
  ['a closed port', 'refused', { sockets: [], address: '192.0.2.11' }],
  ['another machine', 'unknown', { sockets: [], address: '192.0.2.99' }],
  ['Swarm’s ingress', 'unknown', { sockets: [0], agent: [100, CONTAINER], docker: 'overlay' }],
  ['a container that nobody sees', 'unknown', { sockets: [100], hidden: 'all' }],
])('%s: %s', async (_what, expected, situation) => {
  expect(await outcome(situation)).toBe(expected);
});
