/** Starts a host's Docker Engine at the user's request. */

import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { show } from '../../../shared/topology/text.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { ConsulApi } from '../../consul/client.js';
import { Absent, UnknownToken } from '../../consul/refusals.js';
import { ownContainer } from '../../engine/agents/own-container.js';
import { agentApi } from '../../engine/agents/servers.js';
import { withReadToken } from '../../engine/index.js';
import type { Operation } from '../../engine/runner/operation.js';
import type { ClusterSession } from '../../engine/session.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { pollUntil, retry } from '../../lib/wait.js';

/** A unit that failed too often is not started before it is reset. */
const START = `if [ ! -d /run/systemd/system ]; then service docker start; exit; fi
unit=docker.service
! systemctl cat snap.docker.dockerd.service >/dev/null 2>&1 || systemctl cat $unit >/dev/null 2>&1 || unit=snap.docker.dockerd.service
systemctl reset-failed $unit 2>/dev/null
systemctl start $unit`;
const START_MS = 120_000;
const RESPONDING = { everyMs: 250, withinMs: 15_000, attempts: 5 };
const REJOINING = { everyMs: 500, withinMs: 30_000 };

/** Starts the engine, and waits until it responds. */
export async function startEngine(connection: HostConnection, signal: AbortSignal): Promise<void> {
  const host = connection.host.name;
  const { code, stderr } = await connection.script(START, [], { root: true, signal, timeoutMs: START_MS });
  if (code !== 0)
    throw new RaftyardError('command-failed', msg`cannot start Docker: ${stderr.trim()}`, {
      host,
      hint: msg`See \`journalctl -u docker\` on the host.`,
    });
  // The first answer can be that of a request which the live view made on this connection before the start.
  const isTransient = (error: unknown): boolean =>
    error instanceof RaftyardError && error.code === 'docker-not-running';
  await retry({ ...RESPONDING, signal, isTransient }, () => connection.docker());
}

/** Starts Docker, and so the containers that have a restart policy. */
export function define(topology: Topology, { host: name }: { readonly host: string }): Operation<void, void> {
  const host = topology.hosts.find((one) => one.name === name);
  if (host === undefined) throw new RaftyardError('usage', msg`no host ${show(name)} in the document`);
  return {
    // Another run may have stopped Docker on purpose, to change its settings.
    locks: { why: 'start Docker', hosts: [name], withoutRoot: true },
    prepare: async () => undefined,
    history: () => ({ operation: 'start', title: msg`Start Docker on ${name}`, hosts: [name] }),
    run: (_prepared, { context }) =>
      withHost(host, context, (connection) => startEngine(connection, context.signal)),
  };
}

/** Returns whether an agent answers as usual. A server rejects valid tokens until it has caught up, also while autopilot calls it healthy. */
async function hasRejoined(api: ConsulApi): Promise<boolean> {
  try {
    if ((await api.leader()) === '') return false;
    await api.self();
    return true;
  } catch (error) {
    return error instanceof Absent && !(error instanceof UnknownToken);
  }
}

/** Gives the agent on a host time to rejoin, if its container runs. The next plan reports an agent that has not. */
export async function awaitAgentOn(
  cluster: ClusterSession,
  topology: Topology,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const place = allNodes(topology).find(({ host }) => host.name === name);
  if (place === undefined) return;
  const secrets = await cluster.secrets.forQueries(topology).catch(() => null);
  await cluster.connections.use(topology, signal, (context) =>
    withHost(place.host, withReadToken(context, secrets), async (connection) => {
      const own = await ownContainer(connection, topology, place.node).catch(() => null);
      if (own?.info.State.Running !== true) return;
      const api = agentApi(connection, place.node.container);
      await pollUntil({ ...REJOINING, signal }, () => hasRejoined(api), Boolean);
    }),
  );
}
