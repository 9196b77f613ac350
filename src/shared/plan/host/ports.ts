/** The ports that a node's agent opens, and conflicting listeners. Shared by preflight and planning. Pure. */
import {
  type AgentOption,
  imageFamily,
  listensOn,
  parseAgentCommand,
  versionOfImage,
} from '../../consul/index.js';
import { CLUSTER_LABEL, HTTPS_PORT } from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { isIpAddress, isUnspecified, sameAddress } from '../../values/index.js';
import type { ContainerFacts, ListenerFacts, ReachableFacts } from '../facts.js';

/** Returns whether the document enables TLS. */
export const hasTls = ({ secret }: Pick<DesiredNode, 'secret'>): boolean =>
  secret?.parts.some(({ part }) => part === 'tls') ?? false;

/** Options that change a default port, or enable one. */
const PORT_OPTIONS: Readonly<Record<string, number>> = {
  'serf-wan-port': 8302,
  'https-port': HTTPS_PORT,
  'grpc-port': 8502,
  'grpc-tls-port': 8503,
  'dns-port': 8600,
};

/** Ports on the address for the cluster (`-bind`); all others are on the address for clients (`-client`). */
const CLUSTER_PORTS: ReadonlySet<number> = new Set([8300, 8301, 8302]);

interface AgentListener {
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
  /** undefined: every address. */
  readonly address: string | undefined;
}

/** Returns the address of an option; undefined for every address, or one that only the host can evaluate. */
function addressIn(options: readonly AgentOption[], name: string, fallback?: string): string | undefined {
  const value = options.findLast((option) => option.name === name)?.value ?? fallback;
  return value !== undefined && isIpAddress(value) && !isUnspecified(value) ? value : undefined;
}

/** The desired or the running agent. */
type Agent = Pick<DesiredNode, 'role' | 'secret' | 'dns' | 'version'> & {
  readonly container: { readonly image: string; readonly command: readonly string[] };
};

/**
 * Returns what a node's agent listens on. With `dns` in the document, its DNS port is not included: where it listens depends on the host
 * (see plan/dns).
 */
function listenersOf(node: Agent): readonly AgentListener[] {
  const family = imageFamily(node.container.image, node.version);
  const options = parseAgentCommand(node.container.command);
  const set = new Map(options.map(({ name, value }) => [PORT_OPTIONS[name], Number(value)]));
  const client = addressIn(options, 'client', family.listensEverywhere ? undefined : '127.0.0.1');
  const bind = addressIn(options, 'bind');
  const enabled = listensOn({
    family,
    role: node.role,
    ...(hasTls(node) ? { httpsPort: HTTPS_PORT } : {}),
  });
  const known = new Set(enabled.map(({ port }) => port));
  const optional = [8501, 8502].flatMap((port) =>
    set.has(port) && !known.has(port) ? [{ port, protocols: ['tcp'] as const }] : [],
  );
  const isDns = (port: number): boolean => port === 53 || port === 8600;
  return [...enabled, ...optional]
    .filter(({ port }) => node.dns === undefined || !isDns(port))
    .flatMap(({ port, protocols }) =>
      protocols.map((protocol) => ({
        port: set.get(port) ?? port,
        protocol,
        address: CLUSTER_PORTS.has(port) ? bind : client,
      })),
    );
}

const isEverywhere = (address: string): boolean => address === '*' || isUnspecified(address);

/** Returns the ports of the node's running agent, as `8300/tcp`; none if there is none, or if it listens on nothing. */
function portsNow(
  { role }: DesiredNode,
  { listeners, agent }: Pick<ReachableFacts, 'listeners' | 'agent'>,
  existing: ContainerFacts | undefined,
): ReadonlySet<string> {
  const isUp = agent !== undefined || listeners.some(({ process }) => process === 'consul');
  if (existing?.running !== true || !isUp) return new Set();
  const version = agent?.version ?? versionOfImage(existing);
  const now = listenersOf({ role, container: existing, ...(version === undefined ? {} : { version }) });
  return new Set(now.map(({ port, protocol }) => `${port}/${protocol}`));
}

/**
 * Returns the other programs' listeners that prevent a node's agent from starting.
 * @param existing the node's container, which has the ports of its running agent itself: in progrium/consul, other programs of the image may
 *   listen there. The ports of a container that Raftyard did not create are unknown.
 */
export function portsTaken(
  node: DesiredNode,
  facts: Pick<ReachableFacts, 'listeners' | 'agent'>,
  existing: ContainerFacts | undefined,
): readonly ListenerFacts[] {
  if (existing?.running === true && existing.labels[CLUSTER_LABEL] !== node.clusterId) return [];
  const now = portsNow(node, facts, existing);
  // Without root the process is unknown; if our agent is running, it is the likely one.
  const isOwn = ({ process, port, protocol }: ListenerFacts): boolean =>
    now.has(`${port}/${protocol}`) ||
    (existing?.running === true && (process === undefined || process === 'consul'));
  const wanted = listenersOf(node);
  const found = facts.listeners.filter(
    (listener) =>
      !isOwn(listener) &&
      wanted.some(
        ({ port, protocol, address }) =>
          port === listener.port &&
          protocol === listener.protocol &&
          (address === undefined || isEverywhere(listener.address) || sameAddress(address, listener.address)),
      ),
  );
  // A program that listens on IPv4 and IPv6 is named once.
  return [
    ...new Map(found.map((each) => [`${each.port}/${each.protocol} ${each.process ?? ''}`, each])).values(),
  ];
}
