/**
 * Evaluates an OpenSSH client configuration for one host: the first value obtained for an option is used.
 * `ssh -G` is no substitute, because it would run the commands of `Match exec`.
 */
import { homedir } from 'node:os';
import { isMessage, type Message } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';
import { isIpAddress } from '../../../shared/values/index.js';
import { applies, localUser, type Section } from './match.js';
import type { Block } from './read.js';

export interface Evaluated {
  /** HostName, or the host's name as given. */
  readonly address: string;
  readonly user?: string;
  readonly port?: number;
  /** Key files in order, as written (see {@link expandTokens}); empty for `none`, absent if the configuration names none. */
  readonly identities?: readonly string[];
  /** IdentityAgent as written: a path, `SSH_AUTH_SOCK`, a variable, or `none`. */
  readonly agent?: string;
  /** CertificateFile as written; not supported. */
  readonly certificate?: string;
  /** Offer the server only the keys in `identities`, even if the agent holds others. */
  readonly identitiesOnly: boolean;
  /** ProxyJump, first hop first: `[user@]host[:port]`, as written (see {@link expandTokens}). */
  readonly jump: readonly string[];
  /** ssh would connect through a ProxyCommand, which Raftyard does not run. */
  readonly proxyCommand: boolean;
  /** Blocks that ssh might apply to this host and Raftyard does not, one sentence each. */
  readonly ignored: readonly Message[];
}

/** Each of these options prevents later instances of the other. Source: https://man.openbsd.org/ssh_config#ProxyJump */
const RIVALS: Readonly<Record<string, string>> = { proxyjump: 'proxycommand', proxycommand: 'proxyjump' };

class Evaluation {
  readonly values = new Map<string, string>();
  readonly identities = new Set<string>();
  readonly ignored = new Set<Message>();

  constructor(
    readonly name: string,
    readonly user: string | undefined,
  ) {}

  /** HostName with its tokens replaced. */
  get address(): string {
    const written = this.values.get('hostname') ?? this.name;
    return written.replace(/%([%h])/g, (_, letter: string) => (letter === 'h' ? this.name : '%'));
  }

  /** @param host name for the patterns of Host lines */
  run(blocks: readonly Block[], host: string, final: boolean): void {
    // ssh evaluates the condition once, at the start of the section; the section's own lines do not change the result.
    const decided = new Map<Section, boolean | Message>();
    for (const block of blocks) {
      const asked = {
        host,
        original: this.name,
        address: this.address,
        user: this.user ?? this.values.get('user') ?? localUser(),
        tag: this.values.get('tag') ?? '',
        final,
      };
      const verdicts = block.sections.map((section) => {
        const verdict = decided.get(section) ?? applies(section, asked);
        decided.set(section, verdict);
        return verdict;
      });
      if (verdicts.includes(false)) continue;
      const reasons = verdicts.filter(isMessage);
      for (const reason of reasons) this.ignored.add(reason);
      if (reasons.length === 0) this.#take(block);
    }
  }

  #take({ fields, identities }: Block): void {
    for (const [key, value] of fields)
      if (!this.values.has(key) && !this.values.has(RIVALS[key] ?? '')) this.values.set(key, value);
    for (const path of identities) this.identities.add(path);
  }
}

/** ssh writes out short forms of IPv4 addresses, such as 10.0.11 for 10.0.0.11. URLs have the same forms. */
const inFullForm = (address: string): string =>
  /^[\d.]+$/.test(address) && URL.canParse(`http://${address}`)
    ? new URL(`http://${address}`).hostname
    : address;

export const wantsFinalPass = ({ sections }: Block): boolean =>
  sections.some(
    ({ condition }) =>
      'criteria' in condition && condition.criteria.some(({ name, negated }) => name === 'final' && !negated),
  );

/**
 * Evaluates the blocks for a host name as given on the command line.
 * Source: https://man.openbsd.org/ssh_config
 * @param user login user if already known; used for `Match user`
 */
export function evaluate(blocks: readonly Block[], name: string, user?: string): Evaluated {
  const found = new Evaluation(name, user);
  found.run(blocks, name, false);
  const written = isIpAddress(found.address) ? found.address : found.address.toLowerCase();
  const address = written === name ? written : inFullForm(written);
  if (blocks.some(wantsFinalPass)) {
    found.values.set('hostname', address.replaceAll('%', '%%'));
    found.run(blocks, address, true);
  }
  const { values } = found;
  const given = (key: string): string | undefined => {
    const value = values.get(key);
    return value === undefined || value.toLowerCase() === 'none' ? undefined : value;
  };
  const port = values.get('port');
  const jump = given('proxyjump');
  const login = values.get('user');
  const agent = values.get('identityagent');
  const certificate = given('certificatefile');
  const identities = [...found.identities];
  return {
    address,
    ...defined({ user: login }),
    ...(port === undefined ? {} : { port: Number(port) }),
    ...(identities.length === 0
      ? {}
      : { identities: identities.filter((path) => path.toLowerCase() !== 'none') }),
    ...defined({ agent, certificate }),
    identitiesOnly: /^(yes|true)$/i.test(values.get('identitiesonly') ?? ''),
    jump: jump?.split(',') ?? [],
    proxyCommand: given('proxycommand') !== undefined,
    ignored: [...found.ignored],
  };
}

/** Replaces `~`, `%d`, `%h`, `%n`, `%p`, `%r`, `%u`, `%%` and `${NAME}` as ssh does in paths and in ProxyJump. */
export function expandTokens(
  path: string,
  host: { readonly name: string; readonly address: string; readonly user: string; readonly port: number },
  env: NodeJS.ProcessEnv = process.env,
): string {
  const tokens: Record<string, string> = {
    '%': '%',
    d: homedir(),
    h: host.address,
    n: host.name,
    p: String(host.port),
    r: host.user,
    u: localUser(),
  };
  return path
    .replace(/^~(?=\/|$)/, homedir())
    .replace(/\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g, (whole, name: string) => env[name] ?? whole)
    .replace(/%([%dhnpru])/g, (_whole, letter: string) => tokens[letter] ?? '');
}
