/** Scaled-down topologies of a cluster before and after a plan, which fit on practice hosts and reference nothing outside them. Pure. */

import { hooks } from '../capabilities/contract/index.js';
import { API_PORT, carriedOptions, parseAgentCommand } from '../consul/index.js';
import { mapConfigs } from '../desired/agent-config/settings.js';
import { withFileSettings } from '../desired/file-settings.js';
import { CLUSTER_LABEL, NODE_LABEL, TELEMETRY_OPTION } from '../desired/index.js';
import { RaftyardError } from '../errors.js';
import { type Message, msg, nameList } from '../text/index.js';
import type { ApiExposure, Datacenter, Node, Topology } from '../topology/types.js';
import { boundKeys, portableConfig, withPresentSettings } from './agent-config/twin.js';
import { PLAN_PARTS } from './capabilities.js';
import type { ContainerFacts, Facts, ReachableFacts } from './facts.js';
import { presentSettings } from './present-settings.js';
import { hasAnonymousData } from './server-data.js';
import { changesHost, STEP_KINDS } from './step-kinds.js';
import type { Plan, Step } from './types.js';

const MAX_HOSTS = 9;

/** Returns whether an agent option is portable to other hosts. */
const isPortable = (option: string): boolean => !/^-[\w-]*(bind|join|advertise|cidrs)/.test(option);

export interface RehearsalTopology {
  readonly datacenter: string;
  /** null: nothing runs there yet. */
  readonly before: Topology | null;
  /** With the hosts of both. */
  readonly after: Topology;
  /** Differences from the real cluster. */
  readonly limits: readonly Message[];
}

interface Running {
  readonly node: Node;
  readonly container: ContainerFacts;
  readonly host: ReachableFacts;
}

/** Returns the agents of a datacenter that Raftyard has started, and that answer. */
const runningIn = ({ id }: Topology, facts: Facts, datacenter: string): Running[] =>
  Object.values(facts).flatMap((host) => {
    if (!host.reachable || host.agent?.datacenter !== datacenter) return [];
    const container = host.containers.find(({ labels, running }) => running && labels[CLUSTER_LABEL] === id);
    if (container === undefined) return [];
    const node: Node = {
      name: container.labels[NODE_LABEL] ?? host.agent.nodeName,
      host: host.host,
      role: host.agent.server ? 'server' : 'client',
      bootstrap: false,
      container: container.name,
      agentOptions: carriedOptions(parseAgentCommand(container.command)).filter(isPortable),
    };
    return { node, container, host };
  });

/** Returns `api` of a running agent. */
function apiOf({ container, host }: Running): ApiExposure {
  if (container.command.includes('0.0.0.0')) return 'exposed';
  const bridge = host.containerApi?.bridge?.address;
  const isThere = host.listeners.some(({ port, address }) => port === API_PORT && address === bridge);
  return isThere ? 'containers' : 'loopback';
}

/** Returns the datacenter with the most agent changes in a plan; the others may only get new firewall rules and scripts. */
function busiest({ datacenters }: Topology, facts: Facts, { steps }: Plan) {
  const weightOf = ({ name, nodes }: Datacenter): number =>
    steps.reduce((sum, { host, action: { kind } }) => {
      const found = facts[host];
      const isThere =
        nodes.some((node) => node.host === host) ||
        (found?.reachable === true && found.agent?.datacenter === name);
      return isThere && STEP_KINDS[kind].changesHost
        ? sum + (STEP_KINDS[kind].changes === 'container' ? steps.length : 1)
        : sum;
    }, 0);
  return datacenters.toSorted((a, b) => weightOf(b) - weightOf(a))[0];
}

/** Returns the topology of the running cluster, derived from one of its servers; null if there is none. */
function present(
  after: Topology,
  name: string,
  running: readonly Running[],
  { steps }: Plan,
): Topology | null {
  // During an upgrade, use the servers that have not been upgraded yet.
  const servers = running.filter(({ node }) => node.role === 'server');
  const server = servers.find(({ container }) => container.image !== after.image) ?? servers[0];
  if (server === undefined) return null;
  const { image, command, mounts } = server.container;
  const { gossip, tls, acl, unreported = {} } = server.host.agent ?? {};
  const { prometheus, ...rest } = after;
  const { autopilot: _, ...untuned } = rest;
  const workdirs = [after.workdir, server.host.workdir.previous];
  const robust = mounts.some(({ target }) => workdirs.some((workdir) => target === `${workdir}/config`));
  return {
    ...(steps.some(({ action }) => action.kind === 'autopilot') ? untuned : rest),
    ...((robust ? prometheus : command.includes(TELEMETRY_OPTION)) ? { prometheus: true } : {}),
    image,
    agentOptions: [],
    api: apiOf(server),
    bootstrap: robust ? 'robust' : 'classic',
    data: server.host.volume === undefined || hasAnonymousData(server.container) ? 'anonymous' : 'volume',
    secure: {
      gossip: gossip?.encrypted ?? ('gossip' in unreported && after.secure.gossip),
      tls: tls?.configured ?? ('tls' in unreported && after.secure.tls),
      acl: acl?.enabled ?? ('acl' in unreported && after.secure.acl),
    },
    datacenters: [
      { name, nodes: running.map(({ node }) => ({ ...node, bootstrap: node === servers[0]?.node })) },
    ],
  };
}

/**
 * Returns a scaled-down copy of the datacenter that a plan changes most: all servers, and as many clients as fit, changed ones first.
 * @throws RaftyardError blocked if its current state cannot be reproduced
 */
export function rehearsalTopology(topology: Topology, facts: Facts, plan: Plan): RehearsalTopology {
  const changed = new Set(
    plan.steps.flatMap(({ host, action }) => (STEP_KINDS[action.kind].changesHost ? host : [])),
  );
  const {
    pull: _pull,
    label: _label,
    networks: _networks,
    // A twin has its own secrets, without the tokens that these settings name.
    keptSecurity: _keptSecurity,
    ...plain
  } = hooks(PLAN_PARTS, 'forTwin').reduce(
    (document, adapt) => adapt(document),
    mapConfigs(topology, portableConfig),
  );
  const { name = '', nodes = [] } = busiest(plain, facts, plan) ?? {};
  const running = runningIn(topology, facts, name);
  const unknown = nodes.flatMap(({ host, container }) => {
    const found = facts[host];
    const isThere = found?.reachable !== true || found.containers.some((one) => one.name === container);
    return isThere && !running.some(({ node }) => node.host === host) ? host : [];
  });
  if (unknown.length > 0)
    throw new RaftyardError(
      'blocked',
      msg`cannot create a twin: on ${nameList(unknown)}, the agent does not respond or was not started by Raftyard`,
    );
  const all = [...nodes, ...running.map(({ node }) => node)];
  const servers = new Set(all.flatMap(({ role, host }) => (role === 'server' ? host : [])));
  const ranked = [
    ...new Set([
      ...servers,
      ...all.flatMap(({ host }) => (changed.has(host) ? host : [])),
      ...all.map(({ host }) => host),
    ]),
  ];
  const kept = new Set(ranked.slice(0, Math.max(MAX_HOSTS, servers.size)));
  const after: Topology = {
    ...plain,
    agentOptions: plain.agentOptions.filter(isPortable),
    hosts: plain.hosts.filter((host) => kept.has(host.name)),
    datacenters: [
      {
        name,
        nodes: nodes
          .filter(({ host }) => kept.has(host))
          .map(({ services: _, ...node }) => ({
            ...node,
            agentOptions: node.agentOptions.filter(isPortable),
          })),
      },
    ],
  };
  const hasFile = running.length > 0 && plain.bootstrap === 'robust';
  const runningServers = running.filter(({ node }) => node.role === 'server');
  const [first] = runningServers;
  const settings =
    hasFile && first !== undefined
      ? presentSettings(
          { ...topology, api: apiOf(first) },
          facts,
          runningServers.map(({ host }) => host),
        )
      : undefined;
  const others = plain.datacenters.flatMap((one) => (one.name === name ? [] : one.name));
  const before = present(
    settings === undefined ? after : withFileSettings(after, settings),
    name,
    running.filter(({ node }) => kept.has(node.host)),
    plan,
  );
  const bound = boundKeys(topology);
  return {
    datacenter: name,
    after,
    before:
      before === null
        ? null
        : hooks(PLAN_PARTS, 'twinBefore').reduce(
            (document, adapt) => adapt(document, running),
            withPresentSettings(before, topology, running),
          ),
    limits: [
      msg`the real hosts: their disks, networks, firewalls and load, and whether they can get the image`,
      ...(hasFile && settings === undefined
        ? [
            msg`the current configuration file, which could not be reconstructed: the twin started with the document’s settings`,
          ]
        : []),
      ...([plain, ...nodes].every(({ agentOptions }) => agentOptions.every(isPortable))
        ? []
        : [msg`agent options that contain addresses`]),
      ...(bound.length === 0 ? [] : [msg`these config keys: ${bound}`]),
      ...(others.length === 0 ? [] : [msg`WAN gossip, and the other datacenters: ${others}`]),
      ...(kept.size === ranked.length ? [] : [msg`the clients on ${nameList(ranked.slice(kept.size))}`]),
      ...(topology.dns === undefined && nodes.every(({ services }) => services === undefined)
        ? []
        : [msg`services, their checks, and DNS`]),
    ],
  };
}

/** Steps that depend on the hosts rather than the cluster. */
const OF_HOSTS = /^(firewall-|tunnel-|image-|docker-chains|directory)/;

/** Returns the changes of a plan on these hosts that another plan does not make. */
export function unrehearsedSteps(plan: Plan, other: Plan, hosts: readonly string[]): readonly Step[] {
  // systemd files are named after the cluster ID, which differs in a twin cluster.
  const keyOf = ({ host, action }: Step, { clusterId }: Plan): string =>
    `${host} ${action.kind} ${'path' in action ? action.path.replace(clusterId.slice(0, 8), '') : ''}`;
  const made = new Set(other.steps.map((step) => keyOf(step, other)));
  return plan.steps.filter(
    (step) =>
      changesHost(step) &&
      !OF_HOSTS.test(step.action.kind) &&
      hosts.includes(step.host) &&
      !made.has(keyOf(step, plan)),
  );
}
