/** Describes the agents of some machines as a document, so that the readers of `status` can observe them. It need not be valid. */
import { groupBy } from '../../../../shared/group-by.js';
import type { AgentSettings } from '../../../../shared/live/inspection.js';
import { visibleIn } from '../../../../shared/reading.js';
import { foundTopology } from '../../../../shared/topology/index.js';
import type { Host, Node, Topology } from '../../../../shared/topology/types.js';
import { endpoint, isLoopback, sameAddress } from '../../../../shared/values/index.js';
import { withoutTokens } from '../../../consul/authorised.js';
import type { Member } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import { inTime } from '../../../lib/wait.js';
import { settingsOf } from '../../../probes/agent/settings.js';
import { askAgent } from '../../import/agent.js';
import { answers } from '../../import/describe.js';
import { mayReceiveTokens } from '../../import/owner.js';
import { likeliestRoute, unmanagedOf } from '../../import/routes.js';
import type { FoundAgent, Machine } from './machine.js';

/** Containers that stopped within this time of each other are taken to have run together. */
const TOGETHER_MS = 10 * 60_000;

interface Candidate {
  readonly machine: Machine;
  readonly found: FoundAgent;
  /** It may receive tokens. */
  readonly trusted: boolean;
  readonly settings: AgentSettings;
  readonly members: readonly Member[];
  readonly access: Pick<Host, 'httpApi' | 'unmanaged'>;
}

export interface Described {
  readonly topology: Topology;
  /** By the name of its entry in the topology's `hosts`. */
  readonly agents: ReadonlyMap<string, Pick<Candidate, 'machine' | 'found' | 'trusted'>>;
}

/** @param withinMs limits the search through all routes: a frozen agent would take a timeout on each of its ports */
async function candidateOf(
  machine: Machine,
  found: FoundAgent,
  signal: AbortSignal,
  withinMs: number,
): Promise<Candidate> {
  const trusted = await mayReceiveTokens(machine.connection, found);
  const connection = trusted ? machine.connection : withoutTokens(machine.connection);
  const asked =
    found.pid > 0 ? await inTime(withinMs, attempt(askAgent(connection, found, signal))) : undefined;
  const agent = asked && visibleIn(asked);
  const own = agent && answers(agent) ? agent : undefined;
  const place = agent?.place ?? likeliestRoute(found);
  const unit = found.unit?.['Id'];
  return {
    machine,
    found,
    trusted,
    settings: settingsOf(
      found,
      own && {
        node_name: own.self.nodeName,
        datacenter: own.self.datacenter,
        server: own.self.server,
        advertise_addr: own.self.address,
      },
    ),
    members: own?.members ?? [],
    access: {
      ...(place && { httpApi: endpoint(place.address, place.port) }),
      unmanaged: { ...unmanagedOf(found, place), ...(unit !== undefined && { unit }) },
    },
  };
}

const isStarted = ({ found: { pid, container, unit } }: Candidate): boolean =>
  pid > 0 ||
  container?.info.State.Restarting === true ||
  unit?.['SubState']?.startsWith('auto-restart') === true;

const stoppedAt = ({ found }: Candidate): number => Date.parse(found.container?.info.State.FinishedAt ?? '');

/** Returns a machine's agents without the leftovers of earlier ones. */
function withoutLeftovers(own: readonly Candidate[], members: readonly Member[]): Candidate[] {
  const started = own.filter(isStarted);
  const stopped = own
    .filter((one) => !started.some(({ settings }) => settings.nodeName === one.settings.nodeName))
    .filter(
      (one, index, all) =>
        all.findIndex(({ settings }) => settings.nodeName === one.settings.nodeName) === index,
    );
  const isMissed = ({ settings }: Candidate): boolean =>
    members.some(({ name, status }) => name === settings.nodeName && status === 'failed');
  if (started.length > 0 || stopped.some(isMissed)) return [...started, ...stopped.filter(isMissed)];
  const [newest] = stopped;
  return stopped.filter(
    (one) => one === newest || (newest && Math.abs(stoppedAt(one) - stoppedAt(newest)) < TOGETHER_MS),
  );
}

/** The files of an agent that cannot start may not tell who it is, but the others remember it by its address. */
function withIdentity(one: Candidate, all: readonly Candidate[], members: readonly Member[]): Candidate {
  if (one.members.length > 0 || one.found.unread.length === 0) return one;
  const known = members.find(
    ({ address }) =>
      !isLoopback(address) && one.machine.facts.addresses.some((own) => sameAddress(own, address)),
  );
  const datacenter =
    known?.datacenter ?? all.find(({ found }) => found.unread.length === 0)?.settings.datacenter;
  const settings = {
    ...one.settings,
    ...(known && { nodeName: known.name, server: known.server, advertise: known.address }),
    ...(datacenter && { datacenter }),
  };
  return { ...one, settings };
}

/** @throws RaftyardError cancelled */
export async function describeMachines(
  machines: readonly Machine[],
  signal: AbortSignal,
  withinMs: number,
): Promise<Described> {
  const found = await Promise.all(
    machines.flatMap((machine) =>
      machine.agents.map((agent) => candidateOf(machine, agent, signal, withinMs)),
    ),
  );
  const members = found.flatMap((one) => one.members);
  const all = [...groupBy(found, ({ machine }) => machine).values()].flatMap((own) =>
    withoutLeftovers(
      own.map((one) => withIdentity(one, found, members)),
      members,
    ),
  );
  const listings = ({ settings: { nodeName, advertise } }: Candidate): number =>
    members.filter(({ name, address }) => name === nodeName && sameAddress(address, advertise)).length;
  const entries = all.map((one) => {
    const { machine, found, settings, access } = one;
    const { host } = machine.connection;
    // Of two agents with one name, the one that the others know keeps it.
    const [keeper] = all
      .filter((other) => other.settings.nodeName === settings.nodeName)
      .sort((a, b) => listings(b) - listings(a));
    const isShared = all.some((other) => other !== one && other.machine === machine);
    const name =
      keeper === one
        ? settings.nodeName
        : `${settings.nodeName}@${(isShared && found.container?.name) || host.name}`;
    const entry: Host = {
      ...host,
      ...access,
      name: isShared ? `${host.name}/${name}` : host.name,
      advertise: settings.advertise,
    };
    const node: Node = {
      name,
      host: entry.name,
      role: settings.server ? 'server' : 'client',
      bootstrap: false,
      container: found.container?.name ?? `consul-${settings.nodeName}`,
      agentOptions: [],
    };
    return { ...one, entry, node };
  });
  const datacenters = [...groupBy(entries, ({ settings }) => settings.datacenter)].map(([name, own]) => ({
    name,
    nodes: own.map(({ node }) => node),
  }));
  const name = datacenters.map((one) => one.name).join(', ') || 'Consul';
  return {
    topology: {
      ...foundTopology({ name, hosts: [], api: 'exposed', firewall: 'leave' }),
      hosts: entries.map(({ entry }) => entry),
      datacenters,
    },
    agents: new Map(entries.map((one) => [one.entry.name, one])),
  };
}
