/** Checks around every agent restart in a running cluster: whether quorum holds without it, and whether it has recovered. */

import PQueue from 'p-queue';
import { WRITE_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { MAX_TRAILING_LOGS } from '../../../shared/probes/raft.js';
import {
  type ServerState,
  whyNoLeader,
  whyNotVoters,
  whyUnsafeToLeave,
  whyUnsafeToStop,
} from '../../../shared/settled/conditions.js';
import { asAgent, msg, type Text } from '../../../shared/text/index.js';
import { addressOf, compareVersions, parseVersion } from '../../../shared/values/index.js';
import type { ConsulApi, Self } from '../../consul/client.js';
import { Absent } from '../../consul/refusals.js';
import { readLeader, readLog, readServerStates } from '../../probes/raft.js';
import { agentApi, errorText, type NodeLocation, serversOf } from '../agents/servers.js';
import { verifiedAgent } from '../agents/verified-agent.js';
import { keepAnonymousToken } from './anonymous-token.js';
import { type GateContext, pollInStep } from './context.js';
import { type CheckOptions, withApplicationCheck } from './continuity/index.js';
import { verifyOrRollBack } from './continuity/rollback.js';
import { refuseEmptyMetadata } from './empty-metadata.js';
import { type LogPosition, LostLog, lossEvidence } from './raft-log.js';

/** How long to wait until quorum holds without a server, in milliseconds. */
const SAFE_TO_STOP_MS = 60_000;
/** How long to wait until all servers are healthy after a restart, in milliseconds. */
const SERVERS_HEALTHY_MS = 90_000;
/** How long to wait until a restarted agent is healthy, in milliseconds: it may have to restore a large snapshot. */
const AGENT_HEALTHY_MS = 180_000;
const TRANSFER_MS = 10_000;
const PAUSE_MS = 250;

/** Returns the current state of the servers, without contacting the hosts that preflight could not reach. */
const statesNow = (context: GateContext, places: readonly NodeLocation[]): Promise<ServerState[]> =>
  readServerStates(places, context.connectionOf, context.apply.away);

/** Polls `lacking`, and reports each reason as the step's progress. @returns the last reason on timeout, else null */
async function reportedWait(
  context: GateContext,
  withinMs: number,
  lacking: () => Promise<Text | null>,
): Promise<Text | null> {
  return await pollInStep(context, { everyMs: PAUSE_MS, withinMs }, async () => {
    const reason = await lacking();
    if (reason !== null) context.progress(undefined, msg`waiting: ${reason}`);
    return reason;
  });
}

/**
 * Returns the agent's `/agent/self`; null if denied: during the ACL rollout, an agent with ACLs enabled accepts no token until the leader
 * has ACLs too.
 */
async function readAgentSelf(api: ConsulApi): Promise<Self | null> {
  try {
    return await api.self();
  } catch (error) {
    if (error instanceof Absent) return null;
    throw error;
  }
}

/** Transfers leadership to another server before the leader stops, where Consul supports it (1.15), to avoid a time without a leader. */
export async function transferLeadership(
  context: GateContext,
  api: ConsulApi,
  place: NodeLocation,
): Promise<void> {
  const leads = async (): Promise<boolean> =>
    addressOf(await readLeader(api).catch(() => '')) === place.address;
  if (!(await leads())) return;
  // A failed transfer may drop the connection, so the leader is checked in any case.
  const known = await verifiedAgent(context.connection, place, context.secrets, WRITE_TOKEN)
    .transferLeader()
    .catch(() => true);
  if (!known) return;
  await pollInStep(context, { everyMs: PAUSE_MS, withinMs: TRANSFER_MS }, leads, (still) => !still);
}

/** State of an agent before it is stopped, to verify its recovery. */
export interface StateBeforeStop {
  /** Index of the last entry in its Raft log; null for clients and if unknown. */
  readonly index: number | null;
  /** Present if Raft has no other server. */
  readonly sole?: LogPosition | undefined;
}

/**
 * Waits until Consul reports that the remaining servers hold quorum without this one, healthy and caught up. Returns immediately for a
 * client.
 * @throws RaftyardError quorum-not-reached, also if the state of the servers is unknown
 */
export async function waitUntilSafeToStop(
  context: GateContext,
  node: string,
  withinMs = SAFE_TO_STOP_MS,
): Promise<void> {
  const place = context.nodes.get(node);
  if (place?.role !== 'server') return;
  const places = serversOf(context, node);
  const reason = await reportedWait(context, withinMs, () =>
    statesNow(context, places).then(
      (states) => whyUnsafeToStop(states, place.address, places.length),
      errorText,
    ),
  );
  if (reason === null) return;
  throw new RaftyardError(
    'quorum-not-reached',
    msg`${asAgent(node)} was not stopped because the cluster needs it: ${reason}`,
    {
      host: context.connection.host.name,
      hint: msg`Restore the other servers first; then apply again.`,
      retryable: true,
    },
  );
}

/**
 * Waits until the remaining servers of a datacenter belong to its Raft cluster and would have quorum after one has left permanently.
 * @param remaining the datacenter's servers in the document
 * @throws RaftyardError quorum-not-reached, also if the state of the servers is unknown
 */
export async function waitUntilSafeToLeave(
  context: GateContext,
  {
    member,
    address,
    container,
  }: { readonly member: string; readonly address: string; readonly container?: { readonly name: string } },
  remaining: readonly NodeLocation[],
): Promise<void> {
  const lacking = async (): Promise<Text | null> => {
    const states = await statesNow(context, remaining);
    const leader =
      container === undefined
        ? ''
        : await readLeader(agentApi(context.connection, container.name)).catch(() => '');
    const together = states.some((state) => state.address === address || state.address === addressOf(leader));
    if (leader !== '' && !together)
      return msg`the remaining servers are not in its Raft cluster and do not have its data`;
    return whyUnsafeToLeave(states, address);
  };
  const reason = await reportedWait(context, SAFE_TO_STOP_MS, () => lacking().catch(errorText));
  if (reason === null) return;
  throw new RaftyardError(
    'quorum-not-reached',
    msg`${member} cannot leave because the cluster would lose quorum: ${reason}`,
    {
      host: context.connection.host.name,
      hint: msg`Restore the other servers first; then apply again.`,
      retryable: true,
    },
  );
}

/** Waits until a server is safe to stop, and then takes it out of service. @throws RaftyardError quorum-not-reached */
export async function prepareToStop(context: GateContext, node: string): Promise<StateBeforeStop> {
  await waitUntilSafeToStop(context, node);
  return await stepDown(context, node);
}

/** Notes the state of a server that is safe to stop, and transfers leadership if it is the leader. */
export async function stepDown(context: GateContext, node: string): Promise<StateBeforeStop> {
  const place = context.nodes.get(node);
  if (place?.role !== 'server') return { index: null };
  const api = agentApi(context.connection, place.container);
  const self = api.self();
  // With more servers, another one is the leader while this one starts.
  if (serversOf(context, node).length < 3)
    await self.then(
      (own) => keepAnonymousToken(context, place, own),
      () => undefined,
    );
  const [raft, peers] = await Promise.all([
    self
      .then((own) => readLog(context.connection, place.container, own))
      // The server may be down, which is why it is recreated.
      .catch(() => null),
    api.peers().catch(() => null),
    serversOf(context, node).length > 1 ? transferLeadership(context, api, place) : undefined,
  ]);
  if (raft === null) return { index: null };
  const { lastIndex, term } = raft;
  const isSole =
    peers === null ? serversOf(context, node).length === 1 : peers.map(addressOf).join() === place.address;
  return { index: lastIndex, ...(isSole ? { sole: { lastIndex, term } } : {}) };
}

/** Expected state of an agent after its restart. */
export interface Expected extends StateBeforeStop {
  /** Consul version; undefined if unknown. */
  readonly version?: string | undefined;
  /** Another process has taken the agent's place. */
  readonly replaced?: boolean;
}

/** Returns whether both are versions and differ; a floating tag such as 1.22 matches all of its patch releases. */
function differ(reported: string, wanted: string): boolean {
  const [a, b] = [parseVersion(reported), parseVersion(wanted)];
  return a !== undefined && b !== undefined && compareVersions(a, b) !== 0;
}

/** Returns why an agent has not recovered yet; null if it has. @throws RaftyardError conflict if it runs another Consul version; LostLog */
async function unhealthyReason(
  context: GateContext,
  node: string,
  { index, version, sole, replaced = false }: Expected,
): Promise<Text | null> {
  const place = context.nodes.get(node);
  if (place === undefined) return null;
  const api = agentApi(context.connection, place.container);
  const leaderless = whyNoLeader([{ node: place, leader: await readLeader(api) }]);
  if (leaderless !== null) return leaderless;
  const own = place.role === 'server' || version !== undefined ? await readAgentSelf(api) : null;
  if (own !== null && version !== undefined && differ(own.version, version))
    throw new RaftyardError(
      'conflict',
      msg`${node} runs Consul ${own.version}, but the plan expects ${version}`,
      {
        host: context.connection.host.name,
        hint: msg`Check which version of Consul the image contains, and use that version in the document. The old container is kept, and nothing else was changed.`,
      },
    );
  if (place.role !== 'server') return null;
  const raft = own === null ? null : await readLog(context.connection, place.container, own);
  const loss = sole === undefined || raft === null ? null : lossEvidence(sole, raft, replaced);
  if (loss !== null) throw new LostLog(context.connection.host.name, node, loss);
  const applied = raft?.appliedIndex ?? null;
  if (index !== null && applied !== null && applied < index - MAX_TRAILING_LOGS)
    return msg`${node} is at Raft index ${applied}, but was at ${index} before`;
  return whyNotVoters(await statesNow(context, serversOf(context, node)), [place]);
}

/** Returns whether an agent currently meets the conditions of {@link waitForAgentHealthy}. */
export const isAgentHealthy = async (context: GateContext, node: string): Promise<boolean> =>
  (await unhealthyReason(context, node, { index: null }).catch(errorText)) === null;

/**
 * Waits until a restarted agent has recovered: it knows a leader and runs the Consul version of the plan; a server is also a healthy voter,
 * and its Raft log has caught up with the state before the stop.
 * @param alive called after each failed check; throws if the container has exited
 * @throws RaftyardError quorum-not-reached; conflict if it runs another version; LostLog; or what `alive` throws
 */
export async function waitForAgentHealthy(
  context: GateContext,
  node: string,
  expected: Expected,
  alive: () => Promise<void>,
  withinMs = AGENT_HEALTHY_MS,
): Promise<void> {
  const reason = await reportedWait(context, withinMs, async () => {
    const found = await unhealthyReason(context, node, expected).catch((error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'conflict') throw error;
      return errorText(error);
    });
    if (found !== null) await alive();
    return found;
  });
  if (reason === null) return;
  throw new RaftyardError(
    'quorum-not-reached',
    msg`${asAgent(node)} was restarted and has not recovered: ${reason}`,
    {
      host: context.connection.host.name,
      hint: msg`Check its log. Nothing else in the cluster was changed; apply again when it is healthy.`,
      retryable: true,
    },
  );
}

/**
 * Waits until all servers of an agent's datacenter are healthy, before the next one is stopped. Ignores clients, also those that become
 * servers later, and servers on unreachable hosts.
 * @throws RaftyardError quorum-not-reached
 */
export async function waitForServersHealthy(context: GateContext, node: string): Promise<void> {
  if (context.nodes.get(node)?.role !== 'server') return;
  const places = serversOf(context, node);
  const { away, clients } = context.apply;
  const wanted = places.filter(({ host, name }) => !away.has(host) && clients?.has(name) !== true);
  const reason = await reportedWait(context, SERVERS_HEALTHY_MS, () =>
    statesNow(context, places).then((states) => whyNotVoters(states, wanted), errorText),
  );
  if (reason === null) return;
  throw new RaftyardError(
    'quorum-not-reached',
    msg`${node} has recovered, but not all other servers are healthy: ${reason}`,
    {
      host: context.connection.host.name,
      hint: msg`Restore the other servers first; then apply again.`,
      retryable: true,
    },
  );
}

/**
 * Runs `work` for one server of a datacenter at a time, even if the steps do not depend on each other: quorum may survive the loss of
 * either of two servers, but not of both.
 */
export async function oneServerAtATime<T>(
  { apply }: { readonly apply: Pick<GateContext['apply'], 'restartQueues'> },
  datacenter: string,
  work: () => Promise<T>,
): Promise<T> {
  const queue = apply.restartQueues.get(datacenter) ?? new PQueue({ concurrency: 1 });
  apply.restartQueues.set(datacenter, queue);
  return await queue.add(work);
}

/** {@link oneServerAtATime} for a node of the document; clients do not wait for each other. */
export async function withRollingGate<T>(
  context: Pick<GateContext, 'nodes' | 'apply'>,
  node: string,
  work: () => Promise<T>,
): Promise<T> {
  const place = context.nodes.get(node);
  return place?.role === 'server' ? await oneServerAtATime(context, place.datacenter, work) : await work();
}

interface RestartOptions
  extends Pick<Expected, 'version'>,
    Pick<CheckOptions, 'restartsApplications' | 'moreProbes'> {
  /** Does not ask whether quorum holds without it: it is down already, or the user insists. */
  readonly ungated?: boolean | undefined;
  /** No other server follows, so their health is not waited for. */
  readonly alone?: boolean | undefined;
  /** Restores the files that the run has changed for this restart. */
  readonly restoreFiles?: (() => Promise<void>) | undefined;
}

/**
 * Restarts an agent once quorum and its services can spare it, and waits until it has recovered with its applications, and all servers are
 * healthy.
 * @param restart stops the agent and starts it again
 * @param alive throws if its container does not run
 * @throws RaftyardError quorum-not-reached, regression; or what `restart` and `alive` throw
 */
export async function rollingRestart(
  context: GateContext,
  node: string,
  restart: () => Promise<void>,
  alive: () => Promise<void>,
  { version, ungated = false, alone = false, restoreFiles, ...traits }: RestartOptions = {},
): Promise<void> {
  const cycle = async (prepare: () => Promise<void>): Promise<void> => {
    const beforeStop = ungated ? { index: null } : await prepareToStop(context, node);
    await prepare();
    await restart();
    await alive();
    await waitForAgentHealthy(context, node, { ...beforeStop, version }, alive);
    if (!alone) await waitForServersHealthy(context, node);
  };
  const checked = (): Promise<void> =>
    withApplicationCheck(
      context,
      node,
      async (applications) => {
        await refuseEmptyMetadata(context, node);
        await cycle(() => applications.refresh());
        await verifyOrRollBack(applications, restoreFiles && { run: () => cycle(restoreFiles) });
      },
      traits,
    );
  // Without quorum, a restarted agent waits for the others, so their restarts must not queue behind it.
  await (ungated ? checked() : withRollingGate(context, node, checked));
}
