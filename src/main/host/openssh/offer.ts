/** Suggests this computer's `ssh` when the built-in client fails for lack of a feature that `ssh` has. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { type ErrorCode, RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { decodeLeniently, FILE_KINDS } from '../../../shared/user-files.js';
import { readBytesSync } from '../../store/input-file.js';
import { expandHome } from '../ssh/references.js';
import type { Route } from '../ssh/route.js';

/** Failures that another client may not have. */
const OF_THE_CLIENT: ReadonlySet<ErrorCode> = new Set(['host-unreachable', 'timeout', 'auth-failed']);

/** Keys on a security key that ssh tries by default. Source: https://man.openbsd.org/ssh_config#IdentityFile */
const DEFAULT_KEYS = ['id_ecdsa_sk', 'id_ed25519_sk'];

/** Returns the first key on a security key that ssh would try. */
function securityKey({ host, identities }: Partial<Route>, folder: string): string | undefined {
  const named = host?.ssh.identity;
  const own = identities ?? DEFAULT_KEYS.map((name) => join(folder, name));
  const paths = named === undefined ? own : [expandHome(named)];
  return paths.find((path) => {
    try {
      const key = readBytesSync(`${path.replace(/\.pub$/, '')}.pub`, FILE_KINDS.keyOrCertificate);
      return decodeLeniently(key).startsWith('sk-');
    } catch {
      return false;
    }
  });
}

/**
 * Returns the error of a login, with the offer if the host's configuration has settings that the built-in client does not use.
 * @param platform Windows' OpenSSH cannot share one connection
 */
export function withOffer(
  error: unknown,
  route: Partial<Route>,
  platform: NodeJS.Platform = process.platform,
  folder = join(homedir(), '.ssh'),
): unknown {
  if (!(error instanceof RaftyardError) || !OF_THE_CLIENT.has(error.code) || platform === 'win32')
    return error;
  const { code, text, cause, ...more } = error;
  const offered = { ...more, cause, remedy: 'openssh' } as const;
  if (route.hint !== undefined || route.certificate !== undefined)
    return new RaftyardError(code, text, offered);
  const key = code === 'auth-failed' ? securityKey(route, folder) : undefined;
  if (key === undefined) return error;
  const hint = msg`${key} is on a security key, which only this computer’s ssh can use (ssh.client: openssh).`;
  return new RaftyardError(code, text, { ...offered, hint });
}
