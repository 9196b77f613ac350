/** Verifies that the servers know the started agents. */

import { RaftyardError } from '../../../../shared/errors.js';
import { whyNotMembers } from '../../../../shared/settled/conditions.js';
import { msg } from '../../../../shared/text/index.js';
import { agentApi, errorText } from '../../agents/servers.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** Same as for the quorum step. */
const DEADLINE_MS = 90_000;
const PAUSE_MS = 250;

/**
 * Waits until these agents are alive in the LAN gossip pool, as the server on the step's host sees it.
 * Source: https://developer.hashicorp.com/consul/api-docs/agent#list-members
 * @throws RaftyardError quorum-not-reached, naming the missing agents
 */
export async function waitForMembers(action: Action<'members'>, context: StepContext): Promise<StepResult> {
  const host = context.connection.host.name;
  const server = [...context.nodes.values()].find((place) => place.host === host && place.role === 'server');
  const api = agentApi(context.connection, server?.container);
  const reason = await pollInStep(context, { everyMs: PAUSE_MS, withinMs: DEADLINE_MS }, async () => {
    const found = await api.members().then((members) => whyNotMembers(members, action.members), errorText);
    if (found !== null) context.progress(undefined, msg`waiting: ${found}`);
    return found;
  });
  if (reason === null) return 'done';
  throw new RaftyardError('quorum-not-reached', reason, {
    host,
    hint: msg`Review the network checks and \`docker logs\` for these agents, then apply again.`,
    retryable: true,
  });
}
