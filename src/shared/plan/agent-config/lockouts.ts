/**
 * Finds agent settings that Consul accepts, but that would lock out Raftyard, its registrar, applications or other agents. They are issues
 * of the plan, so that a document that has them still opens. Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file
 */
import type { DesiredNode } from '../../desired/types.js';
import { groupBy } from '../../group-by.js';
import { english, type Message, msg, nameList, offering } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { addressOf, durationMs, insideOf, isIpAddress } from '../../values/index.js';
import type { Facts } from '../facts.js';
import type { PlanIssue } from '../types.js';
import { valuesByKey } from './overrides.js';

interface Agent {
  readonly topology: Topology;
  readonly nodes: readonly DesiredNode[];
  readonly node: DesiredNode;
  /** The host's addresses on Docker's bridges, if containers use the API. */
  readonly bridges: readonly string[];
  readonly all: (key: string) => readonly string[];
}

interface Lockout {
  readonly key: string;
  readonly severity: 'blocker' | 'warning';
  readonly effect: Message;
  readonly hint: Message;
}

const add = (entries: readonly string[]): Message =>
  offering(msg`Add networks that contain ${nameList(entries)} to the list.`, 'networks');

/** Returns the addresses that a list of networks excludes. An empty list allows all. */
function excluded(networks: readonly string[], addresses: readonly string[]): string[] {
  const inside = insideOf(networks);
  return networks.length === 0 ? [] : addresses.filter((address) => !inside(address));
}

function* writers({ node, bridges, all }: Agent): Generator<Lockout> {
  const key = 'http_config.allow_write_http_from';
  const own = excluded(all(key), [addressOf(node.httpApi ?? '127.0.0.1')]);
  if (own.length > 0)
    yield {
      key,
      severity: 'blocker',
      effect: msg`Raftyard and its registrar could not write to the agent`,
      hint: add(own),
    };
  // A list may allow only the bridge's own address, which no container has.
  const containers = excluded(
    all(key),
    bridges.map((address) => `${address}/30`),
  ).map((one) => one.slice(0, -3));
  if (containers.length > 0)
    yield {
      key,
      severity: 'warning',
      effect: msg`containers could not register services, update checks or write keys`,
      hint: msg`Add the subnets of Docker’s bridges (${containers}) to the list, and those of networks that you create later.`,
    };
}

const paths = (names: string): string[] => names.split(' ').map((name) => `/v1/${name}`);

/** The endpoints that plan, apply and status need. */
const neededPaths = ({ topology: { secure, registerContainers }, node }: Agent): string[] => [
  ...paths(
    'status/leader status/peers agent/self agent/members agent/reload agent/leave agent/services agent/checks',
  ),
  ...(node.role === 'server'
    ? paths(
        'agent/force-leave/ agent/join/ catalog/deregister catalog/node/ catalog/nodes catalog/service/ catalog/services health/node/ ' +
          'health/service/ health/state/any operator/autopilot/configuration operator/autopilot/health operator/raft/configuration operator/raft/peer snapshot',
      )
    : []),
  ...(secure.acl ? paths('acl/token/self agent/token/agent') : []),
  ...(secure.acl && node.role === 'server' ? paths('acl/bootstrap acl/policies acl/policy/ acl/tokens') : []),
  ...(secure.gossip && node.role === 'server' ? paths('operator/keyring') : []),
  ...(registerContainers === undefined
    ? []
    : paths('agent/service/register agent/service/deregister/ agent/check/update/')),
];

/** The endpoints of single commands and pages. */
const OPTIONAL_PATHS = paths(
  'acl/roles agent/maintenance agent/metrics agent/service/maintenance/ agent/service/register agent/service/deregister/ ' +
    'catalog/deregister catalog/service/ connect/ca/roots coordinate/datacenters coordinate/nodes health/node/ health/service/ internal/acl/authorize kv/ ' +
    'operator/autopilot/state operator/raft/transfer-leader session/create session/list txn',
);

function* endpoints(agent: Agent): Generator<Lockout> {
  const key = 'http_config.block_endpoints';
  for (const prefix of agent.all(key)) {
    const [needed = [], optional = []] = [neededPaths(agent), OPTIONAL_PATHS].map((list) =>
      list.filter((path) => path.startsWith(prefix)),
    );
    const hint = msg`Remove "${prefix}" from the list, and restrict access with ACLs.`;
    if (needed.length > 0)
      yield {
        key,
        hint,
        severity: 'blocker',
        effect: msg`Raftyard or its registrar needs ${nameList(needed)}`,
      };
    else if (optional.length > 0)
      yield {
        key,
        hint,
        severity: 'warning',
        effect: msg`commands and pages that use ${nameList(optional)} would fail`,
      };
  }
}

function* gossip({ node, nodes, all }: Agent): Generator<Lockout> {
  const pools = {
    serf_lan_allowed_cidrs: () =>
      nodes.filter(({ datacenter }) => datacenter === node.datacenter).map(({ advertise }) => advertise),
    serf_wan_allowed_cidrs: () =>
      nodes.filter(({ role }) => role === 'server' && node.role === role).map(({ wanAddress }) => wanAddress),
  };
  for (const [key, members] of Object.entries(pools)) {
    const outside = all(key).length === 0 ? [] : excluded(all(key), members().filter(isIpAddress));
    if (outside.length > 0)
      yield {
        key,
        severity: 'blocker',
        effect: msg`the agent would reject members of the cluster`,
        hint: add(outside),
      };
  }
}

/** Raftyard's parallel requests, its live view and the registrar all connect from one address. */
const HTTP_CONNECTIONS = 16;
/** Another server opens connections for RPC, gRPC and Raft. */
const RPC_CONNECTIONS = 5;
const TIMEOUT_MS = 100;

function* limits({ topology, node, all }: Agent): Generator<Lockout> {
  const last = (name: string): string | undefined => all(`limits.${name}`).at(-1);
  const number = (name: string): number => Number(last(name));
  const low = (name: string, least: number | string): Lockout => ({
    key: `limits.${name}`,
    severity: 'blocker',
    effect: msg`with ${last(name) ?? ''}, the requests of Raftyard or of other agents would fail`,
    hint: msg`Set it to at least ${least}, or remove it.`,
  });
  const server = node.role === 'server';
  // Zero turns off a connection limit or a timeout, and a negative rate is unlimited. A zero rpc_rate takes effect at the next reload.
  const connections = {
    http_max_conns_per_client: HTTP_CONNECTIONS,
    ...(server ? { rpc_max_conns_per_client: RPC_CONNECTIONS } : {}),
  };
  for (const [name, least] of Object.entries(connections))
    if (number(name) > 0 && number(name) < least) yield low(name, least);
  const rates = [
    'rpc_rate',
    ...(number('rpc_rate') > 0 ? ['rpc_max_burst'] : []),
    ...(server && last('request_limits.mode') === 'enforcing'
      ? ['request_limits.read_rate', 'request_limits.write_rate']
      : []),
  ];
  for (const name of rates) if (number(name) >= 0 && number(name) < 1) yield low(name, 1);
  const timeouts = [
    'rpc_client_timeout',
    ...(server ? ['rpc_handshake_timeout'] : []),
    ...(server && topology.secure.tls ? ['https_handshake_timeout'] : []),
  ];
  for (const name of timeouts) {
    const ms = durationMs(last(name) ?? '') ?? 0;
    if (ms > 0 && ms < TIMEOUT_MS) yield low(name, `${TIMEOUT_MS}ms`);
  }
}

function* headers({ all }: Agent): Generator<Lockout> {
  for (const name of ['content-length', 'content-encoding', 'transfer-encoding']) {
    const key = `http_config.response_headers.${name}`;
    if (all(key).some((value) => !['identity', 'chunked'].includes(value)))
      yield {
        key,
        severity: 'blocker',
        effect: msg`clients could not read the agent’s responses`,
        hint: msg`Remove this header.`,
      };
  }
}

/** Returns the settings that lock someone out, each once for all nodes. */
export function lockoutIssues(topology: Topology, nodes: readonly DesiredNode[], facts: Facts): PlanIssue[] {
  const found = nodes.flatMap((node) => {
    const known = facts[node.host];
    const host = known?.reachable === true ? known : undefined;
    // The document's settings do not apply to an adopted container.
    if (host?.workdir.state?.adopted === true) return [];
    const values = valuesByKey(node);
    const bridges = (node.containerApi === undefined ? [] : (host?.addresses ?? []))
      .filter((one) => one.interface === node.containerApi?.bridge || /^br-[0-9a-f]{12}$/.test(one.interface))
      .flatMap(({ address }) => (address.includes(':') ? [] : [address]));
    const agent: Agent = { topology, nodes, node, bridges, all: (key) => values.get(key)?.map(String) ?? [] };
    return [writers, endpoints, gossip, limits, headers]
      .flatMap((check) => [...check(agent)])
      .map((one) => ({ ...one, node: node.node }));
  });
  return [
    ...groupBy(found, ({ key, effect, hint }) => [key, english(effect), english(hint)].join()).values(),
  ].flatMap((same) =>
    same.slice(0, 1).map(
      ({ key, severity, effect, hint }): PlanIssue => ({
        severity,
        code: 'config-lockout',
        message: msg`${key} on ${nameList(same.map(({ node }) => node))}: ${effect}`,
        hint,
      }),
    ),
  );
}
