/** Reads the host lists that people already have. It never invents a host or a user: what it does not understand is a problem with its line. */
import { clean } from '../../clean.js';
import { groupBy } from '../../group-by.js';
import { type Message, msg } from '../../text/message.js';
import type { HostFields, Role } from '../../topology/index.js';
import { show } from '../../topology/text.js';
import { defined } from '../../values/defined.js';
import {
  expandRanges,
  isHostEntryName,
  isIpAddress,
  isPort,
  isSshAddress,
  isUserName,
  MAX_HOSTS,
  MAX_TEXT,
  parseLogin,
} from '../../values/index.js';
import { isForwarded } from './advertise.js';
import { type Entry, error, type Item, type ListProblem, warning } from './entries.js';
import { readLines } from './lines.js';
import { loginKey, Machines } from './machines.js';
import { DEFAULT_DATACENTER } from './new-document.js';
import { countInRanges, MAX_IN_RANGES, TOO_MANY_IN_RANGES } from './range-limit.js';
import { nodeRules } from './rules.js';
import { isSshConfig, readSshConfig } from './ssh.js';
import { isStructured, readStructured } from './structured.js';
import { readBlocks, readTable } from './table.js';

export type { ListProblem } from './entries.js';

export interface ListedHost extends HostFields {
  readonly line: number;
  /** False if the list has only an IP address, and `name` was generated. */
  readonly isNamed: boolean;
  readonly role?: Role;
  /** A role in the list that means nothing for Consul, if the host has no other. */
  readonly otherRole?: string;
  readonly datacenter?: string;
}

export interface HostList {
  readonly hosts: readonly ListedHost[];
  readonly problems: readonly ListProblem[];
}

/** Hosts that a document already has: their names are avoided, and their addresses skipped. */
export type Present = readonly {
  readonly name: string | undefined;
  readonly address: string | undefined;
  readonly port?: number;
  readonly advertise?: string | undefined;
}[];

const MAX_LINE = 4096;
/** Names and addresses that /etc/hosts has for other purposes than hosts. */
const NOT_A_HOST =
  /^(localhost\.|broadcasthost$|169\.254\.)|^(0\.0\.0\.0|255\.255\.255\.255|::)$|^(ff0.|fe00|fe80):/i;

function readItems(given: string): Item[] {
  if (given.length > MAX_TEXT) return [error(1, msg`the list is larger than 4 MiB`)];
  // Zeros at the end are padding. One within the text may stand for a lost character, or join two values when it is dropped.
  const zero = given.indexOf('\0');
  if (zero >= 0 && /[^\s\0]/.test(given.slice(zero))) {
    const line = given.slice(0, zero).split(/\r\n?|\n/).length;
    return [error(line, msg`this line contains a NUL byte; remove it, or save the list again as plain text`)];
  }
  // NFKC turns full-width digits and punctuation and non-breaking spaces into plain ones.
  const text = clean(given.replace(/\r\n?/g, '\n'))
    .normalize('NFKC')
    .replace(/\u200b/g, '')
    .replace(/^[ \t]*(```|\/\/).*$/gm, '')
    .replace(/[│┃║]/g, '|')
    .replace(/[\u2500-\u257f]/g, '-')
    .replace(/[“”]/g, '"');
  if (countInRanges(text) > MAX_IN_RANGES) return [TOO_MANY_IN_RANGES];
  if (isStructured(text)) return readStructured(text);
  const long = text.split('\n').findIndex((line) => line.length > MAX_LINE);
  if (long >= 0)
    return [
      error(long + 1, msg`this line has more than ${MAX_LINE} characters; put each host on its own line`),
    ];
  return isSshConfig(text) ? readSshConfig(text) : (readBlocks(text) ?? readTable(text) ?? readLines(text));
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
  // By itself, a number is more likely a stray cell than an alias of ~/.ssh/config.
  const isAlias = (user ?? advertise) !== undefined && !/\..*\./.test(address);
  // The resolver would read 10.0.1 or 10.0.0.300 as something else than was meant.
  if (!isSshAddress(address) || (/^[\d.-]+$/.test(address) && !isIpAddress(address) && !isAlias))
    return msg`"${show(address.replace(/:.*@/, ':…@'))}" is neither an IP address nor a host name`;
  if (advertise !== undefined && !isIpAddress(advertise))
    return msg`"${show(advertise)}" is not an IP address`;
  if (port !== undefined && !isPort(port)) return msg`"${show(port)}" is not a port from 1 to 65535`;
  return user === undefined || (isUserName(user) && !isIpAddress(user))
    ? undefined
    : msg`"${show(user.replace(/:.*/, ':…'))}" is not a user name`;
}

const firstLabel = (address: string): string | undefined =>
  isIpAddress(address) || /^(localhost|[\d.]+)$/.test(address) ? undefined : address.split('.')[0];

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
    const own = [given, firstLabel(address)].find((word) => word !== undefined && isHostEntryName(word));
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
  otherRole,
  datacenter,
  hasPassword,
  hasSudoPassword,
}: Entry) {
  return {
    line,
    address,
    ...(advertise === undefined || advertise === address ? {} : { advertise }),
    ...defined({ user }),
    ...(port === undefined ? {} : { port: Number(port) }),
    ...defined({ identity }),
    ...(hasPassword ? { password: 'prompt' } : {}),
    ...(hasSudoPassword ? { sudoPassword: 'prompt' } : {}),
    ...defined({ role, otherRole, datacenter }),
  };
}

/** Returns the name that a host with this address would get. */
export const nameFor = (address: string, present: Present): string =>
  namer(present, [])({ line: 1, address }).name;

/** `consul members` and `consul operator raft list-peers` print these after each address. */
const CONSUL_PORT = /^830[012]$/;

/** Adds an entry to the machines, unless it is invalid or not a further host. @param known logins of the document's hosts */
function add(entry: Entry, machines: Machines, known: ReadonlySet<string>): ListProblem[] {
  const { line, address, port = '22' } = entry;
  if (CONSUL_PORT.test(port) && !isForwarded(address))
    return [
      warning(line, msg`ignored the port ${port}, which is Consul's and not that of SSH`),
      ...add({ ...entry, port: undefined }, machines, known),
    ];
  // A loopback address with a port of its own is a forwarded port, as Vagrant sets them up.
  if (
    NOT_A_HOST.test(address) ||
    entry.name?.endsWith('.docker.internal') ||
    (isForwarded(address) && port === '22')
  )
    return [warning(line, msg`skipped ${show(address)}: not the address of another host`)];
  const invalid = invalidValue(entry);
  if (invalid !== undefined) return [error(line, invalid)];
  if (known.has(loginKey(address, port)))
    return [warning(line, msg`skipped ${address}: already in the document`)];
  const repeated = machines.add(entry);
  return repeated === undefined ? [] : [repeated];
}

function nameProblems({ line, address, name = firstLabel(address) }: Entry, given: string): ListProblem[] {
  if (name === undefined || name === given) return [];
  return [
    warning(
      line,
      isHostEntryName(name)
        ? msg`named ${address} ${given}, because another host is named ${name}`
        : msg`ignored the name "${show(name)}": use letters, digits, dots and dashes`,
    ),
  ];
}

/** If only some hosts name a datacenter, the others are in the first one; or in Consul's default, if both have servers. */
function defaultDatacenter(entries: readonly Entry[]): string | undefined {
  const first = entries.find(({ datacenter }) => datacenter !== undefined)?.datacenter;
  const hasServers = (name: string | undefined): boolean =>
    entries.some(({ role, datacenter }) => role === 'server' && datacenter === name);
  return first !== undefined && hasServers(first) && hasServers(undefined) ? DEFAULT_DATACENTER : first;
}

/** One problem of a kind for a line with a range, however many hosts that has. */
function distinct(problems: readonly ListProblem[], text: string): ListProblem[] {
  const ranges = text.split(/\r\n?|\n/).map((line) => /\[\w*[:-]\w+(:\d+)?\]/.test(line));
  const kinds = groupBy(
    problems,
    ({ line, message }) => `${line} ${ranges[line - 1] ? message.template : JSON.stringify(message)}`,
  );
  return [...kinds.values()].map(([first]) => first).sort((a, b) => a.line - b.line);
}

/**
 * Reads a list in any of the formats of docs/reference/host-lists.md. Never throws.
 * @param options.isChosen the user named each host for this cluster, so none is skipped for its name
 */
export function parseHostList(text: string, present: Present = [], { isChosen = false } = {}): HostList {
  const known = new Set(
    present.flatMap(({ address, port, advertise }) =>
      address ? [loginKey(address, port), loginKey(address), loginKey(advertise ?? address)] : [],
    ),
  );
  const machines = new Machines();
  const problems: ListProblem[] = [];
  const items = readItems(text);
  const classify = nodeRules(
    items.filter((item) => 'address' in item),
    isChosen,
  );
  for (const item of items.flatMap((one) => ('address' in one ? classify(one) : one))) {
    for (const one of 'address' in item ? expand(item) : [item])
      problems.push(...('address' in one ? add(one, machines, known) : [one]));
    if (machines.size + present.length > MAX_HOSTS)
      return { hosts: [], problems: [error(item.line, msg`a document has at most ${MAX_HOSTS} hosts`)] };
  }
  const { entries } = machines;
  const nameOf = namer(present, entries);
  const usual = defaultDatacenter(entries);
  const hosts = entries.map((entry) => {
    const named = nameOf(entry);
    problems.push(...nameProblems(entry, named.name));
    if (entry.datacenter === undefined && usual !== undefined)
      problems.push(warning(entry.line, msg`${named.name} has no datacenter, and was put in ${usual}`));
    return { ...named, ...fieldsOf({ ...entry, datacenter: entry.datacenter ?? usual }) };
  });
  return { hosts, problems: distinct(problems, text) };
}
