/** Two unrelated faults at once. */
import { register, reported, serve, urlOf } from '../applications.js';
import { newGossipKey } from '../scene.js';
import { type Incident, WITH_CLIENT } from '../types.js';
import { deleteAgentToken } from './acl.js';
import { blockRpc, cloneId, JOIN_FAILED, resetKeyring } from './join.js';
import { leaveZombies } from './services.js';
import { EXPIRED, reissue } from './tls.js';

const TWO_CLIENTS = { servers: 1, clients: 2 };

export const DOUBLE: readonly Incident[] = [
  {
    name: 'double-gossip-key-and-stopped-client',
    shape: { ...TWO_CLIENTS, gossip: true },
    causes: [
      { code: 'agent-stopped', node: 2 },
      { code: 'gossip-key-mismatch', node: 3 },
    ],
    async produce(scene, server, stopped, stranger) {
      await scene.up(server, stopped);
      await Promise.all([stopped.do('kill'), stranger.start({ encrypt: newGossipKey() })]);
      await stranger.logs(JOIN_FAILED);
      await server.sees(1, 'failed');
      return { otherwise: () => Promise.all([stopped.start(), resetKeyring(stranger)]) };
    },
  },
  {
    name: 'double-expired-certificate-and-clone',
    shape: { ...TWO_CLIENTS, tls: true },
    causes: [
      { code: 'certificate-expired', node: 2 },
      { code: 'node-id-duplicate', node: 3 },
    ],
    async produce(scene, server, expired, clone) {
      await Promise.all([scene.up(server), scene.certify(expired, EXPIRED)]);
      await Promise.all([expired.start(), cloneId(server, clone)]);
      await expired.fails('catalog/nodes', /rpc error/);
      return {
        first: () => reissue(scene, expired),
        otherwise: () => clone.whileStopped('rm "$data/node-id"'),
      };
    },
  },
  {
    name: 'double-blocked-rpc-and-zombies',
    shape: WITH_CLIENT,
    causes: [
      { code: 'rpc-blocked', node: 2 },
      { code: 'zombie-instance', node: 1, onlyRisk: true },
    ],
    gone: true,
    async produce(scene, server, client) {
      await scene.up();
      const [zombies] = await Promise.all([leaveZombies(server), blockRpc(client)]);
      return { otherwise: () => Promise.all([client.unfilter(), zombies.otherwise?.()]) };
    },
  },
  {
    name: 'double-invalid-config-and-wrong-datacenter',
    shape: { servers: 3 },
    causes: [
      { code: 'config-invalid', node: 2 },
      { code: 'datacenter-mismatch', node: 3 },
    ],
    async produce(_, first, second, third) {
      await Promise.all([
        first.start(),
        second.start({ encrypt: 'not-a-key' }),
        third.start({ datacenter: 'prod' }),
      ]);
      await second.logs(/encrypt has invalid key/);
      await third.logs(/wrong datacenter/);
    },
  },
  {
    name: 'double-deleted-token-and-wrong-path',
    shape: { ...WITH_CLIENT, acl: true },
    causes: [
      { code: 'token-rejected', node: 2 },
      { code: 'check-rejected', node: 1 },
    ],
    async produce(scene, server, client) {
      await Promise.all([scene.up(), serve(server)]);
      await register(server, { HTTP: urlOf(server, '/healthz') });
      await reported(server, /404/);
      return { ...(await deleteAgentToken(client)), first: () => register(server) };
    },
  },
  {
    name: 'double-gossip-key-and-datacenter-on-one-node',
    shape: { ...WITH_CLIENT, gossip: true },
    causes: [
      { code: 'gossip-key-mismatch', node: 2 },
      { code: 'datacenter-mismatch', node: 2 },
    ],
    async produce(scene, server, client) {
      await scene.up(server);
      await client.start({ encrypt: newGossipKey(), datacenter: 'staging' });
      await client.logs(JOIN_FAILED);
      return { otherwise: () => resetKeyring(client) };
    },
  },
];
