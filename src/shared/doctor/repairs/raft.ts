/**
 * Repairs of Raft's configuration.
 * Source: https://developer.hashicorp.com/consul/docs/manage/disaster-recovery#manual-recovery-using-peers-json
 */
import { byRaftCluster } from '../../live/server-sets.js';
import { peersJson } from '../../plan/cluster/outage.js';
import { visibleIn } from '../../reading.js';
import { asAgent, msg } from '../../text/index.js';
import { addressOf, endpoint, quorumOf, sameAddress } from '../../values/index.js';
import {
  type Control,
  consul,
  controlOf,
  line,
  makeAside,
  moveAside,
  printLines,
  word,
  writePrivate,
} from './commands.js';
import { OVERRIDE_NOTE, override } from './overrides.js';
import { expecting, joinMoved, serverCount } from './settings.js';
import {
  type Agent,
  byCommands,
  byOperation,
  type HostAgent,
  isOnHost,
  type Repairer,
  type Site,
} from './site.js';
import type { Repair, RepairChoice, RepairStep } from './types.js';

/** A server with all that its commands need. */
interface Server extends HostAgent, Control {
  readonly dataDir: string;
  readonly address: string;
  readonly rpc: string;
}

/** Returns undefined unless commands can be written for every one of them. */
function controlled(agents: readonly Agent[]): Server[] | undefined {
  const servers = agents.filter(isOnHost).flatMap((agent): Server[] => {
    const [control, { dataDir }, { settings }] = [controlOf(agent), agent.runtime, agent];
    if (control === undefined || dataDir === undefined || !settings?.advertise) return [];
    const { advertise: address, ports } = settings;
    return [{ ...agent, ...control, dataDir, address, rpc: endpoint(address, ports.rpc) }];
  });
  return servers.length === agents.length ? servers : undefined;
}

const stopping = ({ host, node, stop }: Server): RepairStep => ({
  host,
  purpose: msg`Stop ${asAgent(node)}`,
  commands: stop,
});
const starting = ({ host, node, start }: Server): RepairStep => ({
  host,
  purpose: msg`Start ${asAgent(node)}`,
  commands: start,
});

/** Returns a peer's name as `recover --gone` takes it: that of its node in the document, or else its address. */
function nameOf({ evidence }: Site, peer: string): string {
  const planned =
    evidence.inspection.target === 'document' ? evidence.datacenters.flatMap((one) => one.planned ?? []) : [];
  return planned.find(({ address }) => sameAddress(address, addressOf(peer)))?.name ?? addressOf(peer);
}

function byPeersFile(site: Site): Repair | undefined {
  const { finding, targets } = site;
  const title = msg`Recover ${finding.datacenter} with peers.json`;
  const moved = finding.code === 'peer-address-changed';
  const servers = controlled(site.servers);
  const isRead = (address: string): boolean =>
    servers?.some((one) => sameAddress(one.address, addressOf(address))) === true;
  const listed = [...new Set(site.servers.flatMap(({ peers = [] }) => peers))];
  const isLeftOut = site.members.some(
    ({ server, status, address }) => server && status === 'alive' && !isRead(address),
  );
  // A server that is left out would keep the old list, and could elect a second leader.
  if (servers === undefined || isLeftOut || (moved && servers.length < listed.length))
    return site.evidence.inspection.target === 'address' || servers !== undefined
      ? byCommands(
          title,
          [],
          [msg`For the exact commands, diagnose the hosts of all remaining servers over SSH.`],
        )
      : undefined;
  const isEmpty = ({ peers }: Server): boolean => peers?.length === 0;
  const survivors = servers.filter((one) => !isEmpty(one) && (moved || !targets.includes(one.rpc)));
  const peers = survivors.flatMap(({ data, rpc }) => (data?.nodeId ? { id: data.nodeId, address: rpc } : []));
  // Every server that has data must be in the list, under its real ID.
  if (peers.length === 0 || peers.length + servers.filter(isEmpty).length < servers.length) return undefined;
  const gone = moved ? [] : listed.filter((peer) => !isRead(peer)).map((peer) => nameOf(site, peer));
  // A peer that was found under another datacenter is not gone.
  const elsewhere = site.evidence.inspection.agents.filter(
    ({ datacenter }) => datacenter !== finding.datacenter,
  );
  if (
    elsewhere.some(({ settings }) =>
      listed.some((peer) => addressOf(peer) === visibleIn(settings)?.advertise),
    )
  )
    return undefined;
  const writing = ({ host, node, dataDir }: Server): RepairStep => ({
    host,
    purpose: msg`Copy the Raft data of ${node}, and write its new list of peers`,
    commands: [
      // Without this file, Consul deletes the list unread.
      line('test', '-e', `${dataDir}/raft/peers.info`),
      makeAside(dataDir),
      `cp -Rp ${word(`${dataDir}/raft`)} "$aside"`,
      ...writePrivate(printLines(peersJson(peers)), `${dataDir}/raft/peers.json`, dataDir),
    ],
  });
  return {
    title,
    notes:
      gone.length === 0
        ? []
        : [
            msg`Only if ${gone} will never run again with the old data, which could elect a second leader. Writes that no remaining server has are lost.`,
          ],
    steps: [
      ...servers.map(stopping),
      ...survivors.map(writing),
      ...[...survivors, ...servers.filter(isEmpty)].map(starting),
    ],
    gone,
  };
}

export const repairPeers: Repairer = (site) => {
  const { finding, targets } = site;
  if (targets.length === 0) return undefined;
  const gone = targets.map((peer) => nameOf(site, peer));
  if (site.hasLeader)
    return finding.code === 'stale-peer'
      ? byOperation(msg`Remove ${targets} from Raft`, { kind: 'remove-peer', addresses: targets }, gone)
      : undefined;
  if (finding.code === 'peer-address-changed') return joinMoved(site) ?? byPeersFile(site);
  const listed = new Set(site.servers.flatMap(({ peers = [] }) => peers)).size;
  // The remaining peers are enough for a leader once their own faults are repaired.
  if (
    finding.code !== 'server-data-lost' &&
    listed - targets.length >= quorumOf(listed).needed &&
    site.servers.some(({ leader }) => leader === undefined)
  )
    return undefined;
  if (!site.managed) return byPeersFile(site);
  return byOperation(msg`Recover ${finding.datacenter} without ${gone}`, { kind: 'recover' }, gone);
};

function saving(server: Server): RepairStep {
  const { host, node, dataDir, runtime } = server;
  const save = (file: string): string => consul(server, 'snapshot', 'save', '-stale', file);
  const inside = '/tmp/before-repair.snap';
  return {
    host,
    purpose: msg`Save a snapshot of ${node} in its data directory`,
    commands: [
      makeAside(dataDir),
      ...(runtime.container === undefined
        ? [`${consul(server, 'snapshot', 'save', '-stale')} "$aside/state.snap"`]
        : [
            save(inside),
            `${line('docker', 'cp', `${runtime.container}:${inside}`)} "$aside/state.snap"`,
            line('docker', 'exec', runtime.container, 'rm', inside),
          ]),
    ],
  };
}

/** Returns undefined if one of the other servers would elect itself again. */
function keeping(
  site: Site,
  kept: readonly Server[],
  sides: readonly (readonly Server[])[],
): RepairChoice | undefined {
  const others = sides.filter((side) => side !== kept).flat();
  const joining: RepairStep[] = [];
  for (const server of others) {
    const { host, node, dataDir, settings } = server;
    const mayElect =
      settings?.bootstrap === true || (settings?.expect || Number.POSITIVE_INFINITY) <= others.length;
    const retry_join = kept.map((one) => endpoint(one.address, one.settings?.ports.lan ?? 8301));
    const written = override(server, { ...(mayElect && expecting(server, serverCount(site))), retry_join });
    if (!Array.isArray(written)) return undefined;
    const purpose = msg`Move the Raft data of ${node} aside, and let it join ${kept.map((one) => one.node)}`;
    joining.push({ host, purpose, commands: [...written, ...moveAside(dataDir, ['raft'])] });
  }
  return {
    keep: kept.map(({ node }) => node),
    steps: [
      ...sides.flatMap((side) => side.slice(0, 1).map(saving)),
      ...others.map(stopping),
      ...joining,
      ...others.map(starting),
    ],
  };
}

export const leads = ({ leader = '', settings }: Agent): number =>
  Number(addressOf(leader) === settings?.advertise);

/** Returns the sets of servers that share Raft data, each with its leader first. */
export function sidesOf({ servers }: Site): Agent[][] {
  return byRaftCluster(servers.map((server) => ({ ...server, peers: server.peers ?? [] }))).map((side) =>
    side.toSorted((a, b) => leads(b) - leads(a)),
  );
}

export const chooseSide: Repairer = (site) => {
  const apart = sidesOf(site);
  // Two leaders may share a follower, whose data then belongs to neither.
  const found = apart.length > 1 ? apart : site.servers.flatMap((one) => (leads(one) ? [[one]] : []));
  if (found.length < 2) return undefined;
  const sides = found.map((side) => (found === apart && controlled(side)) || []);
  const choices = sides.some((side) => side.length === 0)
    ? []
    : sides.flatMap((side) => keeping(site, side, sides) ?? []);
  const nodes = found.flatMap(([first]) => first?.node ?? []);
  const notes = [
    msg`Their data is not merged: applications lose what only the other sides have.`,
    choices.length === sides.length
      ? OVERRIDE_NOTE
      : msg`On the sides that you give up, stop every server, remove its bootstrap setting, move its raft directory aside, and let it join the side that you keep.`,
  ];
  return {
    ...byOperation(msg`Save a snapshot of each side`, { kind: 'snapshot-sides', nodes }, [], notes),
    choices,
  };
};
