/** Login methods for a host, in order. */
import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { AnyAuthMethod, Prompt } from 'ssh2';
import { oneLine } from '../../../shared/clean.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { FILE_KINDS } from '../../../shared/user-files.js';
import { readBytes } from '../../store/input-file.js';
import { chosenAgent } from './agent-keys.js';
import { openKey } from './private-key.js';
import { expandHome } from './references.js';
import type { Route } from './route.js';
import type { Secrets } from './secrets.js';

/** State of the login when the next method is chosen. */
export interface LoginState {
  /** true if the server accepted one method and requires another. */
  readonly partial: boolean;
}

/** A login method, created when its turn comes: secrets are requested only after the host key is verified. */
export interface AuthMethod {
  /** For the error that lists the methods tried. */
  readonly name: Text;
  /** null: not applicable; an error: skipped, and reported if no other method succeeds. */
  make(state: LoginState): Promise<AnyAuthMethod | RaftyardError | null>;
}

/** Key files that ssh tries by default. Source: https://man.openbsd.org/ssh_config#IdentityFile */
const DEFAULT_KEYS = ['id_ed25519', 'id_ecdsa', 'id_rsa'];

/** Creates a login method from a key file; prompts for its passphrase if it has one. @throws RaftyardError auth-failed */
async function keyMethod(host: Host, path: string, secrets: Secrets): Promise<AnyAuthMethod | null> {
  const fail = (message: Message, more: { readonly hint?: Message; readonly cause?: unknown } = {}) =>
    new RaftyardError('auth-failed', message, { host: host.name, ...more });
  let key: Buffer;
  try {
    key = await readBytes(path, FILE_KINDS.keyOrCertificate);
  } catch (cause) {
    throw fail(msg`cannot read the private key ${path}`, {
      hint: msg`${toEnvelope(cause).message}. ${msg`Check ssh.identity in the document.`}`,
      cause,
    });
  }
  let opened = secrets.opened(key) ?? (await openKey(key));
  if ('why' in opened && opened.locked === true) {
    const passphrase = await secrets.passphrase(host, path);
    if (passphrase === null)
      throw fail(msg`the private key ${path} is encrypted, and no passphrase was given`);
    // Another host may have waited for the same passphrase, and opened the key with it.
    opened = secrets.opened(key) ?? (await openKey(key, passphrase));
    if ('why' in opened) secrets.forgetPassphrase(path);
  }
  if ('why' in opened) throw fail(msg`cannot use the private key ${path}: ${opened.why}`);
  // A public key only selects a key in the agent.
  if (!opened.isPrivateKey()) return null;
  secrets.keepOpened(key, opened);
  return { type: 'publickey', username: host.ssh.user, key: opened };
}

/**
 * Returns the user's own keys, if the document names none: those of ~/.ssh/config, or ssh's defaults. One that cannot be used is skipped,
 * and named if the login fails. An encrypted key is tried only if the document has no password, because its passphrase must be typed. A
 * public key alone only selects a key of the agent.
 */
function ownKeys(host: Host, paths: readonly string[], secrets: Secrets): AuthMethod[] {
  return paths
    .filter((path) => existsSync(path))
    .map((path) => ({
      name: msg`key ${path}`,
      make: async () => {
        const opened = await openKey(
          await readBytes(path, FILE_KINDS.keyOrCertificate).catch(() => Buffer.alloc(0)),
        );
        if ('why' in opened && opened.locked === true && host.ssh.password !== undefined) return null;
        return await keyMethod(host, path, secrets).catch((error: unknown) =>
          error instanceof RaftyardError ? error : null,
        );
      },
    }));
}

const PIPES = '\\\\.\\pipe\\';

function windowsPipes(): string[] {
  try {
    return readdirSync(PIPES);
  } catch {
    return [];
  }
}

export interface AgentSocket {
  readonly name: string;
  readonly path: string;
}

/**
 * Returns the agents that ssh would use: the one in SSH_AUTH_SOCK, or on Windows OpenSSH's fixed pipe and PuTTY's (`pageant.USER.HASH`,
 * since PuTTY 0.75).
 */
export function agentSockets(
  env = process.env,
  platform = process.platform,
  pipes = windowsPipes,
): AgentSocket[] {
  const named = env['SSH_AUTH_SOCK'];
  if (named !== undefined && named !== '') return [{ name: 'agent', path: named }];
  if (platform !== 'win32') return [];
  const own = `pageant.${env['USERNAME'] ?? ''}.`.toLowerCase();
  return [
    { name: 'agent', path: `${PIPES}openssh-ssh-agent` },
    ...pipes()
      .filter((pipe) => pipe.toLowerCase().startsWith(own))
      .map((pipe) => ({ name: 'Pageant', path: PIPES + pipe })),
  ];
}

/** Answers the server's own questions (RFC 4256): the first hidden one about a password with the known password. */
function interactive(host: Host, secrets: Secrets, password: () => Promise<string | null>): AuthMethod {
  const { user } = host.ssh;
  const answerOne = async (entry: Prompt, first: boolean): Promise<string> => {
    const hidden = entry.echo !== true;
    if (first && hidden && host.ssh.password !== undefined && /passw|密码/i.test(entry.prompt))
      return (await password()) ?? '';
    const asked = oneLine(entry.prompt) || msg`Answer`;
    return (await secrets.ask(host, msg`${asked} (${user}@${host.address})`)) ?? '';
  };
  return {
    name: 'keyboard-interactive',
    make: async ({ partial }) => {
      // Without a password in the document, this is only a second factor, not a method of its own.
      if (!partial && host.ssh.password === undefined) return null;
      if (!partial && (await password()) === null) return null;
      return {
        type: 'keyboard-interactive',
        username: user,
        prompt: (_name, _instructions, _lang, prompts, finish) => {
          const answers = async (): Promise<string[]> => {
            const given: string[] = [];
            for (const [index, entry] of prompts.entries()) given.push(await answerOne(entry, index === 0));
            return given;
          };
          answers().then(finish, () => finish(prompts.map(() => '')));
        },
      };
    },
  };
}

/**
 * Returns the login methods in order: the document's key, or the agent and the user's own keys; the password; the server's own questions.
 */
export function authMethods(route: Route, secrets: Secrets, folder = join(homedir(), '.ssh')): AuthMethod[] {
  const { host } = route;
  const { user: username, identity } = host.ssh;
  const methods: AuthMethod[] = [];
  if (identity !== undefined)
    methods.push({ name: msg`key ${identity}`, make: () => keyMethod(host, expandHome(identity), secrets) });
  const named = route.agent === null ? [] : [{ name: 'agent', path: route.agent ?? '' }];
  const agents = route.agent === undefined ? agentSockets() : named;
  const own =
    identity === undefined
      ? (route.identities ?? DEFAULT_KEYS.map((name) => join(folder, name)))
      : [expandHome(identity)];
  const only = route.identitiesOnly ? own : undefined;
  if (host.ssh.agent)
    for (const { name, path } of agents)
      methods.push({
        name,
        make: async () => ({ type: 'agent', username, agent: await chosenAgent(path, only) }),
      });
  if (identity === undefined) methods.push(...ownKeys(host, own, secrets));
  const password = (): Promise<string | null> =>
    secrets.get(host, 'password', msg`Password for ${username}@${host.address}`);
  if (host.ssh.password !== undefined)
    methods.push({
      name: msg`password`,
      make: async () => {
        const secret = await password();
        return secret === null ? null : { type: 'password', username, password: secret };
      },
    });
  return [...methods, interactive(host, secrets, password)];
}
