/** Preflight: gathers the facts of all hosts, in parallel and read-only. */

import type { Abortable } from 'node:events';
import PQueue from 'p-queue';
import { combined, hooks } from '../../../shared/capabilities/contract/index.js';
import { cleanField } from '../../../shared/clean.js';
import { reloadDuePath, settingsPath } from '../../../shared/desired/agent-config/settings.js';
import { entrypointPaths } from '../../../shared/desired/entrypoint.js';
import { desiredNodes, resolverPath, secretGuardPath } from '../../../shared/desired/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import type { DesiredNode } from '../../../shared/desired/types.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { oncePer, textPool } from '../../../shared/memo.js';
import { failedCheckPaths } from '../../../shared/plan/cluster/check-markers.js';
import { baselinePaths } from '../../../shared/plan/continuity/baselines.js';
import type { ContainerFacts, Facts, HostFacts, ReachableFacts, Unread } from '../../../shared/plan/facts.js';
import { uploadPath } from '../../../shared/plan/index.js';
import { skippedHosts } from '../../../shared/plan/limit.js';
import { revisionPath } from '../../../shared/plan/lineage/paths.js';
import { hostsAtOnce, refuseOversized, routeTargets } from '../../../shared/plan/scale.js';
import { msg } from '../../../shared/text/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { canonicalAddress, isIpAddress } from '../../../shared/values/index.js';
import type { InspectedHost } from '../../capabilities/contract.js';
import { parseFirewall } from '../../host/firewall/index.js';
import { sections } from '../../host/script-sections.js';
import type { ExecResult, HostConnection } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { jsonAs } from '../../lib/json.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { certificateOn } from '../../probes/certificates/presented.js';
import { CLOCK_SCRIPT, ClockWatch } from '../../probes/clock.js';
import { throughMounts } from '../../probes/container/mounted-files.js';
import { keyringOn } from '../../probes/data-directory/keyring.js';
import { withLastSeen } from '../../probes/data-directory/last-seen.js';
import { withRaftData } from '../../probes/data-directory/raft-data.js';
import { dockerFreeBytes } from '../../probes/disks.js';
import { awaitRestart, isRestarting, ranBeforeRestart } from '../../probes/engine-restart.js';
import { parseAddresses, parseListeners, parseSources } from '../../probes/network.js';
import { INVENTORY_AT_ONCE } from '../acl/inventory.js';
import { prepareAgent, prepareTokenChecks } from '../agents/prepare.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { ClusterSecrets } from '../secrets/index.js';
import { type Registry, registryFor } from '../secrets/registry-login.js';
import { lineageSchema } from '../state/lineage-formats.js';
import { MAX_STATE_BYTES, parseStateFile } from '../state/state-file.js';
import { parseWork, printWork } from '../state/work-files.js';
import type { UseCaseContext } from '../types.js';
import { withAclFacts } from './acl.js';
import { AGENT_REQUESTS, agentOn } from './agent.js';
import { containerAccessFacts } from './container-access.js';
import { awaitingReplication, readAcrossElection, withLeaderGaps } from './datacenters.js';
import { dockerFacts, Engine } from './docker.js';
import { installerFacts } from './installer.js';
import { obstacleFacts } from './obstacles.js';
import * as parse from './parse.js';
import { withPreviousWorkdir } from './previous-workdir.js';
import { orUnread, withUnread } from './reads.js';
import { DISK_SCRIPT, FIREWALL, PREFLIGHT_SCRIPT } from './script.js';
import { withSecondLeaders } from './second-leader.js';

/** Long, because firewalld's commands are slow on small machines where D-Bus is not available. */
const PREFLIGHT_MS = 90_000;
/** An agent of a secondary datacenter caches for 30 seconds that a token is unknown. */
const REPLICATION = { everyMs: 3_000, withinMs: 35_000 };
const ELECTION = { everyMs: 250, withinMs: 10_000 };

type Sections = ReturnType<typeof sections>;

const first = (all: Sections, name: string): string => all.get(name)?.[0] ?? '';

/** Returns the error for a host whose shell cannot run the script. */
function cannotAnswer(connection: HostConnection, { code, stderr }: ExecResult): RaftyardError {
  return new RaftyardError(
    'command-failed',
    msg`the host’s shell cannot run the checks: ${cleanField(stderr, 200) || msg`exit code ${code}`}`,
    { host: connection.host.name, hint: msg`The login user needs a POSIX shell.` },
  );
}

/**
 * Runs the preflight script once, as root if possible. The first lines are the host's clock: the first answer includes the start of the
 * session, the second is a round trip within it.
 */
async function askHost(
  connection: HostConnection,
  clusterId: string,
  args: readonly string[],
  signal: Abortable,
) {
  const watch = new ClockWatch();
  const answer = await connection.script(CLOCK_SCRIPT, args, {
    ...signal,
    root: 'if-possible',
    timeoutMs: PREFLIGHT_MS,
    onSend: () => watch.begin(),
    stdinRest: () => {
      watch.asked();
      return PREFLIGHT_SCRIPT + printWork(clusterId);
    },
    onOutput: (text, stream) => {
      if (stream === 'stdout') watch.receive(text);
    },
  });
  if (answer.code !== 0) throw cannotAnswer(connection, answer);
  // A part of the answer would read as a host without state, rules or files.
  const host = connection.host.name;
  if (answer.truncated)
    throw new RaftyardError('command-failed', msg`the output of the host’s checks is too large to read`, {
      host,
    });
  const all = sections(answer.stdout);
  if (Buffer.byteLength(first(all, 'state'), 'base64') >= MAX_STATE_BYTES)
    throw new RaftyardError(
      'command-failed',
      msg`the host’s state file is too large to read: the limit is ${MAX_STATE_BYTES / 1024 / 1024} MiB`,
      { host },
    );
  return { all, root: answer.as, time: watch.best };
}

/** Returns the free space in the engine's data directory, if it is not the one that the main script checked. */
async function diskElsewhere(connection: HostConnection, path: string, signal: Abortable) {
  const answer = await connection.script(DISK_SCRIPT, [path], { ...signal, root: 'if-possible' });
  if (answer.code !== 0) throw cannotAnswer(connection, answer);
  return sections(answer.stdout);
}

function enabledAtBoot(all: Sections, kind: string): boolean | null {
  const unit = kind === 'snap' ? 'snap.docker.dockerd' : 'docker';
  const state = first(all, `boot-${unit}`) || first(all, 'boot-openrc');
  return state === '' ? null : state === 'enabled' || state === 'enabled-runtime';
}

const SELINUX: Readonly<Record<string, ReachableFacts['selinux']>> = { '1': 'enforcing', '0': 'permissive' };

/** Adds facts from the data directories of servers that do not answer. */
async function addOfflineServerFacts(...[connection, docker, found, now]: Parameters<typeof withLastSeen>) {
  const containers = await withRaftData(docker, found.containers);
  return await withLastSeen(connection, docker, { ...found, containers }, now);
}

/** What to inspect on one host. */
interface Subject {
  readonly nodes: readonly DesiredNode[];
  /** Hosts towards which its source address is looked up. */
  readonly peers: readonly Host[];
  /** Shares firewall rules between the hosts' facts. */
  readonly shared: (rules: readonly string[]) => readonly string[];
  readonly secrets: ClusterSecrets | null | undefined;
  /** Resolves when all hosts are inspected. */
  readonly ended: Promise<void>;
}

async function hostFacts(
  connection: HostConnection,
  subject: Subject,
  topology: Topology,
  registry: Registry,
  signal: Abortable,
): Promise<ReachableFacts> {
  const { nodes, peers, shared, secrets, ended } = subject;
  const { host } = connection;
  const files = [
    ...new Set(
      nodes.flatMap(({ files: own, secret, services }) => [
        ...[...own, ...(secret === undefined ? [] : [secret, ...secret.files])].map((file) => file.path),
        ...(services === undefined
          ? []
          : [services.path, services.otherPath, settingsPath(topology.workdir)]),
      ]),
    ),
    ...entrypointPaths(topology.workdir),
    secretGuardPath(topology.workdir),
    uploadPath(topology.workdir),
    revisionPath(topology.workdir),
    ...failedCheckPaths(topology.workdir),
    reloadDuePath(topology.workdir),
    ...baselinePaths(topology.id, host.name),
    ...hooks(MAIN_PARTS, 'inspectedFiles', 'scheduled-snapshots').flatMap((paths) =>
      paths(topology.id, topology.workdir),
    ),
  ];
  const args = [
    topology.workdir,
    // As the host's own programs print it.
    canonicalAddress(host.advertise),
    nodes[0]?.dns === undefined ? 'no' : 'yes',
    resolverPath(topology.id),
    String(files.length),
    ...files,
    ...peers.map((peer) => peer.advertise).filter(isIpAddress),
  ];
  const asked = askHost(connection, topology.id, args, signal);
  const client = asked.then(({ all }) => ({
    path: first(all, 'docker-path'),
    version: first(all, 'docker-version'),
  }));
  // The Docker facts await the client only if the engine responds; a lost connection is reported by `asked`.
  client.catch(() => undefined);
  const engine = connection.docker().then((docker) => new Engine(docker));
  let onContainers: (found: readonly ContainerFacts[]) => void = () => undefined;
  const early = new Promise<readonly ContainerFacts[]>((resolve) => {
    onContainers = resolve;
  });
  const answered = dockerFacts(connection, engine, nodes, client, registry, topology.id, onContainers);
  const inspected = Promise.race([early, answered.then(({ containers }) => containers)]);
  engine
    .then(async (found) => {
      const listed = await found.containers();
      if (!listed.some(({ State, Labels }) => State === 'running' && Labels[CLUSTER_LABEL] === topology.id))
        return;
      prepareAgent(connection, AGENT_REQUESTS, ended);
      prepareTokenChecks(connection, topology, secrets, INVENTORY_AT_ONCE, ended);
    })
    .catch(() => undefined);
  const mounted = throughMounts(connection, async () => await (await engine).containers());
  const readAgent = async (containers: readonly ContainerFacts[]) => {
    const unread: Unread = {};
    const [agent, certificate, keyring] = await Promise.all([
      agentOn(connection, containers, signal),
      orUnread(unread, 'certificate', certificateOn(connection, nodes, containers)),
      orUnread(unread, 'keyring', keyringOn(connection, topology, containers, mounted)),
    ]);
    // A server has no certificate before TLS is rolled out, nor has a client that is about to become a server.
    if (agent.agent?.tls?.verifyOutgoing !== true || !agent.agent.server) delete unread.certificate;
    return { ...agent, ...certificate, ...keyring, unread: { ...unread, ...agent.unread } };
  };
  const [{ all, root, time }, answer, { unread, ...agent }] = await Promise.all([
    asked,
    answered,
    inspected.then(async (containers) => {
      const reading = readAgent(containers);
      const before = await Promise.race([reading, answered.then(() => undefined)]);
      // An agent that is starting gets until the end of the script.
      if (before === undefined || before.agent?.leader || !containers.some(({ running }) => running))
        return await reading;
      return await readAgent((await answered).containers);
    }),
  ]);
  if (isRestarting(all)) {
    await awaitRestart(connection, signal);
    return await hostFacts(connection, subject, topology, registry, signal);
  }
  const elsewhere = answer.rootDirectory !== undefined && answer.rootDirectory !== '/var/lib/docker';
  const foundFiles = parse.parseFiles(all, files);
  const { state, runs, identity } = parseStateFile(all.get('state')?.[0], foundFiles);
  const scriptValues = all.get('script-value');
  const proven = parse.parseVerifiedImage(first(all, 'proven'));
  const restartDue = parse.parseRestartDue(all.get('restart-due')?.[0]);
  const addresses = parseAddresses(all);
  const traffic = { advertise: host.advertise, addresses, peers: peers.map((peer) => peer.advertise) };
  const firewall = parseFirewall((all.get(FIREWALL) ?? []).join('\n'), traffic);
  const sources = parseSources(all.get('route'));
  const changeable = first(all, 'workdir-changeable');
  const silent = answer.docker !== undefined && agent.agent === undefined;
  // A former server may have returned to a host that has no node, or another one.
  const servers =
    nodes.some(({ role }) => role === 'server') ||
    answer.containers.some(
      ({ labels, command }) => labels[CLUSTER_LABEL] === topology.id && command.includes('-server'),
    );
  const [disk, seen] = await Promise.all([
    elsewhere ? diskElsewhere(connection, answer.rootDirectory ?? '/', signal) : all,
    silent && servers
      ? addOfflineServerFacts(connection, (await engine).docker, answer, Date.now() + time.clockOffsetMs)
      : answer,
  ]);
  const facts: ReachableFacts = {
    host: host.name,
    reachable: true,
    ...time,
    os: parse.parseOs(all),
    user: connection.user,
    root,
    systemd: first(all, 'systemd') === 'yes',
    selinux: SELINUX[first(all, 'selinux')] ?? 'disabled',
    ...(answer.docker === undefined
      ? {}
      : { docker: { ...answer.docker, enabledAtBoot: enabledAtBoot(all, answer.docker.kind) } }),
    ...defined({
      dockerProblem: answer.dockerProblem,
      image: answer.image,
      ranBeforeRestart: ranBeforeRestart(all),
    }),
    containers: seen.containers,
    ...defined({ volume: seen.volume, movedTo: jsonAs(lineageSchema, first(all, `moved ${topology.id}`)) }),
    addresses,
    sourceTowards: Object.fromEntries(
      peers.flatMap((peer) => {
        const source = sources.get(canonicalAddress(peer.advertise));
        return source === undefined ? [] : [[peer.name, source] as const];
      }),
    ),
    listeners: parseListeners(all),
    firewall: { ...firewall, runtime: shared(firewall.runtime), permanent: shared(firewall.permanent) },
    diskFreeBytes: dockerFreeBytes(disk),
    workdir: {
      exists: first(all, 'workdir') === 'yes',
      ...(first(all, 'workdir') === 'not-a-directory' ? { notADirectory: true } : {}),
      ...(changeable === '' ? {} : { changeable }),
      files: foundFiles,
      ...defined({ scriptValues }),
      ...(state === undefined ? {} : { state: { ...state, rules: shared(state.rules) } }),
      ...(runs.length === 0 ? {} : { runs }),
      ...identity,
      ...defined({ proven, restartDue }),
    },
    ...(all.has('work') && { work: parseWork(all) }),
    ...installerFacts(all),
    ...obstacleFacts(all),
    ...agent,
  };
  const inspection: InspectedHost = {
    connection,
    topology,
    node: nodes[0],
    facts,
    output: all,
    engine: answer.docker === undefined ? undefined : await engine,
    options: signal,
  };
  const [access, ...capabilities] = await Promise.all([
    containerAccessFacts(inspection),
    ...hooks(MAIN_PARTS, 'hostFacts').map((read) => read(inspection)),
  ]);
  return withUnread({ ...facts, ...access, ...combined(capabilities) }, unread);
}

type NodesByHost = ReadonlyMap<string, readonly DesiredNode[]>;
const variantsOf = oncePer((_: Topology) => new Map<string, { topology: Topology; nodes: NodesByHost }>());

/** Returns the document and its nodes with another working directory, computed once for all hosts. */
function inWorkdir(written: Topology, workdir: string) {
  const known = variantsOf(written).get(workdir);
  if (known !== undefined) return known;
  const topology = { ...written, workdir };
  const variant = { topology, nodes: groupBy(desiredNodes(topology), ({ host }) => host) };
  variantsOf(written).set(workdir, variant);
  return variant;
}

async function factsOf(
  host: Host,
  subject: Subject,
  topology: Topology,
  context: UseCaseContext,
): Promise<HostFacts> {
  const signal: Abortable = { signal: context.signal };
  stopIfAborted(context);
  try {
    return await withHost(host, context, async (connection) => {
      const registry = registryFor(topology, context.connector);
      const inspect = (workdir: string): Promise<ReachableFacts> => {
        const moved = inWorkdir(topology, workdir);
        const nodes = moved.nodes.get(host.name) ?? [];
        return hostFacts(connection, { ...subject, nodes }, moved.topology, registry, signal);
      };
      const facts = await hostFacts(connection, subject, topology, registry, signal);
      return await withPreviousWorkdir(connection, topology, facts, inspect, signal);
    });
  } catch (error) {
    stopIfAborted(context);
    return { host: host.name, reachable: false, error: toEnvelope(error, host.name) };
  }
}

/**
 * Gathers the facts of every host of the topology within the context's limit, without changing anything. An unreachable host or an unusable Docker is
 * reported as a fact of that host and never fails the others.
 *
 * @param secrets with them, or null for a store that does not exist yet, Consul's ACL tokens are compared too
 * @throws RaftyardError cancelled if the context's signal is aborted; blocked for too many hosts; usage for an unknown host in the limit
 */
export async function preflight(
  topology: Topology,
  context: UseCaseContext,
  secrets?: ClusterSecrets | null,
): Promise<Facts> {
  refuseOversized(topology);
  const skipped = skippedHosts(topology, context.limit);
  const desired = groupBy(desiredNodes(topology), ({ host }) => host);
  const peersOf = routeTargets(topology);
  const shared = textPool();
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  const inspect = async (hosts: readonly Host[]): Promise<Facts> => {
    const found = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
      hosts.map((host) => async () => {
        const subject = { nodes: desired.get(host.name) ?? [], peers: peersOf(host), shared, secrets, ended };
        return skipped.get(host.name) ?? (await factsOf(host, subject, topology, context));
      }),
    );
    return Object.fromEntries(found.map((entry) => [entry.host, entry]));
  };
  let facts = await inspect(topology.hosts);
  const inspectAgain = (
    waiting: (topology: Topology, facts: Facts) => readonly Host[],
    polling: typeof ELECTION,
  ) =>
    pollUntil({ ...polling, signal: context.signal }, async () => {
      facts = { ...facts, ...(await inspect(waiting(topology, facts))) };
      return waiting(topology, facts)[0] ?? null;
    });
  await inspectAgain(readAcrossElection, ELECTION);
  if (topology.secure.acl && secrets !== undefined)
    facts = await withAclFacts(topology, facts, context, secrets);
  await inspectAgain(awaitingReplication, REPLICATION);
  facts = await withSecondLeaders(topology, facts, context);
  end();
  return withLeaderGaps(topology, facts);
}
