/** Asks for the API of `api: containers` as a container does, and as another machine would. */
import type { Topology } from '../../../src/shared/topology/types.js';
import { CONSUL, rootScript } from './range.js';

/** Returns the address of Docker's default bridge on a host. */
export const bridgeOf = (topology: Topology, host: string): Promise<string> =>
  rootScript(topology, host, `ip -4 -o addr show docker0 | sed 's/.* inet \\([0-9.]*\\).*/\\1/'`);

/** Returns the output of Consul's command line in a new container, which has no token. */
export async function inContainer(
  topology: Topology,
  host: string,
  command: string,
  network = 'bridge',
): Promise<string> {
  const address = `CONSUL_HTTP_ADDR=${await bridgeOf(topology, host)}:8500`;
  const run = `docker run --rm --net ${network} -e ${address} --entrypoint timeout ${CONSUL} 10 consul ${command}`;
  return await rootScript(topology, host, `${run} 2>&1 || true`);
}

/** Like {@link inContainer}, on a network that is created for it, as Compose does, with a subnet outside Docker's pools. */
export async function onNewNetwork(topology: Topology, host: string, command: string): Promise<string> {
  await rootScript(topology, host, 'docker network create --subnet 10.213.0.0/24 later');
  try {
    return await inContainer(topology, host, command, 'later');
  } finally {
    await rootScript(topology, host, 'docker network rm later');
  }
}

/**
 * Returns whether a practice host reaches a TCP port of another one's bridge through a route. Its own bridge has the same address, so it
 * gives that up meanwhile.
 */
export async function routed(topology: Topology, from: string, to: string, port = 8500): Promise<string> {
  const bridge = await bridgeOf(topology, to);
  const via = topology.hosts.find(({ name }) => name === to)?.advertise;
  return await rootScript(
    topology,
    from,
    `own=$(ip -4 -o addr show docker0 | sed 's/.* inet \\([0-9./]*\\).*/\\1/')
     ip addr del "$own" dev docker0
     trap 'ip route del ${bridge}/32; ip addr add "$own" brd + dev docker0' EXIT
     ip route add ${bridge}/32 via ${via} || exit 1
     timeout 1 bash -c 'exec 3<>/dev/tcp/${bridge}/${port}' 2>/dev/null && echo open || echo closed`,
  );
}

/** Returns what the guard has left on a host. */
export const guardTraces = (topology: Topology, host: string): Promise<string> =>
  rootScript(
    topology,
    host,
    `{ iptables-save; nft list ruleset; ufw show added; find /etc/systemd/system /opt; ps -e -o args; } 2>/dev/null |
       grep -E 'raftyard_(ap[i]|privat[e]|labele[d]|tr[y])|api-guar[d]|850[0].*raftyard|"br-e[x]"' || true`,
  );
