/** Servers without a leader, or with several. */
import type { Node } from '../node.js';
import type { Scene } from '../scene.js';
import { FORMS, type Incident, type Mending, THREE_SERVERS } from '../types.js';

const TWO_SERVERS = { servers: 2 };

/** Recovers these servers as Consul's outage guide describes. */
async function recoverByHand(...servers: Node[]): Promise<void> {
  const peers = await Promise.all(
    servers.map(async (node) => ({
      id: await node.run('cat "$data/node-id"'),
      address: `${node.config['bind_addr']}:8300`,
    })),
  );
  await Promise.all(servers.map((node) => node.do('stop')));
  for (const node of servers)
    await node.run(
      `echo '${JSON.stringify(peers)}' >"$data/raft/peers.json"; chown --reference "$data" "$data/raft/peers.json"`,
    );
  await Promise.all(servers.map((node) => node.start()));
}

/** Writes a key, and returns the test that a repair has kept it. */
async function keepsData({ api }: Node): Promise<NonNullable<Mending['isMended']>> {
  await api.put('kv/orders', 'kept');
  return async () => (await api.get('kv/orders?raw')) === 'kept';
}

async function startWith(scene: Scene, expected: readonly (number | undefined)[]): Promise<void> {
  await Promise.all(scene.nodes.map((node, index) => node.start({ bootstrap_expect: expected[index] })));
  for (const node of scene.nodes) await node.sees(expected.length, 'alive');
  await scene.nodes[0]?.logs(/no known peers|No cluster leader/);
}

export const RAFT: readonly Incident[] = [
  {
    name: 'f02-two-bootstrapped-servers',
    shape: TWO_SERVERS,
    causes: [{ code: 'split-servers' }],
    address: 1,
    async produce(_, first, second) {
      const alone = { bootstrap_expect: 1, retry_join: undefined };
      await Promise.all([first.start(alone), second.start(alone)]);
      for (const node of [first, second]) await node.logs(/cluster leadership acquired/);
      const isMended = await keepsData(first);
      await second.api.put(`agent/join/${first.address}`, {});
      await first.logs(/bootstrap mode/);
      const otherwise = async (): Promise<void> => {
        await second.do('stop');
        await second.run('rm -r "$data/raft"');
        await second.start({ bootstrap_expect: undefined });
      };
      return { otherwise, isMended };
    },
  },
  {
    name: 'bootstrap-expect-missing',
    shape: TWO_SERVERS,
    causes: [{ code: 'bootstrap-missing' }],
    address: 1,
    produce: (scene) => startWith(scene, [undefined, undefined]),
  },
  {
    name: 'bootstrap-expect-differs',
    shape: THREE_SERVERS,
    causes: [{ code: 'bootstrap-mismatch' }],
    address: 1,
    produce: (scene) => startWith(scene, [3, 3, 5]),
  },
  {
    name: 'f09-bootstrap-expect-unmet',
    shape: TWO_SERVERS,
    causes: [{ code: 'bootstrap-unmet' }],
    address: 1,
    produce: (scene) => startWith(scene, [3, 3]),
  },
  {
    name: 'f08-stale-peer',
    shape: TWO_SERVERS,
    causes: [{ code: 'stale-peer' }],
    address: 1,
    gone: true,
    async produce(scene, survivor, lost) {
      await scene.up();
      const isMended = await keepsData(survivor);
      await lost.vanish();
      // After this restart, only Raft remembers the lost server.
      await survivor.whileStopped('rm "$data"/serf/*.snapshot');
      await survivor.logs(/Election timeout reached/);
      await survivor.hasNoLeader();
      return { otherwise: () => recoverByHand(survivor), isMended };
    },
  },
  {
    name: 'f07-two-servers-down',
    shape: { ...THREE_SERVERS, acl: true },
    forms: FORMS,
    causes: [{ code: ['agent-stopped', 'servers-down'] }],
    async produce(scene, first, second, third) {
      await scene.up();
      const isMended = await keepsData(first);
      await Promise.all([second.do('kill'), third.do('kill')]);
      await first.do('start');
      await first.hasNoLeader();
      return { isMended };
    },
  },
  {
    name: 'two-servers-deleted',
    shape: THREE_SERVERS,
    causes: [{ code: ['servers-down', 'stale-peer'] }],
    address: 1,
    gone: true,
    async produce(scene, first, second, third) {
      await scene.up();
      const isMended = await keepsData(first);
      await Promise.all([second.vanish(), third.vanish()]);
      await first.sees(2, 'failed');
      await first.hasNoLeader();
      return { otherwise: () => recoverByHand(first), isMended };
    },
  },
  {
    name: 'server-addresses-changed',
    shape: TWO_SERVERS,
    causes: [{ code: 'peer-address-changed' }],
    async produce(scene, first, second) {
      await scene.up();
      const isMended = await keepsData(first);
      await Promise.all(scene.nodes.map((node) => node.do('kill')));
      for (const node of scene.nodes) {
        await node.run(`ip address add ${node.spareAddress}/24 dev eth0`);
        node.config = { ...node.config, bind_addr: node.spareAddress };
      }
      // They still look for each other at the old addresses.
      await Promise.all(scene.nodes.map((node) => node.start()));
      await first.logs(/using fallback address.*Election timeout reached/s);
      await first.hasNoLeader();
      const otherwise = async (): Promise<void> => {
        second.config = { ...second.config, retry_join: [first.spareAddress] };
        await recoverByHand(first, second);
      };
      return { otherwise, isMended };
    },
  },
  {
    name: 'two-servers-wiped',
    shape: THREE_SERVERS,
    // Some versions accept the votes of the empty servers, which then only have new IDs.
    causes: [2, 3].map((node) => ({ code: ['server-data-lost', 'node-id-differs'], node })),
    gone: true,
    async produce(scene, first, second, third) {
      await scene.up();
      const isMended = await keepsData(first);
      await Promise.all([second.do('kill'), third.do('kill')]);
      await first.sees(2, 'failed');
      await first.hasNoLeader();
      for (const node of [second, third]) await node.run('rm -r "$data"/*');
      await scene.correct();
      await second.logs(/disabling bootstrap mode/);
      await first.sees(3, 'alive');
      return { otherwise: () => recoverByHand(first), isMended };
    },
  },
  {
    name: 'dead-server-removed-by-autopilot',
    shape: THREE_SERVERS,
    forms: ['unit'],
    causes: [{ code: 'server-missing', node: 3, onlyRisk: 'by address' }],
    address: 1,
    async produce(scene, first, _, third) {
      await scene.up();
      await third.vanish();
      await first.sees(1, 'left');
      await scene.healthy();
      return { first: () => third.start() };
    },
  },
  {
    name: 'dead-server-still-votes',
    shape: THREE_SERVERS,
    causes: [{ code: ['stale-peer', 'member-failed'] }],
    address: 1,
    gone: true,
    async produce(scene, first, _, third) {
      for (const node of scene.nodes)
        node.config = {
          ...node.config,
          autopilot: { cleanup_dead_servers: false, server_stabilization_time: '1s' },
        };
      await scene.up();
      await third.vanish();
      await first.sees(1, 'failed');
      await scene.settle(first);
      return { otherwise: () => first.api.put('agent/force-leave/node3', {}) };
    },
  },
];
