/** Classifies the arguments of Consul's own command line. Pure. Source: https://developer.hashicorp.com/consul/commands */
import { RaftyardError } from '../../errors.js';
import { quote } from '../../shell/quote.js';
import { type Message, msg, suggest } from '../../text/index.js';
import { firstOperand } from './consul-files.js';

const under = (group: string, names: string): string[] => names.split(' ').map((name) => `${group} ${name}`);
const ACL_OBJECTS = under('acl', 'auth-method binding-rule policy role token');

/** Subcommands that change nothing, whatever their arguments. */
const READS: ReadonlySet<string> = new Set([
  ...['info', 'keygen', 'members', 'monitor', 'rtt', 'validate', 'version'],
  ...under('catalog', 'datacenters nodes services'),
  ...under('config', 'list read'),
  ...under('intention', 'check get list match'),
  ...under('kv', 'export get'),
  ...under('operator autopilot', 'get-config state'),
  ...under('operator raft', 'list-peers'),
  ...under('operator usage', 'instances'),
  ...under('peering', 'exported-services list read'),
  ...under('services', 'exported-services'),
  ...under('snapshot', 'decode inspect'),
]);

/** The other known subcommands: they write, start programs, or need more than the read token. */
const WRITES: readonly string[] = [
  ...['agent', 'debug', 'event', 'exec', 'force-leave', 'join', 'keyring', 'leave', 'lock'],
  ...['login', 'logout', 'maint', 'reload', 'watch'],
  ...under('acl', 'bootstrap set-agent-token translate-rules'),
  ...under('acl templated-policy', 'list preview read'),
  ...under('acl token', 'clone'),
  ...ACL_OBJECTS.flatMap((object) => under(object, 'create delete list read update')),
  ...under('config', 'delete write'),
  ...under('connect', 'envoy expose proxy redirect-traffic'),
  ...under('connect ca', 'get-config set-config'),
  ...under('intention', 'create delete'),
  ...under('kv', 'delete import put'),
  ...under('operator autopilot', 'set-config'),
  ...under('operator raft', 'remove-peer transfer-leader'),
  ...under('peering', 'delete establish generate-token'),
  ...under('services', 'deregister export register'),
  ...under('resource', 'apply delete list read'),
  ...under('snapshot', 'agent restore save'),
  ...under('operator', 'utilization'),
  ...under('tls', 'ca cert').map((group) => `${group} create`),
  ...under('troubleshoot', 'proxy upstreams'),
];

const COMMANDS: ReadonlySet<string> = new Set([...READS, ...WRITES]);
const isGroup = (name: string): boolean => [...COMMANDS].some((one) => one.startsWith(`${name} `));

/** Subcommands that would break what Raftyard protects, with the alternative. */
const REFUSED: Readonly<Record<string, Message>> = {
  agent: msg`Add the node to the document and apply it${suggest('apply')}.`,
  leave: msg`Remove the node from the document and apply it${suggest('apply')}, or use raftyard restart. Both check the quorum first.`,
  'snapshot restore': msg`Use raftyard snapshot restore, which keeps the cluster’s tokens valid.`,
};

const ON_THE_HOST = msg`Run it on the host with docker exec and a token from raftyard token FILE, then fetch the result with docker cp.`;
const WITHOUT_CLUSTER = msg`It needs no cluster: run it with a consul program on this computer. With secure.tls, Raftyard issues the agents’ certificates.`;

/** Subcommands whose result is a file, with the alternative. */
const WRITE_FILES: Readonly<Record<string, (operand: string) => Message>> = {
  'snapshot save': (path) =>
    msg`Use raftyard snapshot save FILE --out ${quote(path)}, which saves it on this computer.`,
  'snapshot agent': () => msg`Schedule snapshots with the document’s snapshots key.`,
  debug: () => ON_THE_HOST,
  'operator utilization': () => ON_THE_HOST,
  login: () => msg`Run it where the token is needed, or create a temporary token with raftyard token FILE.`,
  'tls ca create': () => WITHOUT_CLUSTER,
  'tls cert create': () => WITHOUT_CLUSTER,
};

/** Flags that would put a token into a process list, or change the connection that carries the cluster's token. */
const OWN_FLAG = /^--?(token|token-file|http-addr|ca-file|ca-path|client-cert|client-key)(=|$)/;
const HELP = /^--?(h|help)$/;

export interface ConsulCall {
  /** The subcommand, such as `kv put`; empty if it is unknown. It holds no argument, so it is safe to record. */
  readonly name: string;
  readonly readOnly: boolean;
  /** Whether the command may read standard input. Others must leave it alone, for the shell loop around them. */
  readonly readsInput: boolean;
  /** Whether its arguments ask for standard input. */
  readonly needsInput: boolean;
  /** Whether the agent keeps the command's token, to update the catalog later. */
  readonly leavesToken: boolean;
}

/** Returns whether all arguments are flags; `switches` are those without a value. */
function onlyFlags(args: readonly string[], switches: RegExp): boolean {
  for (let at = 0; at < args.length; at += 1) {
    const flag = args[at] ?? '';
    if (!/^--?[a-z]/.test(flag)) return false;
    if (!flag.includes('=') && !switches.test(flag)) at += 1;
  }
  return true;
}

function isReadOnly(name: string, rest: readonly string[]): boolean {
  const [first = ''] = rest;
  if (READS.has(name) || (rest.length === 1 && HELP.test(first))) return true;
  if (name === '') return rest.length === 0 || (rest.length === 1 && /^--?(v|version)$/.test(first));
  // Without a handler, `watch` prints the current value.
  if (name === 'watch') return onlyFlags(rest, /^--?(shell|stale)$/);
  // A group prints its help, and `maint` lists what is in maintenance.
  return rest.length === 0 && (name === 'maint' || isGroup(name));
}

/**
 * Classifies the arguments after `consul`. An unknown subcommand counts as writing.
 * @throws RaftyardError usage for a subcommand or flag that Raftyard does not pass on
 */
export function consulCall(args: readonly string[]): ConsulCall {
  const words: string[] = [];
  for (const word of args) {
    const longer = [...words, word].join(' ');
    if (word.includes(' ') || !(COMMANDS.has(longer) || isGroup(longer))) break;
    words.push(word);
  }
  const name = words.join(' ');
  const rest = args.slice(words.length);
  const [, flag] = args.map((one) => OWN_FLAG.exec(one)).find((found) => found !== null) ?? [];
  if (flag !== undefined)
    throw new RaftyardError('usage', msg`-${flag} is not passed on to Consul`, {
      hint: msg`Raftyard supplies the address and the token. Select the agent with --node.`,
    });
  const readOnly = isReadOnly(name, rest);
  const hint = REFUSED[name];
  if (hint !== undefined && !readOnly)
    throw new RaftyardError('usage', msg`Raftyard does not run consul ${name}`, { hint });
  const instead = readOnly ? undefined : WRITE_FILES[name]?.(args[firstOperand(name, args)] ?? 'ARCHIVE');
  if (instead !== undefined)
    throw new RaftyardError('usage', msg`consul ${name} would leave its result in the agent’s container`, {
      hint: instead,
    });
  const needsInput =
    (name === 'resource apply' && rest.length === 0) ||
    rest.some((one) => /(^|=)-$|\/dev\/stdin|^--?pass-stdin/.test(one));
  const startsMaintenance = name === 'maint' && rest.some((one) => /^--?enable(=|$)/.test(one));
  const leavesToken = !readOnly && (name === 'services register' || startsMaintenance);
  return { name, readOnly, needsInput, leavesToken, readsInput: needsInput || !COMMANDS.has(name) };
}
