/** Makes an agent leave its cluster permanently. */

import { imageFamily } from '../../../../shared/consul/index.js';
import { WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { addressOf, sameAddress } from '../../../../shared/values/index.js';
import { runInContainer } from '../../../consul/exec-http.js';
import { Absent } from '../../../consul/refusals.js';
import { dockerError } from '../../../host/docker/errors.js';
import { setRestartPolicy } from '../../../host/docker/restart-policy.js';
import { readRaftServers } from '../../../probes/raft.js';
import { agentApi, errorText, joinReasons, type NodeLocation } from '../../agents/servers.js';
import { verifiedAgent } from '../../agents/verified-agent.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import { oneServerAtATime, waitUntilSafeToLeave } from '../gate.js';
import type { StepResult } from '../scheduler.js';
import { ensureStopped, inspectOrNull, startContainer } from './containers.js';
import { forgetLastSeen } from './rejoin.js';

type Leave = Action<'leave'>;

/** A server leaves Raft, then waits `leave_drain_time` (5 s) and for its removal (5 s) before it exits. */
const EXIT_MS = 30_000;
const OUT_MS = 90_000;
const PAUSE_MS = 250;
/** Interval between two requests to the servers to remove the member. */
const AGAIN_MS = 3_000;

/** Otherwise Docker would restart an agent that has left, and `retry_join` would rejoin it. */
const NEVER = { Name: 'no' };

/**
 * Requests a graceful leave; before Consul 0.7 only the CLI supports this. The connection often closes when the agent exits, so the other
 * servers are queried for the result.
 * @returns false if it does not respond at all
 */
async function askToLeave(
  { member, server }: Leave,
  container: string,
  { connection, secrets, signal }: StepContext,
): Promise<boolean> {
  const place = { name: member, role: server ? ('server' as const) : ('client' as const), container };
  const answers = await agentApi(connection, container)
    .leader()
    .then(
      () => true,
      () => false,
    );
  if (!answers) return false;
  await verifiedAgent(connection, place, secrets, WRITE_TOKEN)
    .leave()
    .catch(async (error: unknown) => {
      if (error instanceof Absent) await runInContainer(connection, container, ['consul', 'leave'], signal);
    });
  return true;
}

/** Starts an agent that was stopped to leave, with its former restart policy. */
type StartAgain = () => Promise<void>;

/**
 * Lets the agent leave and exit, and keeps Docker from starting it again.
 * @returns undefined if the agent was not running
 */
async function leaveAndStop(
  action: Leave,
  { id, name }: NonNullable<Leave['container']>,
  context: StepContext,
): Promise<StartAgain | undefined> {
  const docker = await context.connection.docker();
  const was = await inspectOrNull(docker, id);
  if (was === null) return undefined;
  const container = docker.getContainer(id);
  await setRestartPolicy(container, NEVER);
  if (was.State.Running && (await askToLeave(action, name, context)))
    await pollInStep(
      context,
      { everyMs: PAUSE_MS, withinMs: EXIT_MS },
      () => inspectOrNull(docker, id),
      (now) => now?.State.Running !== true,
    );
  await ensureStopped(container);
  // Matters only if it becomes a server again after a week or more.
  const mountedAt = imageFamily(was.Config.Image).dataDir;
  if (action.server && was.Mounts.some(({ Destination }) => Destination === mountedAt))
    await forgetLastSeen(context, name, { container: id, mountedAt });
  if (!was.State.Running) return undefined;
  return async () => {
    await setRestartPolicy(container, was.HostConfig.RestartPolicy ?? NEVER);
    await startContainer({ kind: 'container-start', id, name }, context, { checksPeerList: false });
  };
}

/** A member's status as reported by a server. */
interface MemberState {
  readonly place: NodeLocation;
  /** Its name in the queried pool. */
  readonly name: string;
  /** Undefined if the pool does not list it. */
  readonly status: string | undefined;
  /** Its address in Raft's configuration; undefined if Raft does not list it. */
  readonly peer: string | undefined;
  /** Raft lists it as one of two voters, so the other one can neither elect a leader nor remove it. */
  readonly isNeeded: boolean;
}

/** Queries the first server that responds; servers of other datacenters see a server through the WAN pool. */
async function readMemberState(
  { member, address, datacenter }: Leave,
  places: readonly NodeLocation[],
  context: StepContext,
): Promise<MemberState> {
  const problems: Text[] = [];
  for (const place of places)
    try {
      const api = agentApi(await context.connectionOf(place.host), place.container);
      const wan = place.datacenter !== datacenter;
      const name = wan ? `${member}.${datacenter}` : member;
      const members = await api.members({ wan });
      // Without a token that can read them, Consul omits all members, even itself.
      if (members.length === 0) throw new RaftyardError('consul-api', msg`cannot list its members`);
      const found = members.find((one) => one.name === name && (wan || sameAddress(one.address, address)));
      const peers = wan ? [] : await readRaftServers(api);
      const peer = peers.find((one) => sameAddress(addressOf(one.address), address));
      const isNeeded = peer?.voter === true && peers.filter(({ voter }) => voter).length === 2;
      return { place, name, status: found?.status, peer: peer?.address, isNeeded };
    } catch (error) {
      problems.push(msg`${place.name}: ${errorText(error)}`);
    }
  throw new RaftyardError('consul-api', joinReasons(problems));
}

/** Returns why the agent is still a member; null if it is not. */
function whyStillMember({ status, peer }: MemberState, member: string): Text | null {
  if (status !== undefined && status !== 'left') return msg`${member} is ${status} in the gossip pool`;
  return peer === undefined ? null : msg`Raft still lists ${member}`;
}

/** Force-leaves a member that did not leave by itself. */
async function force({ place, name, status, peer }: MemberState, context: StepContext): Promise<void> {
  const api = verifiedAgent(await context.connectionOf(place.host), place, context.secrets, WRITE_TOKEN);
  if (status !== undefined && status !== 'left') await api.forceLeave(name);
  else if (peer !== undefined) await api.removePeer(peer);
}

/** Waits until neither gossip nor Raft lists the agent. A server that stopped before Raft removed it is started again if quorum needs it. */
async function waitUntilLeft(
  action: Leave,
  places: readonly NodeLocation[],
  context: StepContext,
  startAgain: StartAgain | undefined,
): Promise<void> {
  const { member, container } = action;
  // A stopped agent may still be listed as alive for a few seconds.
  let next = container === undefined ? 0 : performance.now() + AGAIN_MS;
  const poll = async (): Promise<Text | null> => {
    const standing = await readMemberState(action, places, context);
    if (container === undefined && standing.status === 'alive')
      throw new RaftyardError('conflict', msg`${member} had failed but is alive again`, {
        host: context.connection.host.name,
        hint: msg`Plan again.`,
      });
    if (standing.isNeeded && startAgain !== undefined) {
      await startAgain();
      throw new RaftyardError(
        'conflict',
        msg`${member} stopped before Raft removed it, and was started again because quorum needs it`,
        {
          host: context.connection.host.name,
          hint: msg`Apply again when the cluster has a leader.`,
          retryable: true,
        },
      );
    }
    const reason = whyStillMember(standing, member);
    if (reason === null || performance.now() < next) return reason;
    next = performance.now() + AGAIN_MS;
    await force(standing, context);
    return reason;
  };
  const reason = await pollInStep(context, { everyMs: PAUSE_MS, withinMs: OUT_MS }, async () => {
    const found = await poll().catch((error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'conflict') throw error;
      return errorText(error);
    });
    if (found !== null) context.progress(undefined, msg`waiting: ${found}`);
    return found;
  });
  if (reason === null) return;
  throw new RaftyardError('quorum-not-reached', msg`${member} has not left the cluster: ${reason}`, {
    host: context.connection.host.name,
    hint: msg`Nothing else was removed from it. Check the server logs, then apply again.`,
    retryable: true,
  });
}

/**
 * Makes an agent leave: a server only while the others hold quorum without it. Switches Docker's restart policy off first, and waits until
 * neither gossip nor Raft lists the agent. Servers remove a member that is dead.
 * @throws RaftyardError quorum-not-reached; conflict if a dead member is alive again, or a server had to be started again
 */
export async function makeLeave(action: Leave, context: StepContext): Promise<StepResult> {
  const servers = [...context.nodes.values()].filter(
    ({ role, host, address, formerAddress = address }) =>
      role === 'server' &&
      !context.apply.away.has(host) &&
      ![address, formerAddress].some((one) => sameAddress(one, action.address)),
  );
  const { datacenter } = action;
  const former = (action.peers ?? []).map((peer): NodeLocation => ({ ...peer, datacenter, role: 'server' }));
  // Query former servers first: a new server that has not joined yet has no cluster state.
  const remaining = [...former, ...servers.filter((place) => place.datacenter === datacenter)];
  const work = async (): Promise<StepResult> => {
    // A datacenter that the document no longer has needs no quorum.
    if (action.server && remaining.length > 0) await waitUntilSafeToLeave(context, action, remaining);
    const { container } = action;
    const startAgain =
      container &&
      (await leaveAndStop(action, container, context).catch((error: unknown) => {
        throw dockerError(context.connection.host.name, msg`cannot stop ${container.name}`, error);
      }));
    const others = remaining.length > 0 ? remaining : servers;
    // The only server stays in its own Raft configuration. Other datacenters may not hear it at its old address, so the federation step
    // waits for them instead.
    const isAlone = remaining.length === 0 && context.nodes.get(action.member)?.formerAddress !== undefined;
    if (!isAlone) await waitUntilLeft(action, others, context, startAgain);
    return 'done';
  };
  return action.server ? await oneServerAtATime(context, action.datacenter, work) : await work();
}
