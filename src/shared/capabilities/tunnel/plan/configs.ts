/**
 * The configurations of a host's tunnel in a plan. Before any agent changes, the host gets the first one, which only adds to what it has.
 * Once the agents have moved or left, it gets the last one, which is that of the document. Pure.
 */

import type { DesiredNode, TunnelConfig, TunnelPeer } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { TunnelFacts } from '../../../plan/capability-data/tunnel.js';
import type { Facts, ReachableFacts } from '../../../plan/facts.js';
import { digestAt } from '../../../plan/host/files.js';
import { equal } from '../../../topology/compare.js';
import type { OnHost } from '../../contract/plan.js';
import { networksOf, tunnelLayout, unitFiles } from '../desired/files.js';
import { configOf } from '../desired/index.js';

const reached = (all: Facts): ReachableFacts[] => Object.values(all).filter((facts) => facts.reachable);

/** Returns the key of a host that could not be inspected, if all these hosts that know one agree. */
export function rememberedKey(address: string, hosts: readonly ReachableFacts[]): string | undefined {
  const [key, ...others] = hosts
    .flatMap(({ tunnel }) => tunnel?.installed?.peers ?? [])
    .flatMap((peer) => (peer.addresses.includes(address) ? peer.key : []));
  return others.every((other) => other === key) ? key : undefined;
}

/** Returns the document's configuration. It leaves out an unreachable host that has never been in the tunnel. */
export function wantedConfig(node: DesiredNode, own: ReachableFacts, all: Facts): TunnelConfig | undefined {
  if (node.tunnel === undefined) return undefined;
  const config = configOf(node.tunnel, node.host, node.advertise);
  const peers = config.peers.flatMap((peer): TunnelPeer[] => {
    const facts = all[peer.host];
    const [address = ''] = peer.addresses;
    const key = facts?.reachable
      ? facts.tunnel?.key
      : (rememberedKey(address, [own]) ?? rememberedKey(address, reached(all)));
    if (key !== undefined) return [{ ...peer, key }];
    return facts?.reachable ? [peer] : [];
  });
  return { ...config, peers };
}

/** Adds the former addresses of peers that pass a test. An address that the document gives to another key goes with that key. */
export function withFormerPeers(
  config: TunnelConfig,
  former: readonly TunnelPeer[],
  stays: (address: string) => boolean = () => true,
): TunnelConfig {
  const taken = new Set(config.peers.flatMap(({ addresses }) => addresses));
  const left = former
    .map((peer) => ({ ...peer, addresses: peer.addresses.filter((one) => !taken.has(one) && stays(one)) }))
    .filter(({ addresses }) => addresses.length > 0);
  const present = config.peers.map((peer) => {
    const more = left.find(({ key }) => key === peer.key)?.addresses ?? [];
    return { ...peer, addresses: [...peer.addresses, ...more] };
  });
  const others = left.filter(({ key }) => !config.peers.some((peer) => peer.key === key));
  return { ...config, peers: [...present, ...others] };
}

/** Returns the configuration that cuts off no member; undefined if the document has no tunnel. */
export function firstConfig({ node, facts }: OnHost, all: Facts): TunnelConfig | undefined {
  const wanted = wantedConfig(node, facts, all);
  const installed = facts.tunnel?.installed;
  if (wanted === undefined || installed === undefined) return wanted;
  const addresses = [...new Set([...wanted.addresses, ...installed.addresses])];
  return withFormerPeers({ ...wanted, addresses }, installed.peers);
}

type Peers = readonly Pick<TunnelPeer, 'key' | 'addresses'>[];

/** WireGuard reports the peers and their addresses in an order of its own. */
const admitted = (peers: Peers): string[] =>
  peers.flatMap(({ key, addresses }) => addresses.map((address) => `${key} ${address}`)).sort();

const endpoints = ({ peers }: TunnelConfig): string[] => peers.map(({ endpoint }) => endpoint).sort();

/** Returns whether two configurations differ in what only a restart of the tunnel changes. */
export const needsRestart = (
  have: Pick<TunnelConfig, 'addresses' | 'mtu'> | undefined,
  wanted: TunnelConfig,
): boolean => have?.mtu !== wanted.mtu || !equal(have.addresses.toSorted(), wanted.addresses.toSorted());

const behavesLike = (have: Omit<TunnelConfig, 'peers'> & { readonly peers: Peers }, wanted: TunnelConfig) =>
  !needsRestart(have, wanted) &&
  have.port === wanted.port &&
  equal(admitted(have.peers), admitted(wanted.peers));

export const isSameConfig = (have: TunnelConfig, wanted: TunnelConfig): boolean =>
  behavesLike(have, wanted) && equal(endpoints(have), endpoints(wanted));

/** Returns whether a host has this configuration, now and after a reboot. */
export function isInForce(tunnel: TunnelFacts | undefined, config: TunnelConfig): boolean {
  const { key, installed, running, isEnabled = false } = tunnel ?? {};
  if (installed === undefined || running === undefined || !isEnabled) return false;
  const hasOwnKey = installed.key === key && running.key === key;
  return hasOwnKey && isSameConfig(installed, config) && behavesLike(running, config);
}

export const outdatedUnits = ({ node, facts }: OnHost, config: TunnelConfig) =>
  unitFiles(tunnelLayout(node.clusterId), networksOf(config)).filter(
    ({ path, content }) => digestAt(facts, path) !== sha256Hex(content),
  );

/** Returns whether a host has anything of the tunnel. */
export function hasTunnel({ node, facts }: OnHost): boolean {
  const { key, config, dropIn, routeService } = tunnelLayout(node.clusterId);
  return [key, config, dropIn, routeService].some((path) => digestAt(facts, path) !== undefined);
}

/** Returns whether a host gets no answer from a peer whose own tunnel runs. Its endpoint may have changed, which a reload sets back. */
export function hasSilentPeer({ tunnel }: ReachableFacts, all: Facts): boolean {
  const runningKeys = reached(all).map((facts) => facts.tunnel?.running?.key);
  return tunnel?.running?.peers.some(({ key, isSilent }) => isSilent && runningKeys.includes(key)) === true;
}

/** Returns the first configuration of a host, if the plan has to set it. */
export function dueConfig(host: OnHost, all: Facts): TunnelConfig | undefined {
  const config = firstConfig(host, all);
  if (config === undefined) return undefined;
  const isSound =
    isInForce(host.facts.tunnel, config) &&
    outdatedUnits(host, config).length === 0 &&
    !hasSilentPeer(host.facts, all);
  return isSound ? undefined : config;
}
