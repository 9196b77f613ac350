/** Decides whether a discovered agent may receive tokens: any user of a host can run a program as `consul agent`. */
import { msg, type Text } from '../../../shared/text/index.js';
import { isUserCgroup } from '../../host/cgroups.js';
import type { HostConnection } from '../../host/types.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import type { AgentProcess } from '../../probes/agent/processes.js';

/** Returns an agent's process, unless root, the login user or the account `consul` runs it, or root started it with systemd or Docker. */
export function otherUsersProcess(
  { process, container }: Pick<RunningAgent, 'process' | 'container'>,
  login: string,
): AgentProcess | undefined {
  if (process === undefined || process.unit !== undefined) return undefined;
  if (container !== undefined && !isUserCgroup(process.cgroup)) return undefined;
  const { uid, name } = process.user;
  return uid === 0 || name === login || name === 'consul' ? undefined : process;
}

export const otherUserText = ({ pid, user }: AgentProcess): Text =>
  msg`the agent with PID ${String(pid)} belongs to the user ${user.name}, and is neither a system service nor a Docker container`;

/** Returns whether an agent may receive tokens. Asks about another user's, if there is a token to send. */
export async function mayReceiveTokens(connection: HostConnection, agent: RunningAgent): Promise<boolean> {
  const process = otherUsersProcess(agent, connection.user);
  if (process === undefined) return true;
  if (connection.host.token === undefined) return false;
  const doubt = { subject: `uid ${process.user.uid}`, reason: otherUserText(process) };
  return (await connection.allowsUnverified?.(doubt)) === true;
}
