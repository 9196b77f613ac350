/** Reads whether a host's guard closes labeled ports, and which ports its labeled containers publish. */

import type Docker from 'dockerode';
import { LABELED_LISTS } from '../../../shared/capabilities/port-guard/desired/guard.js';
import { SHARED_NETWORK } from '../../../shared/capabilities/port-guard/desired/labeled-ports.js';
import { addressWords } from '../../../shared/capabilities/registrar/labels/guard-list.js';
import {
  decidingPorts,
  heldPorts,
  hostPortsOf,
  hostPortText,
  isUp,
  labeledBindings,
  labeledPorts,
  publicAddressesOf,
} from '../../../shared/capabilities/registrar/labels/labeled-ports.js';
import { networkOwner } from '../../../shared/capabilities/registrar/labels/ports.js';
import type { InspectedContainer } from '../../../shared/capabilities/registrar/labels/types.js';
import { cleanField } from '../../../shared/clean.js';
import type { LabeledPort } from '../../../shared/desired/labeled-ports.js';
import type { LabeledContainer, LabeledPortFacts } from '../../../shared/plan/capability-data/port-guard.js';
import { hasPublicAddress } from '../../../shared/probes/host-addresses.js';
import { registrarSettingsOf } from '../../../shared/topology/registrar-preview.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { canonicalNetwork, isGuestInterface, isInterfaceName } from '../../../shared/values/index.js';
import { gapFrom } from '../../consul/reading.js';
import type { Engine } from '../../engine/preflight/docker.js';
import { nameOf } from '../../host/docker/name.js';
import type { Sections } from '../../host/script-sections.js';
import { eachContainer } from '../../probes/container/each-container.js';
import type { InspectedHost } from '../contract.js';
import { ownerOf } from './owner.js';
import { isHostPort, isPorts, isSource, listIn } from './script-lists.js';

/** Read-only lines that follow those for the private ports, and use preflight's `value_of` and `in_force`. */
export const LABELED_SCRIPT = `if [ -n "$(value_of closes_labeled)" ]; then
  echo labeled=installed
${[...Object.values(LABELED_LISTS), 'shared_network']
  .map((name) => `  ${name}=$(value_of ${name}); lines ${name} "$${name}"`)
  .join('\n')}
  lines guards_api "$(value_of guards_api)"
  private_networks=$(value_of private_networks)
  if [ "$(value_of labeled)" = "$labeled" ]; then
    if [ "$(cksum <"$script")" = "$(cat "$state_file.script" 2>/dev/null)" ] && in_force labeled; then echo labeled=set; fi
  else
    lines owner "$(value_of labeled)"
    ports_file=$(value_of ports_file) state_file=$(value_of state_file)
  fi
  if load_state || stored_ports; then echo "named_ports=$parsed"; elif [ "$(id -u)" = 0 ]; then echo named_ports=; fi
fi
`;

function installedIn(all: Sections): LabeledPortFacts['installed'] {
  if (!all.has('labeled')) return undefined;
  const kept = listIn(all, LABELED_LISTS.kept, isHostPort);
  const tunnels = listIn(all, LABELED_LISTS.tunnels, isInterfaceName);
  return {
    api: all.has('guards_api'),
    publicPorts: listIn(all, LABELED_LISTS.publicPorts, isPorts),
    spared: listIn(all, LABELED_LISTS.spared, isPorts),
    admitted: listIn(all, LABELED_LISTS.admitted, isSource),
    bridges: listIn(all, LABELED_LISTS.bridges, isInterfaceName),
    ...(tunnels.length > 0 && { tunnels }),
    ...(all.has('shared_network') && { hasSharedNetwork: true }),
    ...(kept.length > 0 && { kept }),
  };
}

/** Docker lists only the present ports of a running container, and none of one that shares another's network. */
const mayPublish = ({ State, Ports, HostConfig }: Docker.ContainerInfo): boolean =>
  State !== 'running' ||
  (Ports ?? []).some(({ PublicPort, IP }) => (PublicPort ?? IP) !== undefined) ||
  HostConfig?.NetworkMode?.startsWith('container:') === true;

function without(ports: readonly LabeledPort[], others: readonly LabeledPort[]): LabeledPort[] {
  const excluded = new Set(others.map(hostPortText));
  return ports.filter((one) => !excluded.has(hostPortText(one)));
}

type PortsOf = (container: InspectedContainer) => LabeledPort[];

const optionsWith = (variables: boolean) => (variables ? {} : ({ labelsOnly: true } as const));

/** Returns a function for the ports that a registrar with this setting names for a container. */
function claimsAmong(all: readonly InspectedContainer[], variables: boolean) {
  const portsOf = (container: InspectedContainer) => labeledPorts(container, all, optionsWith(variables));
  const holders = all.filter((one) => isUp(networkOwner(one, all) ?? one));
  // A stopped container loses its port to an unlabeled one.
  const taken = without(all.flatMap(heldPorts), holders.flatMap(portsOf));
  return (container: InspectedContainer) => without(portsOf(container), taken);
}

/** Returns no key if the containers cannot be read. @throws RaftyardError cancelled */
async function publishedOn(
  topology: Topology,
  engine: Engine,
  words: readonly string[],
): Promise<Pick<LabeledPortFacts, 'published' | 'otherwise' | 'direct'>> {
  try {
    const listed = (await engine.containers()).filter(
      (one) => mayPublish(one) || publicAddressesOf(one).length > 0,
    );
    const inspected = await eachContainer(listed, ({ Id }) => engine.container(Id));
    // The engine's JSON has no undefined values, which dockerode's types allow.
    const all = inspected.filter((info) => info !== null) as readonly InspectedContainer[];
    const described = (some: readonly InspectedContainer[], portsOf: PortsOf): LabeledContainer[] =>
      some
        .map((container) => ({
          container: cleanField(nameOf(container), 100),
          isRunning: container.State?.Running === true,
          ports: portsOf(container),
        }))
        .sort((a, b) => a.container.localeCompare(b.container, 'en', { numeric: true }));
    const containersWith = (portsOf: PortsOf) =>
      described(all, portsOf).filter(({ ports }) => ports.length > 0);
    const variables = registrarSettingsOf(topology).variables !== false;
    const published = containersWith(claimsAmong(all, variables));
    const wanted = published.flatMap(({ ports }) => ports);
    const withOtherSetting = claimsAmong(all, !variables);
    const otherwise = containersWith((container) => without(withOtherSetting(container), wanted));
    const labeledOf = (container: InspectedContainer) =>
      labeledBindings(container, all, optionsWith(variables));
    const unlisted = (container: InspectedContainer): string[] => {
      const [owner, labeled] = [networkOwner(container, all), labeledOf(container)];
      return (owner && labeled ? addressWords(container, owner, labeled) : []).filter(
        (word) => !words.includes(word),
      );
    };
    const direct = described(
      all.filter((container) => unlisted(container).length > 0),
      (container) => hostPortsOf(labeledOf(container) ?? [], decidingPorts),
    );
    return { published, ...(otherwise.length > 0 && { otherwise }), ...(direct.length > 0 && { direct }) };
  } catch (error) {
    // This passes on a cancellation.
    gapFrom(error);
    return {};
  }
}

/** @param line of `ip -o addr` */
function isInSharedNetwork(line: string): boolean {
  const [, name = '', address = ''] = /^\d+:\s+(\S+)\s+inet\s+(\S+)/.exec(line) ?? [];
  return !isGuestInterface(name) && canonicalNetwork(address) === SHARED_NETWORK;
}

/** Returns undefined if the document has no registrar, and the host closes no labeled ports. @param all the output of {@link LABELED_SCRIPT} */
export async function labeledPortFacts(
  { connection, topology, facts, engine, output }: InspectedHost,
  all: Sections,
  takesOver: boolean,
): Promise<LabeledPortFacts | undefined> {
  const isOurs = takesOver || ownerOf(all) === undefined;
  const installed = isOurs ? installedIn(all) : undefined;
  if (topology.registerContainers === undefined && installed === undefined) return undefined;
  const words = isOurs ? listIn(all, 'named_ports', () => true) : [];
  const ports = words.map((word) => word.replace(/^now:/, '')).filter(isHostPort);
  const named = isOurs && all.has('named_ports') ? ports : undefined;
  return {
    isSet: all.get('labeled')?.includes('set') === true,
    ...defined({ installed, named }),
    ...(engine && (await publishedOn(topology, engine, words))),
    ...(output.get('addr')?.some(isInSharedNetwork) && { hasSharedNetwork: true }),
    ...(!hasPublicAddress(connection.host, facts, topology.hosts) && { isPrivate: true }),
  };
}
