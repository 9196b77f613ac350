/** What the readers of each format return: hosts as written, not yet validated. */
import type { Message } from '../../text/message.js';
import type { Role } from '../../topology/index.js';

export interface ListProblem {
  readonly line: number;
  readonly severity: 'error' | 'warning';
  readonly message: Message;
}

export interface Entry {
  readonly line: number;
  /** May be `user@address:port`, and may contain ranges. */
  readonly address: string;
  readonly name?: string | undefined;
  readonly advertise?: string | undefined;
  readonly user?: string | undefined;
  readonly port?: string | undefined;
  readonly identity?: string | undefined;
  readonly role?: Role | undefined;
  /** Whether the list has such a password. Its value is never kept. */
  readonly hasPassword?: boolean;
  readonly hasSudoPassword?: boolean;
}

export type Item = Entry | ListProblem;

/** Returns the problem of a line that was not understood. */
export const error = (line: number, message: Message): ListProblem => ({ line, severity: 'error', message });
/** Returns the problem of a line or value that was left out on purpose. */
export const warning = (line: number, message: Message): ListProblem => ({
  line,
  severity: 'warning',
  message,
});

/** Returns the role that a value names. `bootstrap` is a server in the ansible-consul role. */
export function roleOf(word: string | undefined): Role | undefined {
  const role = word?.toLowerCase().replace(/^consul[\s_-]*|\s*节点$/g, '') ?? '';
  if (/^(servers?|bootstrap|服务端|服务器)$/.test(role)) return 'server';
  return /^(clients?|agents?|客户端)$/.test(role) ? 'client' : undefined;
}

/**
 * Returns the roles that the names of groups imply. `servers` alone is a common name for all machines, so it counts only beside a group of
 * clients.
 */
export function groupRoles(names: readonly string[]): Map<string, Role | undefined> {
  const hasClients = names.some((name) => roleOf(name) === 'client');
  return new Map(names.map((name) => [name, hasClients || /consul/i.test(name) ? roleOf(name) : undefined]));
}

/** Returns a function that finds the first line on which a word stands, for formats whose parser keeps no positions. */
export function lineFinder(text: string): (word: string) => number {
  const lines = new Map<string, number>();
  for (const [index, line] of text.split('\n').entries())
    for (const word of line.split(/["'\s,{}]+/))
      if (!lines.has(word.replace(/:$/, ''))) lines.set(word.replace(/:$/, ''), index + 1);
  return (word) => lines.get(word) ?? 1;
}
