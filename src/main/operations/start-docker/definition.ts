/** Starts a host's Docker Engine at the user's request. */

import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { show } from '../../../shared/topology/text.js';
import type { Topology } from '../../../shared/topology/types.js';
import { refusePeerListAtBoot } from '../../engine/agents/peer-list.js';
import type { Operation } from '../../engine/runner/operation.js';
import type { HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { retry } from '../../lib/wait.js';

/** A unit that failed too often is not started before it is reset. */
const START = `if [ ! -d /run/systemd/system ]; then service docker start; exit; fi
unit=docker.service
! systemctl cat snap.docker.dockerd.service >/dev/null 2>&1 || systemctl cat $unit >/dev/null 2>&1 || unit=snap.docker.dockerd.service
systemctl reset-failed $unit 2>/dev/null
systemctl start $unit`;
const START_MS = 120_000;
const RESPONDING = { everyMs: 250, withinMs: 15_000, attempts: 5 };
const REJOIN_MS = 30_000;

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

interface StartRequest {
  readonly host: string;
  /** Gives the host's agent time to rejoin. The next plan reports an agent that has not. */
  readonly awaitAgent?: boolean;
}

/** Starts Docker, and so the containers that have a restart policy. */
export function define(topology: Topology, { host: name, awaitAgent }: StartRequest): Operation<void, void> {
  const host = topology.hosts.find((one) => one.name === name);
  if (host === undefined) throw new RaftyardError('usage', msg`no host ${show(name)} in the document`);
  const awaited = awaitAgent ? allNodes(topology).find((place) => place.host.name === name) : undefined;
  return {
    secrets: async (access) => awaited && (await access.forQueries(topology).catch(() => null)),
    // Another run may have stopped Docker on purpose, to change its settings.
    locks: { why: 'start Docker', hosts: [name], withoutRoot: true },
    prepare: async () => undefined,
    settled: () =>
      awaited && {
        datacenters: [awaited.datacenter.name],
        conditions: ['leader', 'members', 'tokens'],
        withinMs: REJOIN_MS,
        nodes: { changed: [awaited.node.name] },
      },
    history: () => ({ operation: 'start', title: msg`Start Docker on ${name}`, hosts: [name] }),
    run: (_prepared, { context }) =>
      withHost(host, context, async (connection) => {
        await refusePeerListAtBoot(connection, topology.id, context.signal);
        await startEngine(connection, context.signal);
      }),
  };
}
