/** Parses hosts from a pasted list in common formats. Pure. */
import { freeName, type HostFields } from '../../../shared/topology/index.js';
import {
  canonicalAddress,
  isHostEntryName,
  isIpAddress,
  isLoopback,
  isPort,
  isSshAddress,
  isUserName,
  parseLogin,
} from '../../../shared/values/index.js';

export type PasteProblem = 'address' | 'port' | 'name' | 'user' | 'duplicate' | 'known' | 'loopback';
export type PastedLine =
  | { readonly line: number; readonly host: HostFields }
  | { readonly line: number; readonly text: string; readonly problem: PasteProblem };

/** Names in use, and addresses that are skipped because the document already contains them. */
export interface Present {
  readonly names: readonly (string | undefined)[];
  readonly addresses: readonly (string | undefined)[];
}

/** Maximum number of lines that are read; the rest of a larger paste is ignored. */
export const MAX = 2000;

/** Fields found in a line, before validation. */
type RawFields = { -readonly [K in 'name' | 'address' | 'user' | 'port' | 'identity']?: string };

/** Parses `user@address:port`; an IPv6 address may be in brackets or bare. */
function targetOf(word: string): Pick<RawFields, 'address' | 'user' | 'port'> | null {
  const login = parseLogin(word);
  return login !== undefined && isSshAddress(login.address) ? login : null;
}

/** Returns the index of the address: an IP address, else a word with a user, else one with a dot, else the first. */
function addressAt(words: readonly string[]): number {
  const ip = words.findIndex((word) => isIpAddress(targetOf(word)?.address ?? ''));
  if (ip >= 0) return ip;
  const user = words.findIndex((word) => word.includes('@'));
  if (user >= 0) return user;
  return Math.max(
    0,
    words.findIndex((word) => word.includes('.') && targetOf(word) !== null),
  );
}

const COLUMNS: Readonly<Record<string, keyof RawFields>> = {
  name: 'name',
  host: 'name',
  alias: 'name',
  address: 'address',
  ip: 'address',
  hostname: 'address',
  ansible_host: 'address',
  ansible_ssh_host: 'address',
  user: 'user',
  ansible_user: 'user',
  ansible_ssh_user: 'user',
  port: 'port',
  ansible_port: 'port',
  ansible_ssh_port: 'port',
  identity: 'identity',
  key: 'identity',
  ansible_ssh_private_key_file: 'identity',
};
const columnOf = (word: string): keyof RawFields | undefined => {
  const key = word.toLowerCase().replace(/[\s-]+/g, '_');
  return Object.hasOwn(COLUMNS, key) ? COLUMNS[key] : undefined;
};

type Columns = readonly (keyof RawFields | undefined)[];

/** Returns the columns of a table if the line is its header; null otherwise. */
function headOf(cells: readonly string[]): Columns | null {
  const columns = cells.map(columnOf);
  const known = columns.filter((column) => column !== undefined).length;
  return cells.length > 1 && known === cells.length ? columns : null;
}

function fromTable(cells: readonly string[], columns: Columns): RawFields {
  const fields: RawFields = {};
  for (const [i, column] of columns.entries()) {
    const cell = cells[i];
    if (column !== undefined && cell !== undefined && cell !== '') fields[column] = cell;
  }
  // In a table without addresses, the name is the SSH address.
  const target = targetOf(fields.address ?? fields.name ?? '');
  return target === null
    ? fields
    : { ...fields, ...target, ...(fields.user === undefined ? {} : { user: fields.user }) };
}

/** Parses `docker01 ansible_host=10.0.0.1 ansible_port=22`. */
function fromPairs(words: readonly string[]): RawFields {
  const fields: RawFields = {};
  for (const word of words) {
    const [key = '', ...value] = word.split('=');
    const column = value.length === 0 ? undefined : columnOf(key);
    if (column !== undefined) fields[column] = value.join('=').replace(/^["']|["']$/g, '');
  }
  const [bare] = words.filter((word) => !word.includes('='));
  const target = targetOf(fields.address ?? bare ?? '');
  return { ...(bare === undefined ? {} : { name: targetOf(bare)?.address ?? bare }), ...target, ...fields };
}

/** Parses `ssh -p 2222 root@10.0.0.1`. */
function fromCommand(words: readonly string[]): RawFields {
  const fields: RawFields = {};
  const option: Readonly<Record<string, keyof RawFields>> = { '-p': 'port', '-l': 'user', '-i': 'identity' };
  for (let i = 1; i < words.length; i++) {
    const word = words[i] ?? '';
    const field = option[word];
    if (field !== undefined) fields[field] = words[++i] ?? '';
    else if (!word.startsWith('-')) Object.assign(fields, targetOf(word) ?? { address: word });
  }
  return fields;
}

function fromWords(words: readonly string[], separated: boolean): RawFields {
  const at = addressAt(words);
  const target = targetOf(words[at] ?? '');
  const others = words.filter((word, i) => i !== at && word !== '');
  const port = others.find((word, i) => /^\d+$/.test(word) && (i > 0 || separated));
  const [name, user] = others.filter((word) => word !== port);
  return {
    address: words[at] ?? '',
    ...(port === undefined ? {} : { port }),
    ...(name === undefined ? {} : { name }),
    // Further words in a line of /etc/hosts are aliases, not users.
    ...(user === undefined || !separated ? {} : { user }),
    ...target,
  };
}

function validate(fields: RawFields): PasteProblem | null {
  const { address = '', user, port, name } = fields;
  if (!isSshAddress(address)) return 'address';
  if (isLoopback(address) || /^(localhost|broadcasthost)(\.|$)/i.test(address)) return 'loopback';
  if (port !== undefined && !isPort(port)) return 'port';
  if (user !== undefined && !isUserName(user)) return 'user';
  return name !== undefined && !isHostEntryName(name) ? 'name' : null;
}

function nameFor({ name, address = '' }: RawFields, names: ReadonlySet<string | undefined>): string {
  const first = isIpAddress(address) ? undefined : address.split('.')[0];
  const wanted = name ?? (first !== undefined && isHostEntryName(first) ? first : undefined);
  if (wanted === undefined) return freeName('docker', names, 2);
  return names.has(wanted) ? freeName(`${wanted.slice(0, 58)}-`, names) : wanted;
}

const spot = (address: string, port: string | number | undefined): string =>
  `${canonicalAddress(address)} ${port ?? 22}`;

/**
 * Parses a list: `root@192.0.2.1:22 docker01`, `192.0.2.2`, `docker03 192.0.2.3`, `name,address,user,port` with or without a header,
 * /etc/hosts, an Ansible inventory, ssh command lines. Comments and empty lines are skipped; any other line is returned with the reason why
 * it is invalid.
 */
export function parsePasted(text: string, present: Present): PastedLine[] {
  const names = new Set(present.names);
  const known = new Set(present.addresses.flatMap((address) => (address ? [canonicalAddress(address)] : [])));
  const seen = new Set<string>();
  let columns: Columns | null = null;
  const lines = text.replace(/^\ufeff/, '').split(/\r\n|\r|\n/);
  return lines.slice(0, MAX).flatMap((raw, index): PastedLine[] => {
    const line = index + 1;
    const content = raw.replace(/(^|\s)[#].*$/, '').trim();
    // [servers], [servers:vars]: group headers of an Ansible inventory.
    if (content === '' || (/^\[[^\]]*\]$/.test(content) && targetOf(content) === null)) return [];
    const separated = /[,;\t]/.test(content);
    const words = content
      .split(separated ? /\s*[,;\t]\s*/ : /\s+/)
      .map((word) => word.replace(/^"(.*)"$/, '$1').trim());
    const head = headOf(words);
    if (head !== null) {
      columns = head;
      return [];
    }
    const fields =
      columns !== null && separated
        ? fromTable(words, columns)
        : words[0] === 'ssh' && words.length > 1
          ? fromCommand(words)
          : words.some((word) => columnOf(word.split('=')[0] ?? '') !== undefined && word.includes('='))
            ? fromPairs(words)
            : fromWords(words, separated);
    const problem = validate(fields);
    if (problem !== null) return [{ line, text: content, problem }];
    const { address = '', user, port, identity } = fields;
    if (known.has(canonicalAddress(address))) return [{ line, text: content, problem: 'known' }];
    if (seen.has(spot(address, port))) return [{ line, text: content, problem: 'duplicate' }];
    seen.add(spot(address, port));
    const name = nameFor(fields, names);
    names.add(name);
    const host: HostFields = {
      name,
      address,
      ...(user === undefined ? {} : { user }),
      ...(port === undefined || port === '22' ? {} : { port: Number(port) }),
      ...(identity === undefined || identity === '' ? {} : { identity }),
    };
    return [{ line, host }];
  });
}
