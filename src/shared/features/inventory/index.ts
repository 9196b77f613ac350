/** Reads the host lists that people already have. It never invents a host or a user: what it does not understand is a problem with its line. */
import { type Message, msg } from '../../text/message.js';
import type { HostFields, Role } from '../../topology/index.js';
import { show } from '../../topology/text.js';
import {
  canonicalAddress,
  expandRanges,
  isHostEntryName,
  isIpAddress,
  isLoopback,
  isPort,
  isSshAddress,
  isUserName,
  MAX_HOSTS,
  MAX_TEXT,
  parseLogin,
} from '../../values/index.js';
import { type Entry, error, type Item, type ListProblem, warning } from './entries.js';
import { readLines } from './lines.js';
import { isSshConfig, readSshConfig } from './ssh.js';
import { isStructured, readStructured } from './structured.js';
import { readTable } from './table.js';

export { decodeText } from './decode.js';
export type { ListProblem } from './entries.js';

export interface ListedHost extends HostFields {
  readonly line: number;
  /** False if the list has only an IP address, and `name` was generated. */
  readonly isNamed: boolean;
  readonly role?: Role;
}

export interface HostList {
  readonly hosts: readonly ListedHost[];
  readonly problems: readonly ListProblem[];
}

/** Hosts that a document already has: their names are avoided, and their addresses skipped. */
export type Present = readonly { readonly name: string | undefined; readonly address: string | undefined }[];

const MAX_LINE = 4096;
/** Names and addresses that /etc/hosts has for other purposes than hosts. */
const NOT_A_HOST =
  /^(localhost|broadcasthost)(\.|$)|^(0\.0\.0\.0|255\.255\.255\.255|::)$|^(ff0.|fe00|fe80):/i;

function readItems(given: string): Item[] {
  if (given.length > MAX_TEXT) return [error(1, msg`the list is larger than 4 MiB`)];
  // NFKC turns full-width digits and punctuation and non-breaking spaces into plain ones.
  const text = given
    .normalize('NFKC')
    .replace(/[\u200b\ufeff]/g, '')
    .replace(/\r\n?/g, '\n')
    .replace(/^[ \t]*(```|\/\/).*$/gm, '')
    .replace(/[“”]/g, '"');
  if (isStructured(text)) return readStructured(text);
  const long = text.split('\n').findIndex((line) => line.length > MAX_LINE);
  if (long >= 0) return [error(long + 1, msg`this line is too long; put each host on its own line`)];
  return isSshConfig(text) ? readSshConfig(text) : (readTable(text) ?? readLines(text));
}

/** Returns an entry for each address of its ranges, with `user@address:port` split. */
function expand(entry: Entry): Item[] {
  const { line } = entry;
  const words = expandRanges(entry.address, MAX_HOSTS);
  if (words === 'too-many') return [error(line, msg`a document has at most ${MAX_HOSTS} hosts`)];
  if (words === 'invalid') return [error(line, msg`"${show(entry.address)}" is not a valid range`)];
  return words.map((word) => {
    const login = parseLogin(word.replace(/%lo0$/, ''));
    return {
      ...entry,
      address: login?.address ?? word,
      user: login?.user ?? entry.user,
      port: entry.port ?? login?.port,
    };
  });
}

function invalidValue({ address, advertise, user, port }: Entry): Message | undefined {
  // The resolver would read 10.0.1 or 10.0.0.300 as something else than was meant.
  if (!isSshAddress(address) || (/^[\d.-]+$/.test(address) && !isIpAddress(address)))
    return msg`"${show(address.replace(/:.*@/, ':…@'))}" is neither an IP address nor a host name`;
  if (advertise !== undefined && !isIpAddress(advertise))
    return msg`"${show(advertise)}" is not an IP address`;
  if (port !== undefined && !isPort(port)) return msg`"${show(port)}" is not a port from 1 to 65535`;
  return user === undefined || isUserName(user)
    ? undefined
    : msg`"${show(user.replace(/:.*/, ':…'))}" is not a user name`;
}

/** Returns a function that gives each host a unique name: its own, the first label of its DNS name, or docker01, docker02, … */
function namer(
  present: Present,
  entries: readonly Entry[],
): (entry: Entry) => { name: string; isNamed: boolean } {
  const taken = new Set(present.map(({ name }) => name?.toLowerCase()));
  const wanted = new Set(entries.map(({ name }) => name?.toLowerCase()));
  const counts = new Map<string, number>();
  const numbered = (stem: string, digits: number): string => {
    for (;;) {
      counts.set(stem, (counts.get(stem) ?? 0) + 1);
      const name = `${stem}${String(counts.get(stem)).padStart(digits, '0')}`;
      if (!taken.has(name.toLowerCase()) && !wanted.has(name.toLowerCase())) return name;
    }
  };
  return ({ name: given, address }) => {
    const own = [given, isIpAddress(address) ? undefined : address.split('.')[0]].find(
      (word) => word !== undefined && isHostEntryName(word),
    );
    const name =
      own === undefined
        ? numbered('docker', 2)
        : taken.has(own.toLowerCase())
          ? numbered(`${own.slice(0, 56)}-`, 1)
          : own;
    taken.add(name.toLowerCase());
    return { name, isNamed: own !== undefined };
  };
}

function fieldsOf({
  line,
  address,
  advertise,
  user,
  port,
  identity,
  role,
  hasPassword,
  hasSudoPassword,
}: Entry) {
  return {
    line,
    address,
    ...(advertise === undefined || advertise === address ? {} : { advertise }),
    ...(user === undefined ? {} : { user }),
    ...(port === undefined ? {} : { port: Number(port) }),
    ...(identity === undefined ? {} : { identity }),
    ...(hasPassword ? { password: 'prompt' } : {}),
    ...(hasSudoPassword ? { sudoPassword: 'prompt' } : {}),
    ...(role === undefined ? {} : { role }),
  };
}

/** Adds what only the second mention of a host says. */
const merged = (first: Entry, again: Entry): Entry => ({
  ...again,
  ...Object.fromEntries(Object.entries(first).filter(([, value]) => value !== undefined)),
});

/** Reads a list in any of the formats of docs/reference/host-lists.md. Never throws. */
export function parseHostList(text: string, present: Present = []): HostList {
  const known = new Set(present.flatMap(({ address }) => (address ? [canonicalAddress(address)] : [])));
  const entries = new Map<string, Entry>();
  const problems = new Map<string, ListProblem>();
  // One problem of a kind for a line, however many hosts its range has.
  const report = (problem: ListProblem): void => {
    const key = `${problem.line} ${problem.message.template}`;
    if (!problems.has(key)) problems.set(key, problem);
  };
  const add = (entry: Entry): void => {
    const { line, address, name, port = '22' } = entry;
    const invalid = invalidValue(entry);
    const key = `${canonicalAddress(address)} ${port}`;
    const first = entries.get(key);
    // A loopback address with a port of its own is a forwarded port, as Vagrant sets them up.
    if (NOT_A_HOST.test(address) || (isLoopback(address) && port === '22'))
      report(warning(line, msg`skipped ${show(address)}: not the address of another host`));
    else if (invalid !== undefined) report(error(line, invalid));
    else if (known.has(canonicalAddress(address)))
      report(warning(line, msg`skipped ${address}: already in the document`));
    else if (first !== undefined) {
      entries.set(key, merged(first, entry));
      report(warning(line, msg`${address} is already on line ${first.line}`));
    } else {
      entries.set(key, entry);
      if (name !== undefined && !isHostEntryName(name))
        report(warning(line, msg`ignored the name "${show(name)}": use letters, digits, dots and dashes`));
    }
  };
  for (const item of readItems(text)) {
    for (const one of 'address' in item ? expand(item) : [item]) 'address' in one ? add(one) : report(one);
    if (entries.size + present.length > MAX_HOSTS)
      return { hosts: [], problems: [error(item.line, msg`a document has at most ${MAX_HOSTS} hosts`)] };
  }
  const nameOf = namer(present, [...entries.values()]);
  return {
    hosts: [...entries.values()].map((entry) => ({ ...nameOf(entry), ...fieldsOf(entry) })),
    problems: [...problems.values()].sort((a, b) => a.line - b.line),
  };
}
