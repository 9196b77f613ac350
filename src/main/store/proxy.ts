/** Chooses the proxy for a request from this computer. */
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { isDirect, parseProxy, proxyVariable } from '../../shared/values/proxy.js';

export interface WebProxy {
  readonly origin: string;
  /** `USER:PASSWORD` */
  login?: string;
  /** The variable or setting that names it. */
  readonly source: string;
}

/** The proxy could not be reached, or refused the request with a status. */
export class ProxyError extends Error {
  /** Of the connection's error. */
  readonly code: string | undefined;

  constructor(
    readonly proxy: string,
    readonly status: number | undefined,
    cause?: NodeJS.ErrnoException,
  ) {
    super(status === undefined ? cause?.message || cause?.code : `HTTP ${status}`);
    this.code = cause?.code;
  }
}

/** Like Consul's CLI, this takes a login without a colon for a user without a password. */
export const basicHeader = (name: string, login: string | undefined): Record<string, string> =>
  login === undefined
    ? {}
    : { [name]: `Basic ${Buffer.from(login.includes(':') ? login : `${login}:`).toString('base64')}` };

/** @throws RaftyardError usage for a proxy that cannot be used, because a direct request would bypass it */
export function namedProxy(source: string, written: string): WebProxy {
  const parsed = parseProxy(written);
  if (parsed !== null) return { ...parsed, source };
  throw new RaftyardError('usage', msg`${source} does not name an HTTP proxy`, {
    hint: msg`Use the form http://[USER:PASSWORD@]HOST:PORT, and percent-encode special characters. SOCKS is not supported.`,
  });
}

/** Returns the proxy that the environment names for an address. @throws like {@link namedProxy} */
export function environmentProxy(address: string): WebProxy | undefined {
  const variable = proxyVariable(address, process.env);
  return variable === undefined ? undefined : namedProxy(variable, process.env[variable] ?? '');
}

/** Returns the system's choices for an address, as a PAC file writes them: `PROXY a:8080; DIRECT`. */
let systemChoices = async (_address: string): Promise<string> => 'DIRECT';

export function setSystemProxy(choices: typeof systemChoices): void {
  systemChoices = choices;
}

/** Prefers the environment's proxy to the system's, because only it can have a login. @throws like {@link namedProxy} */
export async function proxyFor(address: string): Promise<WebProxy | undefined> {
  const named = environmentProxy(address);
  if (named !== undefined || isDirect(address, process.env)) return named;
  const choices = await systemChoices(address);
  const [, kind, place] = /(?:^|;) *(DIRECT|PROXY|HTTPS)\b *([^;]*)/.exec(choices) ?? [];
  if (kind === 'DIRECT') return undefined;
  if (kind !== undefined) return namedProxy('system', `${kind === 'HTTPS' ? 'https' : 'http'}://${place}`);
  throw new RaftyardError('usage', msg`the system's proxy uses SOCKS, which is not supported`);
}
