/** Inspects the old agents, and derives the document of the adopted cluster. Changes nothing. */

import PQueue from 'p-queue';
import { desiredNodes } from '../../../shared/desired/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { AdoptionRequest } from '../../../shared/ipc/types.js';
import {
  IMPORTED_KEYS,
  importedDocument,
  managedDocument,
} from '../../../shared/operations/adopt/document.js';
import { isInterrupted, originText } from '../../../shared/operations/adopt/steps.js';
import type { AdoptedHost, DocumentKeys } from '../../../shared/plan/adopted/types.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { ConsulConfig } from '../../../shared/topology/agent-config/values.js';
import { allNodes, type Host, isSecured, type Node, type Topology } from '../../../shared/topology/index.js';
import { isSecretReference } from '../../../shared/values/index.js';
import { consulApi } from '../../consul/client.js';
import { Absent } from '../../consul/refusals.js';
import { readRecord } from '../../engine/state/adoption-record.js';
import { readState } from '../../engine/state/state-file.js';
import { documentOf, topologyOf } from '../../engine/state/topology-of.js';
import type { HostConnection } from '../../host/types.js';
import { type ConnectionOf, withHosts } from '../../host/with-host.js';
import { discoverAgents } from '../../probes/agent/discovery.js';
import type { ClusterOperations } from '../cluster.js';
import { describeAgent, type Inspected } from './describe.js';
import type { EffectiveSettings } from './handover/effective-settings.js';
import { impossible, Refusal } from './handover/refusal.js';
import { awaitWatchdog } from './handover/watchdog.js';
import { announceAgain, announceManaged } from './managed-settings.js';
import { isOldAgent, isStillThere } from './origin.js';
import type { OldServer } from './revoked-tokens.js';
import { hasOwnContainer, withToken } from './route.js';
import { inheritSecurity } from './security.js';
import type { Adoption } from './types.js';
import { handoverIssues, inspectWayBack, replayBlockers } from './way-back.js';

interface Seen {
  /** Absent for a node that Raftyard created. */
  readonly adopted?: AdoptedHost;
  /** Present if the record describes the agent as it runs now. */
  readonly running?: Inspected;
  readonly settings?: EffectiveSettings;
  readonly issues?: readonly PlanIssue[];
  /** A run has finished here with this document's working directory. */
  readonly settled?: boolean;
  /** An undo of the finished adoption has begun. */
  readonly returning?: boolean;
  /** Of its container, if that runs. */
  readonly config?: ConsulConfig | undefined;
  /** Of its old agent, if that is fully known. */
  readonly oldConfig?: ConsulConfig | undefined;
  readonly oldServer?: OldServer | undefined;
}

const importedKeys = (host: Host): DocumentKeys =>
  Object.fromEntries(IMPORTED_KEYS.flatMap((key) => (host[key] === undefined ? [] : [[key, host[key]]])));

/** @throws Refusal, and errors of the connection */
async function inspect(
  topology: Topology,
  { node, host }: { node: Node; host: Host },
  connection: HostConnection,
  undo: boolean,
): Promise<Seen> {
  await awaitWatchdog(connection, topology.id);
  const [recorded, { agents }, isOurs, state] = await Promise.all([
    readRecord(connection, topology.id),
    discoverAgents(connection),
    hasOwnContainer(connection, topology.id, node.container),
    readState(connection, statePath(topology.workdir)),
  ]);
  const others = agents.filter(({ cluster }) => cluster !== topology.id);
  const [agent, ...more] = others;
  const settled = isOurs && state?.clusterId === topology.id && state.adopting !== true;
  if (recorded?.stage !== undefined) {
    const { origin, dataDir } = recorded.record.agent;
    if (recorded.stage !== 'original' && others.some((other) => isOldAgent(other, recorded.record.agent)))
      throw new Refusal(msg`the old agent was started again, with stale data`, msg`Stop it, and try again.`);
    if (undo && !(await isStillThere(connection, origin, dataDir)))
      throw new Refusal(
        msg`${originText(origin)} or its data directory ${dataDir} was removed`,
        msg`To run Consul without Raftyard, set up a new cluster and restore a snapshot into it.`,
      );
    const config = agents.find(
      ({ cluster, unread }) => cluster === topology.id && unread.length === 0,
    )?.config;
    const wayBack = undo ? await inspectWayBack({ topology, node, connection }, recorded, config) : {};
    if (undo || isOurs || isInterrupted(recorded))
      return { adopted: recorded, settled, returning: state?.returning === true, config, ...wayBack };
  }
  if (isOurs) return { settled };
  const oldConfig = agent?.unread.length === 0 ? agent.config : undefined;
  // After an interrupted return, the document no longer says how to reach this agent.
  const isReturned =
    undo ||
    isSecured(topology.secure) ||
    (Object.keys(importedKeys(host)).length === 0 && Object.keys(recorded?.record.imported ?? {}).length > 0);
  if (recorded !== undefined && recorded.stage === undefined && isReturned)
    return { adopted: recorded, oldConfig };
  // Only Docker can tell whether Raftyard's container is gone, so its failure is the reason to report.
  if (agent === undefined && (recorded?.stage !== undefined || state?.clusterId === topology.id))
    await connection.docker();
  if (agent === undefined)
    throw new Refusal(
      msg`no Consul agent runs on its host`,
      msg`Start the agent, or remove the node from the document.`,
    );
  if (more.length > 0)
    throw impossible(msg`${more.length + 1} agents share its machine, and Raftyard runs one on each host`);
  if (agent.cluster !== undefined)
    throw new Refusal(
      msg`Raftyard already manages it with another document`,
      msg`Get that document from the host${suggest('pull-from-host')}.`,
    );
  if (isSecured(topology.secure))
    throw new Refusal(
      msg`the document already has secure`,
      msg`Remove it. Adoption keeps the cluster’s own settings, and you can secure it afterwards.`,
    );
  const api = consulApi(connection, { container: agent.container?.name ?? node.container });
  const running = { node, connection, api, agent };
  const described = await describeAgent(topology, running);
  const adopted = { record: { agent: described.agent, imported: importedKeys(host), security: [] } };
  return {
    adopted,
    running,
    oldConfig,
    issues: undo
      ? []
      : [...described.issues, ...(await handoverIssues({ topology, node, connection }, adopted))],
    settings: described.settings,
  };
}

function blockerOf({ name, host }: Node, error: unknown, undo: boolean): PlanIssue {
  const { message, hint } = toEnvelope(error);
  const advice =
    error instanceof Absent && error.status === 403 ? msg`Give a management token of this cluster.` : hint;
  return {
    severity: 'blocker',
    code: error instanceof Refusal ? 'adoption-impossible' : 'adoption-not-ready',
    host,
    message: undo ? msg`Cannot go back on ${name}: ${message}` : msg`Cannot adopt ${name}: ${message}`,
    ...(advice === undefined ? {} : { hint: msg`${advice}` }),
  };
}

const isBlocked = (issues: readonly PlanIssue[]): boolean =>
  issues.some(({ severity }) => severity === 'blocker');

/** Returns whether the document is already that of an adopted cluster, which its owner may have edited since. */
const isManaged = ({ hosts, secure, bootstrap }: Topology, seen: readonly Seen[]): boolean =>
  seen.every(
    ({ adopted, settled }) =>
      (settled === true || seen.some(({ returning }) => returning)) &&
      (adopted === undefined ||
        (bootstrap === 'robust' && adopted.record.agent.secured.every((part) => secure[part]))),
  ) && hosts.every((host) => Object.keys(importedKeys(host)).length === 0);

async function prepareWith(
  written: Topology,
  { undo = false, caKey }: AdoptionRequest,
  connectionOf: ConnectionOf,
): Promise<Omit<Adoption, 'source' | 'typed'>> {
  const seen = await new PQueue({ concurrency: hostsAtOnce(written) }).addAll(
    allNodes(written).map((place) => async () => ({
      host: place.host,
      ...(await connectionOf(place.host.name)
        .then((connection) => inspect(written, place, connection, undo))
        .catch((error: unknown): Seen => ({ issues: [blockerOf(place.node, error, undo)] }))),
    })),
  );
  const text = documentOf(written);
  const issues = seen.flatMap((one) => one.issues ?? []);
  const blocked = { undo, topology: written, document: text, hosts: {}, secrets: {}, issues };
  if (isBlocked(issues)) return blocked;
  const agents = seen.flatMap(({ host, running }) => (running === undefined ? [] : [{ ...running, host }]));
  // An earlier run has stored the secrets, and some of the agents that had them are stopped.
  const earlier = seen.find(
    ({ adopted, running }) => adopted !== undefined && running === undefined,
  )?.adopted;
  const { edits, secrets, ...security } =
    earlier !== undefined || undo || agents[0] === undefined
      ? { edits: earlier?.record.security ?? [], secrets: {}, issues: [] }
      : await inheritSecurity({
          topology: written,
          agents,
          token: (await agents[0].connection.token?.()) ?? null,
          caKey,
        });
  issues.push(...security.issues);
  if (isBlocked(issues)) return blocked;
  const hosts = Object.fromEntries(
    seen.flatMap(({ host, adopted }) =>
      adopted === undefined
        ? []
        : [[host.name, { ...adopted, record: { ...adopted.record, security: edits } }] as const],
    ),
  );
  const records = Object.fromEntries(Object.entries(hosts).map(([name, { record }]) => [name, record]));
  const managed = isManaged(written, seen) ? text : managedDocument(text, written, records);
  if (!undo && managed !== text)
    issues.push(
      ...replayBlockers(topologyOf(managed), new Map(seen.map(({ host, config }) => [host.name, config]))),
    );
  const document = undo ? importedDocument(text, written, records) : managed;
  // An invalid result must fail now, not after the agents have changed.
  topologyOf(document);
  const topology = topologyOf(managed);
  const reported = new Map(seen.map(({ host, settings }) => [host.name, settings]));
  for (const node of undo ? [] : desiredNodes(topology)) {
    const [host, settings] = [hosts[node.host], reported.get(node.host)];
    if (host === undefined || host.stage === 'adopted') continue;
    const { agent, ...named } =
      settings === undefined
        ? announceAgain(node, host.record.agent)
        : announceManaged(node, host.record.agent, settings);
    hosts[node.host] = { ...host, record: { ...host.record, agent } };
    issues.push(...named.issues);
  }
  const old = seen.flatMap(({ adopted, oldConfig }) => (adopted === undefined ? [] : [oldConfig]));
  const oldConfigs = undo && !old.includes(undefined) ? JSON.stringify(old) : undefined;
  const oldServers = seen.flatMap(({ oldServer }) => oldServer ?? []);
  return { undo, topology, document, hosts, secrets, issues, oldConfigs, oldServers };
}

/** @throws RaftyardError usage, invalid-topology, cancelled */
export async function prepareAdoption(
  cluster: ClusterOperations,
  written: Topology,
  request: AdoptionRequest,
  signal: AbortSignal,
): Promise<Adoption> {
  const { token } = request;
  if (token !== undefined && !isSecretReference(token))
    throw new RaftyardError(
      'usage',
      msg`--token takes a reference, not the token itself: env:NAME, file:PATH or prompt`,
    );
  const source =
    token === undefined ? written : { ...written, hosts: written.hosts.map((host) => ({ ...host, token })) };
  // The connections may remember a read token that was typed for the import.
  const typed = token === 'prompt' ? await cluster.askManagementToken(written) : null;
  const prepared = await cluster.connections.use(source, signal, (context) =>
    withHosts(source.hosts, context, (connectionOf) =>
      prepareWith(written, request, async (host) => withToken(await connectionOf(host), typed)),
    ),
  );
  signal.throwIfAborted();
  return { ...prepared, source, typed };
}
