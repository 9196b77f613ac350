/** Verifies that an agent would start as the same node, with its data. A valid configuration can describe another agent. */
import { posix } from 'node:path';
import { type IdentityChange, identityChanges } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Place } from '../../../shared/operations/restart/scope.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { show } from '../../../shared/topology/text.js';
import type { AgentConfiguration } from '../../probes/agent/agent-config.js';
import type { NextStart } from '../../probes/agent/next-start.js';

export const CORRECT = msg`The agent was not stopped. Correct this on its host, and try again.`;

function changeText({ key, expected, found, isDefault }: IdentityChange): Message {
  return isDefault
    ? msg`its configuration does not set ${key}, so Consul would use ${show(found)}, but the document has ${expected}`
    : msg`its configuration sets ${key} to ${show(found)}, but the document has ${expected}`;
}

/**
 * @param isDirectory tests a path as the agent sees it
 * @returns the configuration if all of it was read; otherwise why the result is uncertain
 * @throws RaftyardError conflict
 */
export async function requireSameAgent(
  { node, datacenter, host }: Place,
  { configuration, cwd, hostname }: NextStart,
  isDirectory: (path: string) => Promise<boolean>,
): Promise<{ readonly next?: AgentConfiguration; readonly unchecked?: Message }> {
  const { config, unread } = configuration;
  const refusal = (reason: Message): RaftyardError =>
    new RaftyardError(
      'conflict',
      unread.length === 0 ? reason : msg`Raftyard cannot read ${unread}, and without that, ${reason}`,
      { host: host.name, hint: CORRECT },
    );
  const identity = { nodeName: node.name, datacenter: datacenter.name, server: node.role === 'server' };
  const [change] = identityChanges(identity, config, hostname);
  if (change !== undefined) throw refusal(changeText(change));
  // Consul's own validation rejects a configuration without a data directory.
  const { data_dir: folder } = config;
  if (typeof folder === 'string' && !(await isDirectory(posix.resolve('/', cwd, folder, 'serf'))))
    throw refusal(msg`its data_dir ${folder} has no Consul data, so it would start as a new node`);
  if (unread.length === 0) return { next: configuration };
  return {
    unchecked: msg`Raftyard cannot read ${unread}, which may change the agent’s name, datacenter, role or data directory`,
  };
}
