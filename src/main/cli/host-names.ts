/** Decides how a command's output names the nodes of its document. */
import type { Operation } from '../../shared/availability.js';
import { byHost, type Hosts, nodesByHost } from '../../shared/text/by-host.js';
import { type Message, mapMessages } from '../../shared/text/message.js';

/** These describe the entries of documents, where a node has its own name. */
const ABOUT_DOCUMENTS: ReadonlySet<Operation | undefined> = new Set([undefined, 'pull', 'history'] as const);

/** These print the names of users' keys, containers and services, which may be like those of nodes. Only marked nodes are replaced. */
const ABOUT_USERS_NAMES: ReadonlySet<Operation | undefined> = new Set([
  'kv',
  'consul',
  'containers',
  'lookup',
  'status',
  'watch',
  'doctor',
  'mute',
] as const);

/** Returns any data with hosts in place of the nodes in its messages. */
export function withHostNames<T>(data: T, hosts: Hosts, operation: Operation | undefined): T {
  if (hosts.size === 0 || ABOUT_DOCUMENTS.has(operation)) return data;
  const rename = ABOUT_USERS_NAMES.has(operation) ? byHost : nodesByHost;
  return mapMessages(data, (message: Message) => rename(message, hosts)) as T;
}
