import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import {
  agreedLeader,
  whyNoLeader,
  whyNotMembers,
  whyNotVoters,
} from '../../../../shared/settled/conditions.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { addressOf } from '../../../../shared/values/index.js';
import { allInOrder } from '../../../lib/concurrent.js';
import { askServer, readVoters, type ServerAnswer } from '../../../probes/raft.js';
import { causesOf } from '../../agents/last-log-lines.js';
import { joinReasons, type NodeLocation } from '../../agents/servers.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { rejoinStuckMembers } from './stuck-members.js';

/** Applies to the election, and again from then on: a leader may correct a server's address in Raft only a minute later. */
const DEADLINE_MS = 90_000;
/** Shorter deadline if a server does not answer: the reachable ones have joined by then. */
const DEADLINE_UNREACHABLE_MS = 25_000;
/** If preflight found a server's host unreachable, the step fails in any case; this gives the other servers time to elect a leader. */
const DEADLINE_AWAY_MS = 5_000;
/** If all servers respond but still list only themselves this long after a retry-join, they cannot reach each other. */
const ALONE_AFTER_RETRY_MS = 5_000;
/** Interval between requests for the member lists. */
const ASK_MEMBERS_MS = 1_000;
const PAUSE_MS = 40;

/** Returns whether every server responds and lists only itself as a member. Without a token it lists none, which is inconclusive. */
async function allAlone(views: readonly ServerAnswer[]): Promise<boolean> {
  if (views.length < 2) return false;
  const alone = await Promise.all(
    views.map(async ({ api }) => {
      const members = await api?.members().catch(() => undefined);
      return members?.filter(({ status }) => status === 'alive').length === 1;
    }),
  );
  return alone.every((one) => one);
}

/** Returns the missing voters and members once a leader is agreed; empty if there are none. */
async function missingPeers(
  views: readonly ServerAnswer[],
  leader: string,
  action: Action<'quorum'>,
): Promise<Text[]> {
  // Query the leader: during the ACL rollout, a follower with ACLs enabled refuses every request, because even the anonymous token exists
  // only after a leader with ACLs enabled has created it.
  const { api } = views.find(({ node }) => node.address === addressOf(leader)) ?? views[0] ?? {};
  if (api === undefined) return [msg`no server responds`];
  const [voters, members] = await allInOrder([readVoters(api), api.members()]);
  // Every server has just named the leader. Autopilot's first report would take seconds longer, and the gate waits for it before any stop.
  const states = voters.map((address) => ({ address, voter: true, healthy: true }));
  const servers = views.map(({ node }) => node);
  // If ACLs hide the members, a quorum step after the token steps verifies them.
  return [whyNotVoters(states, servers), whyNotMembers(members, action.members)].filter(
    (reason) => reason !== null,
  );
}

/** Result of the last check that failed. */
interface Missing {
  readonly reason: readonly Text[];
  readonly views: readonly ServerAnswer<NodeLocation>[];
}

/**
 * Waits until all servers agree on one leader, all are voters and all members are alive. Relies on Consul's answers, never on the state of
 * containers. Source: https://developer.hashicorp.com/consul/api-docs/status
 * @throws RaftyardError quorum-not-reached with the last state of each server
 */
export async function waitForQuorum(action: Action<'quorum'>, context: StepContext): Promise<StepResult> {
  const servers = action.servers.flatMap((name): NodeLocation[] => {
    const place = context.nodes.get(name);
    return place === undefined ? [] : [place];
  });
  const { away } = context.apply;
  const gone = servers.some(({ host }) => away.has(host));
  const view = async (node: NodeLocation): Promise<ServerAnswer<NodeLocation>> => {
    const problem = away.get(node.host);
    return problem === undefined
      ? await askServer(node, context.connectionOf)
      : { node, leader: '', problem };
  };
  const began = performance.now();
  /** Time since which all servers answer, and time of the last request for their members. */
  let answering: number | undefined;
  let asked = 0;
  let electedAt: number | undefined;
  /** Returns whether waiting is useless, because the servers cannot reach each other. */
  const keptApart = async (views: readonly ServerAnswer[]): Promise<boolean> => {
    const now = performance.now();
    if (views.some(({ problem }) => problem !== undefined)) answering = undefined;
    else answering ??= now;
    if (answering === undefined || now - answering < context.apply.retryIntervalMs + ALONE_AFTER_RETRY_MS)
      return false;
    if (now - asked < ASK_MEMBERS_MS) return false;
    asked = now;
    return await allAlone(views);
  };
  const noQuorum = async ({ reason, views }: Missing): Promise<RaftyardError> => {
    const absent = servers.flatMap(({ name, host }) => (away.has(host) ? name : []));
    if (gone && agreedLeader(views.filter(({ node }) => !away.has(node.host))) !== '')
      return new RaftyardError(
        'quorum-not-reached',
        msg`${action.datacenter} has a leader, but not all of its servers: ${joinReasons(reason)}`,
        {
          host: context.connection.host.name,
          hint: msg`Make the hosts of ${absent} reachable, or move these nodes to other hosts in the document. Then apply again.`,
          retryable: true,
        },
      );
    const asked = views
      .filter(({ node, leader }) => leader === '' && !away.has(node.host))
      .map(({ node, problem }) => ({ node, answers: problem === undefined }));
    const causes = (await causesOf(asked, context.connectionOf)).filter((cause) => cause !== undefined);
    const why = joinReasons([...causes.map(({ message }) => message), ...reason]);
    return new RaftyardError('quorum-not-reached', msg`no quorum in ${action.datacenter}: ${why}`, {
      host: context.connection.host.name,
      hint:
        causes[0]?.hint ??
        msg`Review the network checks and \`docker logs\` for the servers, then apply again.`,
      retryable: true,
    });
  };
  const poll = async (): Promise<Missing | null> => {
    const views = await Promise.all(servers.map(view));
    const leader = agreedLeader(views);
    let reason = [whyNoLeader(views) ?? ''];
    if (leader !== '') {
      const at = performance.now();
      electedAt ??= at;
      const name = servers.find((node) => node.address === addressOf(leader))?.name ?? leader;
      if (!context.apply.quorum.has(action.datacenter))
        context.apply.quorum.set(action.datacenter, { at, leader: name });
      const repair = (): Promise<void> => rejoinStuckMembers(views, action.members, context);
      const isDue = at - asked >= ASK_MEMBERS_MS;
      if (isDue) asked = at;
      [reason] = await Promise.all([
        missingPeers(views, leader, action).catch((error: unknown) => [toEnvelope(error).message]),
        isDue ? repair() : undefined,
      ]);
      if (reason.length === 0 && !isDue) await repair();
      if (reason.length === 0) return null;
    }
    const agreed = views.filter((view) => view.leader !== '').length;
    context.progress(
      undefined,
      leader === '' ? msg`${agreed} of ${servers.length} servers see a leader` : joinReasons(reason),
    );
    const passed = performance.now() - began;
    const others = views.filter(({ node }) => !away.has(node.host));
    const isOverdue = performance.now() - (electedAt ?? began) > DEADLINE_MS;
    const hopeless =
      isOverdue ||
      (gone && (agreedLeader(others) !== '' || passed > DEADLINE_AWAY_MS)) ||
      (leader === '' && (await keptApart(views))) ||
      (passed > DEADLINE_UNREACHABLE_MS && views.some(({ problem }) => problem !== undefined));
    if (hopeless) throw await noQuorum({ reason, views });
    return { reason, views };
  };
  const missing = await pollInStep(context, { everyMs: PAUSE_MS, withinMs: 2 * DEADLINE_MS }, poll);
  if (missing === null) return 'done';
  throw await noQuorum(missing);
}
