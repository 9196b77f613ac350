/** Repairs that change a setting of unmanaged agents. */
import { asName, msg } from '../../text/index.js';
import { addressBytes, addressOf, ipFamily, isLoopback, parseEndpoint } from '../../values/index.js';
import { reconfigure, type Settings, sets } from './overrides.js';
import { type Agent, type HostAgent, isOnHost, type Repairer, type Site } from './site.js';

const forFaulty = (site: Site, settings: (agent: HostAgent) => Settings) =>
  site.faulty.map((agent) => [agent, settings(agent)] as const);

/** A server that does not answer may have any. */
const mayHaveData = ({ peers }: Agent): boolean => peers?.length !== 0;

/** Counts the servers that were inspected or are members. */
export function serverCount({ servers, members }: Site): number {
  const known = members.filter(({ server, status }) => server && status !== 'left').map(({ name }) => name);
  return new Set([...known, ...servers.map(({ node, settings }) => settings?.nodeName ?? node)]).size;
}

export const expecting = ({ settings }: HostAgent, count: number): Settings => ({
  bootstrap_expect: count,
  // Consul refuses to start with both, and reports bootstrap_expect = 1 as bootstrap.
  ...(settings?.bootstrap === true && { bootstrap: false }),
});

export const setExpect: Repairer = (site) => {
  const count = serverCount(site);
  // Only the operator knows whether these clients were meant to be servers.
  if (site.targets.length > 0) return undefined;
  // Servers that have Raft data never bootstrap again, and empty ones must not elect a leader beside them.
  if (site.finding.unconfirmed || site.hasLeader || site.servers.some(mayHaveData)) return undefined;
  const changes = site.servers
    .filter(isOnHost)
    .filter(({ settings }) => settings?.expect !== count)
    .map((agent) => [agent, expecting(agent, count)] as const);
  return reconfigure(site, msg`Set bootstrap_expect to ${count}`, changes, [
    msg`Only if this is a new cluster, and ${count} is the number of its servers.`,
  ]);
};

export const endBootstrap: Repairer = (site) => {
  const count = serverCount(site);
  if (count < 2) return undefined;
  const changes = forFaulty(site, (agent) => expecting(agent, count));
  return reconfigure(site, msg`Set bootstrap_expect to ${count}`, changes);
};

export const setJoin: Repairer = (site) => {
  const { names, targets } = site;
  if (targets.length === 0) return undefined;
  const changes = forFaulty(site, () => ({ retry_join: targets }));
  return reconfigure(site, msg`Let ${names} join ${targets}`, changes);
};

/** Servers that find each other in gossip also find each other in Raft, by their IDs, so they need no recovery. */
export const joinMoved: Repairer = (site) => {
  const { faulty, names, servers } = site;
  const addresses = servers.flatMap(({ settings }) => settings?.advertise || []);
  const isUnaware = ({ settings }: HostAgent): boolean =>
    !settings?.join.some(
      (entry) => addressOf(entry) !== settings.advertise && addresses.includes(addressOf(entry)),
    );
  if (site.managed || addresses.length < 2 || faulty.length === 0 || !faulty.every(isUnaware))
    return undefined;
  return reconfigure(
    site,
    msg`Let ${names} join ${addresses}`,
    forFaulty(site, () => ({ retry_join: addresses })),
  );
};

export const setAdvertise: Repairer = (site) => {
  const [address] = site.targets;
  if (address === undefined || site.faulty.length !== 1) return undefined;
  const changes = forFaulty(site, (agent) => {
    // An agent advertises the address that it binds, and listens on no other.
    const binds = sets(agent, 'bind_addr') && agent.runtime.containerAddress === undefined;
    if (binds && !sets(agent, 'advertise_addr')) return { bind_addr: address };
    return {
      advertise_addr: address,
      ...(binds && isLoopback(agent.settings?.advertise ?? '') && { bind_addr: address }),
    };
  });
  const published = site.faulty.flatMap(({ runtime: { container, containerAddress } }) =>
    containerAddress === undefined
      ? []
      : msg`The container ${container ?? ''} must also publish 8301/tcp and 8301/udp, and on a server 8300/tcp.`,
  );
  return reconfigure(site, msg`Let ${site.names} advertise ${address}`, changes, published);
};

const networkOf = (address: string): string => addressBytes(address).slice(0, 3).join('.');

/** Uses the host's only address in the /24 network of the other agents. */
export const setBind: Repairer = (site) => {
  const [agent] = site.faulty;
  if (
    agent?.settings === undefined ||
    (agent.runtime.containerAddress ?? agent.runtime.published) !== undefined
  )
    return undefined;
  // Any other port is bound to client_addr.
  const port = parseEndpoint(site.targets[0] ?? '')?.port;
  if (port !== undefined && !Object.values(agent.settings.ports).includes(Number(port))) return undefined;
  const others = site.agents.flatMap(({ node, settings }) =>
    node === agent.node ? [] : (settings?.advertise ?? []),
  );
  const networks = new Set([...others, ...agent.settings.join.map(addressOf)].map(networkOf));
  const [address, ...more] = new Set(
    site
      .hostFacts(agent.host)
      ?.addresses.filter((one) => ipFamily(one) === 4 && !isLoopback(one) && networks.has(networkOf(one))),
  );
  if (address === undefined || more.length > 0) return undefined;
  const settings = { bind_addr: address, ...(sets(agent, 'advertise_addr') && { advertise_addr: address }) };
  return reconfigure(site, msg`Bind ${agent.node} to ${address}`, [[agent, settings]]);
};

export const setDatacenter: Repairer = (site) => {
  const [datacenter] = site.targets;
  // A server with Raft data belongs to the datacenter that it has.
  if (datacenter === undefined || site.faulty.some((agent) => agent.settings?.server && mayHaveData(agent)))
    return undefined;
  return reconfigure(
    site,
    msg`Move ${site.names} to the datacenter ${datacenter}`,
    forFaulty(site, () => ({ datacenter })),
    [msg`If it belongs to another datacenter, correct its retry_join instead.`],
  );
};

export const rename: Repairer = (site) => {
  const [agent] = site.faulty;
  if (!agent?.settings?.advertise) return undefined;
  const name = `${agent.settings.nodeName}-${agent.settings.advertise.replace(/\W+/g, '-')}`;
  return reconfigure(
    site,
    msg`Rename the agent on ${agent.host} to ${asName(name)}`,
    [[agent, { node_name: name }]],
    [msg`Any unique name will do. Its token and certificate must allow it.`],
  );
};
