/** Finds out whether a port of a host belongs to its Consul agent. Needs neither root nor, for most agents, Docker. */
import type Docker from 'dockerode';
import { isConsulProgram } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { endpoint, isLoopback, isUnspecified, sameAddress } from '../../../shared/values/index.js';
import { containerIn, isStartedByRoot } from '../cgroups.js';
import { dockerError, orNull } from '../docker/errors.js';
import { type Listening, MAX_TABLE_BYTES, rowsOfPort, socketsIn } from '../sockets.js';
import type { Doubt, HostConnection } from '../types.js';

export interface PortOwner {
  /** Why the owner is unknown; absent if it is the agent. */
  readonly doubt?: Doubt;
  /** Of the listening socket; absent if the host has none, as for a container's own address. */
  readonly inode?: string | undefined;
}

/** $1 selects rows of the socket tables. Prints those, the tables' headings and its own cgroup; then the name, user and cgroup of each agent. */
const SCRIPT = `grep -hsE -e '^ *sl ' -e "$1" -e ':/' /proc/net/tcp /proc/net/tcp6 /proc/self/cgroup
[ -r /proc/1/cgroup ] || echo hidden
for file in $(grep -ls '^consul' /proc/[0-9]*/comm); do
  dir=\${file%/comm}
  grep -qs agent "$dir/cmdline" && grep -hs -e '^Name:' -e '^Uid:' -e '^[0-9]*:' "$dir/status" "$dir/cgroup"
done
true`;

async function readPort(connection: HostConnection, place: Listening, root: false | 'if-possible') {
  const argv = ['sh', '-c', SCRIPT, 'sh', rowsOfPort(place.port)];
  const { stdout, truncated } = await connection.exec(argv, { root, maxBytes: MAX_TABLE_BYTES });
  // Other users can open that many sockets, so this is no reason to send a token unverified.
  if (truncated) throw foreign(connection, place);
  const [table = '', ...processes] = stdout.split(/^Name:\s*/m);
  const ofHost = table.match(/:\/.*/g)?.join() ?? '';
  return {
    isReadable: /^ *sl /m.test(table),
    /** /proc is mounted with `hidepid`. */
    isHidden: /^hidden$/m.test(table),
    sockets: socketsIn(table, place.address),
    agents: processes.flatMap((text) => {
      const [, name = '', uid, cgroup = ''] = /^(.*)\nUid:\s+\d+\s+(\d+).*\n([\s\S]*)$/.exec(text) ?? [];
      if (!isConsulProgram(name)) return [];
      return {
        uid: Number(uid),
        container: containerIn(cgroup, ofHost),
        byRoot: isStartedByRoot(cgroup, ofHost),
      };
    }),
  };
}

function foreign({ host }: HostConnection, { address, port }: Listening): RaftyardError {
  return new RaftyardError('consul-api', msg`${endpoint(address, port)} does not belong to the agent`, {
    host: host.name,
    hint: msg`The agent may still be starting. If not, check which program is listening on that port. No token or key was sent to it.`,
    retryable: true,
  });
}

/** Returns whether Docker leads a place on the host to a container with its own network. */
export function leadsTo(
  { NetworkSettings }: Docker.ContainerInspectInfo,
  { address, port }: Listening,
): boolean {
  return (
    Object.values(NetworkSettings.Networks).some(({ IPAddress }) => sameAddress(IPAddress, address)) ||
    Object.values(NetworkSettings.Ports ?? {})
      .flatMap((places) => places ?? [])
      .some(
        ({ HostIp, HostPort }) =>
          Number(HostPort) === port && (isUnspecified(HostIp) || sameAddress(HostIp, address)),
      )
  );
}

/** Returns those of these containers that Docker runs; null if the login user may not use Docker. */
async function inspectAll(
  connection: HostConnection,
  ids: readonly string[],
): Promise<Docker.ContainerInspectInfo[] | null> {
  if (ids.length === 0) return [];
  const found = ids.map(async (id) => {
    try {
      const info = await orNull((await connection.docker()).getContainer(id).inspect());
      return info?.State.Running === true ? [info] : [];
    } catch (error) {
      const code = error instanceof RaftyardError ? error.code : undefined;
      if (code === 'docker-denied') return null;
      if (code === 'docker-not-installed') return [];
      throw dockerError(connection.host.name, msg`cannot inspect ${id}`, error);
    }
  });
  const all = await Promise.all(found);
  return all.includes(null) ? null : all.flatMap((one) => one ?? []);
}

/**
 * A port is the agent's if all its sockets have the user of a running agent, whose programs could read that agent's memory anyway, or if
 * Docker leads it to an agent's container.
 * @param uid the user of an agent that runs without a container
 * @throws RaftyardError consul-api if the port is closed or another program's; errors of Docker and of the connection
 */
export async function ownerOfPort(
  connection: HostConnection,
  place: Listening,
  uid: number | undefined,
): Promise<PortOwner> {
  const { host } = connection;
  const where = endpoint(place.address, place.port);
  const unknown = (reason: Message): Doubt => ({ subject: where, reason });
  let seen = await readPort(connection, place, false);
  if (!seen.isReadable) return { doubt: unknown(msg`the host does not show who listens on ${where}`) };
  const isOnlyOf = (user: number | undefined): boolean =>
    seen.sockets.length > 0 && seen.sockets.every((socket) => socket.uid === user);
  if (seen.isHidden && !isOnlyOf(uid)) seen = await readPort(connection, place, 'if-possible');
  const { sockets, isHidden } = seen;
  const inode = sockets.find(({ listens }) => listens)?.inode;
  const agents = seen.agents.filter((agent) => agent.uid === uid || agent.byRoot);
  if (agents.some((agent) => isOnlyOf(agent.uid)) || (isHidden && isOnlyOf(uid))) return { inode };

  const ids = new Set(seen.agents.flatMap(({ container }) => container ?? []));
  const containers = uid === undefined ? await inspectAll(connection, [...ids]) : [];
  if (containers?.some((info) => leadsTo(info, place))) return { inode };
  if (sockets.length === 0) {
    const isLocal =
      isLoopback(place.address) ||
      [host.address, host.advertise].some((own) => sameAddress(own, place.address));
    if (!isLocal) return { doubt: unknown(msg`${where} is not a socket of this host`) };
    throw new RaftyardError('consul-api', msg`${where} refused the connection`, {
      host: host.name,
      retryable: true,
    });
  }
  if (isHidden && uid === undefined)
    return {
      inode,
      doubt: unknown(msg`${connection.user} may not see the process that listens on ${where}`),
    };
  // As for a Swarm service, or a container that shares the network of another.
  const mayBePublished =
    isOnlyOf(0) && (containers?.some(({ HostConfig }) => HostConfig.NetworkMode !== 'host') ?? true);
  if (mayBePublished)
    return {
      inode,
      doubt: unknown(msg`${where} belongs to root, and may not lead to the agent’s container`),
    };
  // A document can name a proxy. Without an agent behind it, the program may have taken the agent's own port.
  const user = sockets[0]?.uid;
  if (host.httpApi !== undefined && isOnlyOf(user) && (isHidden || agents.length > 0)) {
    const reason = msg`httpApi names ${where}, which belongs to another user than the agent (ID ${String(user)}) and may be a proxy`;
    return { inode, doubt: { subject: `${where} uid ${user}`, reason } };
  }
  throw foreign(connection, place);
}
