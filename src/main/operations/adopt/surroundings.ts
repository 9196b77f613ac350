/** Finds what an old agent takes from its host, and how its container keeps that. Changes nothing. */
import type { Loss } from '../../../shared/operations/adopt/losses.js';
import type { OldAgent } from '../../../shared/plan/adopted/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { hostOf, type Topology } from '../../../shared/topology/index.js';
import { PROTOCOLS, portOf } from '../../../shared/topology/listen.js';
import { type HostRuntime, isWithin, parseMount } from '../../../shared/topology/runtime.js';
import type { HostConnection } from '../../host/types.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { configPlaces } from '../../probes/container/mounts.js';
import { recordOldFiles } from '../../probes/old-files.js';
import { carryCertificates } from './surroundings/certificates.js';
import type { Carried } from './surroundings/paths.js';
import { carryNames, carryOpenFiles, carryVariables, readProcess } from './surroundings/process.js';
import { trustOfContainer, trustOfProcess } from './surroundings/trust.js';

interface Surroundings {
  /** Further fields of the agent's record. */
  readonly record: Pick<OldAgent, 'runtime' | 'oldFiles'>;
  readonly issues: readonly PlanIssue[];
  readonly losses: readonly Loss[];
  /** Options of the old container that are kept, as the plan would name them. */
  readonly kept: readonly string[];
}

/** Later parts win. A path below a mounted directory needs no mount of its own. */
function merged(parts: readonly HostRuntime[]): HostRuntime {
  const byTarget = new Map(
    parts.flatMap(({ mounts = [] }) => mounts).map((mount) => [parseMount(mount).target, mount]),
  );
  const all = [...byTarget.values()].sort();
  const mounts = all.filter(
    (mount) => mount.includes(':') || !all.some((other) => other !== mount && isWithin(mount, other)),
  );
  const env = Object.fromEntries(parts.flatMap((part) => Object.entries(part.env ?? {})));
  const { mounts: _mounts, env: _env, ...rest }: HostRuntime = Object.assign({}, ...parts);
  return { ...(mounts.length > 0 && { mounts }), ...(Object.keys(env).length > 0 && { env }), ...rest };
}

/** Returns the settings that give the container the old agent's permissions; undefined if it then could not open its ports. */
function asOldUser(
  { container, env }: RunningAgent,
  { listen }: OldAgent,
  user: HostRuntime['user'],
): HostRuntime | undefined {
  const isChosen = container?.info.Config.User || 'CONSUL_DISABLE_PERM_MGMT' in env || 'CONSUL_UID' in env;
  if (container !== undefined && !isChosen && user?.uid !== 0) return {};
  const isLow = PROTOCOLS.some((protocol) => listen[protocol]?.some((place) => portOf(place) < 1024));
  return isLow && user?.uid !== 0 ? undefined : { user };
}

async function changedPaths(connection: HostConnection, container: string): Promise<string[]> {
  const changes: { Path: string }[] | null = await (await connection.docker())
    .getContainer(container)
    .changes();
  return (changes ?? []).map(({ Path }) => Path);
}

/** @throws RaftyardError if the agent's process or files cannot be read */
export async function surroundingsOf(
  topology: Topology,
  { connection, agent }: { readonly connection: HostConnection; readonly agent: RunningAgent },
  described: OldAgent,
): Promise<Surroundings> {
  const { container } = agent;
  const { name: host, runtime: written = {} } = hostOf(topology, connection.host.name);
  const { openFiles, user } = await readProcess(connection, agent.pid);
  const asUser = asOldUser(agent, described, user);
  const { copied, ...certificates } =
    written.tls === undefined
      ? await carryCertificates(connection, agent, asUser)
      : { copied: [], runtime: asUser ?? {} };
  const parts: Carried[] = [
    await carryOpenFiles(connection, openFiles),
    carryVariables(agent),
    container === undefined
      ? await trustOfProcess(connection, agent, asUser)
      : trustOfContainer(agent, container.info, await changedPaths(connection, container.id)),
    ...carryNames(container?.info.HostConfig ?? {}),
    certificates,
  ];
  const runtime = merged([...parts.map((part) => part.runtime ?? {}), written]);
  const config = configPlaces(agent.options, agent.cwd, container?.info);
  const unread = [...config, ...copied];
  const replacement = `${String(described.clusterKeys['workdir'] ?? topology.workdir)}/config`;
  const notes: (readonly [PlanIssue['code'], Message] | false)[] = [
    unread.length > 0 && [
      'adoption-files',
      msg`${described.node} will no longer read ${unread}. Put services and settings in the document, or their files in ${replacement}; status and drift report changes to the old files`,
    ],
    runtime.tls !== undefined && [
      'adoption-certificates',
      msg`${described.node} keeps reading ${runtime.tls.certificate} at each reload: another program appears to renew it, so Raftyard does not`,
    ],
  ];
  return {
    record: {
      ...(Object.keys(runtime).length > 0 && { runtime }),
      oldFiles: await recordOldFiles(connection, { config, certificates: [...copied] }),
    },
    issues: notes
      .filter((note) => note !== false)
      .map(([code, message]) => ({ severity: 'note', code, host, message })),
    losses: parts.flatMap(({ losses = [] }) => losses),
    kept: [
      ...parts.flatMap(({ kept = [] }) => kept),
      ...Object.keys(runtime.env ?? {}).map((name) => `-e ${name}`),
      ...(runtime.user ? [`--user ${container?.info.Config.User}`] : []),
      ...(container?.info.HostConfig.Ulimits ?? []).map(
        ({ Soft, Hard }) => `--ulimit nofile=${Soft}:${Hard}`,
      ),
    ],
  };
}
