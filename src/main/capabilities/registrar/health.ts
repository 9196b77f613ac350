/** Reads the health of a host's registrar. Needs access to Docker, but not root. */

import type Docker from 'dockerode';
import {
  REGISTRAR_LABEL,
  registrarName,
  registrarPaths,
} from '../../../shared/capabilities/registrar/desired/paths.js';
import {
  parseRegistrarStatus,
  registrarProblem,
} from '../../../shared/capabilities/registrar/labels/health.js';
import { problemMessage } from '../../../shared/capabilities/registrar/labels/messages.js';
import {
  PASS_INTERVAL_MS,
  type RegistrarStatus,
} from '../../../shared/capabilities/registrar/labels/status.js';
import { failureAdvice } from '../../../shared/live/container-advice.js';
import { type LiveProblem, problem } from '../../../shared/live/index.js';
import { asNode, type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { NodeLocation } from '../../engine/agents/servers.js';
import { orNull } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { fileIn } from '../../probes/container/file-in.js';

const TIMEOUT_MS = 10_000;
const STATUS_BYTES = 1024 * 1024;

/** Returns the status file of a registrar's container; undefined if it has not written one. @throws Docker's errors */
export async function readStatus(
  docker: Docker,
  id: string,
  workdir: string,
  timeoutMs = TIMEOUT_MS,
): Promise<RegistrarStatus | undefined> {
  const path = registrarPaths(workdir).status;
  const file = await fileIn(docker, { id, path, limit: STATUS_BYTES, timeoutMs });
  return file instanceof Buffer ? parseRegistrarStatus(file.toString('utf8')) : undefined;
}

/** Docker locks a container while it copies a file, so readers at the same time share one request. */
const inProgress = new WeakMap<HostConnection, Map<string, Promise<RegistrarStatus | undefined>>>();

/** Returns the status file of a host's registrar, also if that has stopped. @throws Docker's errors, and those of the connection */
export async function lastStatus(
  { id, workdir }: Topology,
  connection: HostConnection,
): Promise<RegistrarStatus | undefined> {
  const docker = await connection.docker();
  const reads = inProgress.get(connection) ?? new Map<string, Promise<RegistrarStatus | undefined>>();
  const read =
    reads.get(id) ?? readStatus(docker, registrarName(id), workdir).finally(() => reads.delete(id));
  inProgress.set(connection, reads.set(id, read));
  return await read;
}

export type RegistrarHealth = { readonly status?: RegistrarStatus } & (
  | { readonly state: 'running' }
  | { readonly state: 'lagging' | 'stopped' | 'missing'; readonly problem: Message }
);

/** Returns the state of a node's registrar, judged by its host's clock. @throws Docker's errors, and those of the connection */
export async function registrarHealth(
  topology: Topology,
  node: string,
  connection: HostConnection,
): Promise<RegistrarHealth> {
  const { id } = topology;
  const docker = await connection.docker();
  const abortSignal = AbortSignal.timeout(TIMEOUT_MS);
  const info = await orNull(docker.getContainer(registrarName(id)).inspect({ abortSignal }));
  if (info?.Config.Labels?.[REGISTRAR_LABEL] !== id)
    return {
      state: 'missing',
      problem: msg`${asNode(node)} has no registrar: its containers are not registered`,
    };
  const { Running, Restarting, Paused, StartedAt } = info.State;
  if (!Running || Restarting || Paused)
    return {
      state: 'stopped',
      problem: msg`the registrar of ${asNode(node)} is not running: container changes no longer reach the catalog`,
    };
  const [status, clock] = await Promise.all([
    lastStatus(topology, connection),
    connection.exec(['date', '+%s'], { timeoutMs: TIMEOUT_MS }),
  ]);
  const now = Number.parseInt(clock.stdout, 10) * 1000 || Date.now();
  const started = Date.parse(StartedAt);
  // After a restart, the file is still that of the previous run.
  if ((status?.writtenAt ?? 0) < started && now - started < PASS_INTERVAL_MS) return { state: 'running' };
  const found = registrarProblem(status, now);
  const known = status === undefined ? {} : { status };
  return found === undefined
    ? { state: 'running', ...known }
    : { state: 'lagging', problem: problemMessage(node, found), ...known };
}

/** Returns a problem if a node's registrar is missing, stopped or behind. @throws Docker's errors, and those of the connection */
export async function registrarProblems(
  topology: Topology,
  { name: node, datacenter, host }: NodeLocation,
  connection: HostConnection,
): Promise<readonly LiveProblem[]> {
  const health = await registrarHealth(topology, node, connection);
  if (health.state === 'running') return [];
  const place = { datacenter, node, host };
  return [
    health.state === 'lagging'
      ? problem('registrar-lagging', place, health.problem, failureAdvice(registrarName(topology.id)))
      : problem(
          'registrar-down',
          place,
          health.problem,
          msg`Apply the document to start the registrar${suggest('apply')}.`,
        ),
  ];
}
