/** Reads what can be seen only on a host: its health, certificate files, keyrings, logs and former servers. */

import { hooks } from '../../../shared/capabilities/contract/index.js';
import {
  CLUSTER_LABEL,
  dailyKept,
  NODE_LABEL,
  secretDirectory,
  tlsPaths,
} from '../../../shared/desired/index.js';
import { answers, failureOf } from '../../../shared/live/evidence.js';
import { leaderIn } from '../../../shared/live/merge.js';
import type { HostSurvey, Survey } from '../../../shared/live/survey.js';
import { oncePer } from '../../../shared/memo.js';
import {
  complete,
  gapOf,
  mapReading,
  partial,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { Host, Node } from '../../../shared/topology/types.js';
import { sameAddress } from '../../../shared/values/index.js';
import { emptiesMetadata } from '../../../shared/versions/index.js';
import { expiryOf } from '../../consul/certificates.js';
import type { HostConnection } from '../../host/types.js';
import { bundleExpiry, certificatesIn } from '../../probes/certificates/pem.js';
import { readRenewed } from '../../probes/certificates/renewed.js';
import { type FileReader, unpromptedReader } from '../../probes/container/mounted-files.js';
import { hostPathIn } from '../../probes/container/mounts.js';
import { emptyMetadataIn, emptyMetadataOnHost } from '../../probes/data-directory/empty-metadata.js';
import { ignoresKeyringFiles, readKeyring } from '../../probes/data-directory/keyring.js';
import { nodeIdIn } from '../../probes/data-directory/raft-data.js';
import { readHostFiles } from '../../probes/host-files.js';
import { scriptRunner } from '../../probes/unprompted.js';
import { causesOf } from '../agents/last-log-lines.js';
import { prepareAgent, prepareTokenChecks } from '../agents/prepare.js';
import type { NodeLocation } from '../agents/servers.js';
import { MAIN_PARTS } from '../capabilities.js';
import type { MarkedHost } from '../lineage/matching.js';
import { readConnections } from './connections.js';
import { containerOf, runningServers } from './containers.js';
import { readCovering } from './covered-members.js';
import { readForwarding } from './forwarding.js';
import { runHealthChecks } from './health-checks.js';
import { readHostHealth, readWorkAlone } from './host-health.js';
import type { Source } from './observer.js';
import { isInDocker } from './observer.js';
import { readIgnoredChanges } from './old-files.js';
import { readOpenAgent } from './open-agent.js';
import { readBlockedServices } from './own-host.js';
import { readPublicServices } from './public-services.js';
import { recordRevision } from './revision.js';
import { aliveIn, type Round } from './round.js';
import { readServerData } from './server-data.js';
import { readServerSets } from './server-sets.js';
import { readRejectedTokens, readRevivedTokens, TOKENS_AT_ONCE } from './tokens.js';

/** The most concurrent requests of a status to a server. */
const REQUESTS = 8;

/** A host with its agent. */
interface Visit extends Round {
  readonly host: Host;
  readonly node: Node;
  readonly place: NodeLocation;
  readonly source: Source;
  files(connection: HostConnection): FileReader;
}

async function readCertificates(visit: Visit): Promise<HostSurvey['certificates']> {
  const { observer, signal, host, node, source } = visit;
  const { secure, workdir } = observer.access.topology;
  // Raftyard's own files are known even while the agent is down. A client with auto-encrypt has no certificate among them.
  const isOwn = secure.tls && host.unmanaged === undefined;
  const paths = isOwn
    ? complete(tlsPaths(secretDirectory(workdir)))
    : mapReading(await visit.selfOf(source), (self) => self.paths);
  if (paths.state !== 'complete') return unavailable(paths.gap);
  if (paths.value.ca === '' && paths.value.certificate === '') return undefined;
  const unread: string[] = [];
  const ends = await observer.on(host.name, signal, async (connection) => {
    const onHost = async (path: string) => {
      const run = scriptRunner(connection, observer.access.readsAsRoot);
      return (await readHostFiles(run, { certificates: [path] }))?.files.map(({ text }) => text).join('\n');
    };
    const endIn = async (path: string, expiry: (pem: string) => string | undefined) => {
      if (path === '') return undefined;
      const text = isInDocker(host)
        ? await visit.files(connection)(host.unmanaged?.container ?? node.container, path)
        : path.startsWith('/') && (await onHost(path));
      const end = expiry(String(text));
      if (end === undefined && !(isOwn && node.role === 'client' && text === null)) unread.push(path);
      return end;
    };
    const [ca, stored, served] = await Promise.all([
      endIn(paths.value.ca, bundleExpiry),
      endIn(paths.value.certificate, (pem) => expiryOf(String(certificatesIn(pem)[0]))),
      node.role === 'server' ? source.link.certificate(connection) : null,
    ]);
    return { ca, stored, served: expiryOf(String(served)) };
  });
  return ends.state === 'complete' && unread.length > 0
    ? partial(ends.value, { cause: 'failed', reason: msg`cannot read ${unread.sort()}` })
    : ends;
}

/** Compares a server's keyring with its own configuration file, which takes no secret store. */
async function readOwnKeyring({
  observer,
  signal,
  host,
  node,
  files,
}: Visit): Promise<HostSurvey['keyring']> {
  const { workdir, image, secure, agentOptions } = observer.access.topology;
  if (
    !secure.gossip ||
    node.role !== 'server' ||
    host.unmanaged !== undefined ||
    ignoresKeyringFiles([...agentOptions, ...(node.agentOptions ?? [])])
  )
    return undefined;
  const read = await observer.on(host.name, signal, (connection) =>
    readKeyring(connection, workdir, { id: node.container, image, server: true }, files(connection)),
  );
  const keyring = visibleIn(read);
  return keyring
    ? complete(keyring)
    : unavailable(failureOf(read) ?? { cause: 'failed', reason: msg`the keyring file cannot be read` });
}

/** Only a server that responds is read: the log of one that fails on the file already names it. */
async function readEmptyMetadata(visit: Visit): Promise<HostSurvey['emptyMetadata']> {
  const { observer, signal, host, node, source } = visit;
  const self = node.role === 'server' ? visibleIn(await visit.selfOf(source)) : undefined;
  if (self === undefined || !emptiesMetadata(self.version) || !self.paths.data.startsWith('/'))
    return undefined;
  const { topology, readsAsRoot } = observer.access;
  const found = await observer.on(host.name, signal, async (connection) => {
    if (!isInDocker(host))
      return await emptyMetadataOnHost(scriptRunner(connection, readsAsRoot), self.paths.data);
    const container = containerOf(await visit.containers(connection), topology.id, {
      ...node,
      ...host.unmanaged,
    });
    return container && (await emptyMetadataIn(visit.files(connection), container, self.paths.data));
  });
  if (found.state !== 'complete') return unavailable(found.gap);
  return found.value === undefined ? undefined : complete({ path: found.value });
}

/** Returns the host's path of an imported agent's data; undefined if that is among Docker's own data. */
async function dataDirOf({
  observer,
  signal,
  host,
  node,
  source,
  selfOf,
  containers,
}: Visit): Promise<Reading<string | undefined>> {
  const ownPath = async () => mapReading(await selfOf(source), ({ paths }) => paths.data);
  if (!isInDocker(host)) return await ownPath();
  const listed = await observer.on(host.name, signal, containers);
  if (listed.state !== 'complete') return unavailable(listed.gap);
  const { id } = observer.access.topology;
  const found = containerOf(listed.value, id, { ...node, ...host.unmanaged });
  if (found === undefined || found.Labels?.[CLUSTER_LABEL] === id) return complete(undefined);
  return mapReading(await ownPath(), (path) => hostPathIn(found.Mounts, path));
}

async function readFormerServers(
  { observer, signal, ready, containers }: Round,
  host: Host,
  own: Node | undefined,
): Promise<HostSurvey['formerServers']> {
  if (host.unmanaged !== undefined) return undefined;
  const found = await observer.on(host.name, signal, async (connection) => {
    const former = runningServers(observer.access.topology.id, await containers(connection))
      .filter(
        ({ Labels, Names }) =>
          own === undefined || (Labels[NODE_LABEL] !== own.name && !Names.includes(`/${own.container}`)),
      )
      .map(async ({ Id, Image, Labels }) => ({
        node: Labels[NODE_LABEL] ?? '',
        id: await nodeIdIn(await connection.docker(), { id: Id, image: Image }),
      }));
    return await Promise.all(former);
  });
  // A jump host need not have Docker.
  if (failureOf(found)?.code === 'docker-not-installed') return undefined;
  await ready;
  const isMember = (node: string): boolean =>
    observer.evidence.datacenters.some((seen) =>
      sameAddress(aliveIn(seen)?.get(node)?.address ?? '', host.advertise),
    );
  return mapReading(found, (all) => all.map((one) => ({ ...one, member: isMember(one.node) })));
}

/** Reads from its log why a server has no leader. */
async function readCause({
  observer,
  signal,
  ready,
  host,
  place,
  source,
}: Visit): Promise<HostSurvey['cause']> {
  await ready;
  const view = place.role === 'server' && isInDocker(host) ? observer.view(source) : undefined;
  if (view === undefined || leaderIn(view) !== '') return undefined;
  const causes = await observer.on(host.name, signal, (connection) =>
    causesOf([{ node: place, answers: answers(view) }], async () => connection),
  );
  return visibleIn(causes)?.[0];
}

async function readContainerDns({
  observer,
  signal,
  host,
  containers,
}: Visit): Promise<HostSurvey['containerDns']> {
  const { topology, readsAsRoot } = observer.access;
  const [reader] = hooks(MAIN_PARTS, 'health').flatMap(({ containerDns }) => containerDns ?? []);
  if (host.unmanaged !== undefined || !reader?.isEnabled(topology)) return undefined;
  const read = await observer.on(host.name, signal, (connection) =>
    reader.read(topology, connection, scriptRunner(connection, readsAsRoot), containers),
  );
  return read.state === 'complete' ? read.value : unavailable(read.gap);
}

async function readOldFiles({ observer, signal, host, node }: Visit): Promise<HostSurvey['oldFiles']> {
  if (host.unmanaged !== undefined) return undefined;
  const read = await observer.on(host.name, signal, (connection) =>
    readIgnoredChanges(
      connection,
      observer.access.topology,
      node,
      scriptRunner(connection, observer.access.readsAsRoot),
    ),
  );
  return read.state === 'complete' ? read.value : unavailable(read.gap);
}

/** @param marked receives the host's record of the cluster */
async function surveyHost(
  round: Round,
  host: Host,
  visit: Visit | undefined,
  marked: MarkedHost[],
): Promise<HostSurvey> {
  const { observer, signal, ready } = round;
  const { topology, secrets } = observer.access;
  const savesDaily = visit !== undefined && dailyKept(topology, visit.node) !== undefined;
  const tls = host.unmanaged === undefined && topology.secure.tls ? host.runtime?.tls : undefined;
  const [
    health,
    certificates,
    renewed,
    keyring,
    formerServers,
    cause,
    checks,
    containerDns,
    blocked,
    emptyMetadata,
    forwardFilter,
    covering,
  ] = await Promise.all([
    observer.on(host.name, signal, async (connection, own) =>
      readHostHealth(connection, topology, {
        savesDaily,
        dataDir: visit && (await dataDirOf(visit)),
        signal: own,
        asRoot: observer.access.readsAsRoot,
        onIdentity: (identity) => marked.push({ host: host.name, ...identity }),
      }),
    ),
    tls ? undefined : visit && readCertificates(visit),
    visit &&
      tls &&
      observer.on(host.name, signal, (connection, own) => readRenewed(connection, visit.node, tls, own)),
    visit && readOwnKeyring(visit),
    readFormerServers(round, host, visit?.node),
    visit && readCause(visit),
    visit && runHealthChecks(round, visit.place),
    visit && readContainerDns(visit),
    visit && readBlockedServices(round, visit.place),
    visit && readEmptyMetadata(visit),
    visit && readForwarding(round, host),
    visit && readCovering(round, host),
    // Later requests then take one round trip.
    ready !== undefined &&
      visit?.node.role === 'server' &&
      observer.on(host.name, signal, async (connection) => {
        prepareAgent(connection, REQUESTS);
        if (topology.secure.tls) prepareTokenChecks(connection, topology, await secrets(), TOKENS_AT_ONCE);
      }),
  ]);
  const mayBeOpen =
    visibleIn(health)?.isPublic && host.unmanaged === undefined && !observer.options.skipsLabeled;
  const [data, publicServices, isAgentOpen] = await Promise.all([
    visit && readServerData(round, visit, visibleIn(health)),
    visit && mayBeOpen && readPublicServices(round, visit.place),
    // The document does not say how an adopted container is secured.
    visit && mayBeOpen && !visibleIn(health)?.adopted && readOpenAgent(round, host),
  ]);
  return {
    host: host.name,
    savesDaily,
    health,
    ...(data && { data }),
    ...(visit?.node.role === 'server' &&
      gapOf(health)?.cause === 'failed' && {
        work: await observer.on(host.name, signal, (connection, own) =>
          readWorkAlone(connection, topology, own),
        ),
      }),
    certificates,
    renewed,
    oldFiles: visit && visibleIn(health)?.adopted && (await readOldFiles(visit)),
    keyring,
    formerServers,
    capabilities: [],
    cause,
    ...checks,
    ...(containerDns && { containerDns }),
    ...(blocked && { blocked }),
    ...(publicServices && { publicServices }),
    ...(isAgentOpen && { isAgentOpen }),
    ...(emptyMetadata && { emptyMetadata }),
    ...(forwardFilter && { forwardFilter }),
    ...(covering && { covering }),
  };
}

export async function surveyHosts(
  round: Round,
): Promise<Pick<Survey, 'hosts' | 'rejectedTokens' | 'revivedTokens' | 'serverSets' | 'connections'>> {
  const { observer, containers } = round;
  const { topology, routes } = observer.access;
  const files = oncePer((connection: HostConnection) =>
    unpromptedReader(connection, () => containers(connection)),
  );
  const sources = new Map(
    topology.datacenters.flatMap(({ name }) => observer.sources(name)).map((source) => [source.node, source]),
  );
  const visits = new Map(
    allNodes(topology).map(({ host, node }, index) => {
      const [source, place] = [sources.get(node.name), routes[index]?.node];
      return [host.name, source && place ? { ...round, host, node, place, source, files } : undefined];
    }),
  );
  const marked: MarkedHost[] = [];
  const [hosts, rejectedTokens, revivedTokens, connections] = await Promise.all([
    Promise.all(topology.hosts.map((host) => surveyHost(round, host, visits.get(host.name), marked))),
    readRejectedTokens(round),
    readRevivedTokens(round),
    readConnections(round),
  ]);
  const [serverSets] = await Promise.all([readServerSets(round, hosts), recordRevision(round, marked)]);
  return { hosts, rejectedTokens, revivedTokens, serverSets, ...(connections && { connections }) };
}
