/** Addresses with a port or a user: `10.0.0.1:8300`, `[fd00::11]:8300`, `root@gate.example:2222`. */
import { canonicalAddress, isIpAddress } from './address.js';
import { isHostName, isSshAlias } from './names.js';

/** Consul's default port for Raft and other RPC to servers. */
export const RPC_PORT = 8300;

/** Returns whether a text is a port number. */
export const isPort = (text: string): boolean =>
  /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535;

/** Returns an address as required in URLs and before a port: IPv6 in brackets. */
export const bracketed = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** Joins address and port: `10.0.0.1:8300`, `[fd00::11]:8300`. */
export const endpoint = (address: string, port: number | string): string => `${bracketed(address)}:${port}`;

export interface Endpoint {
  readonly address: string;
  /** Digits as written; use {@link isPort} to validate them. */
  readonly port?: string;
}

const ENDPOINT = /^(?:\[([^\]\s]*:[^\]\s]*)\]|([^:\s[\]]+))(?::(\d+))?$/;

/** Parses `address[:port]`, IPv6 in brackets; undefined for any other form. Does not validate the address. */
export function parseEndpoint(text: string): Endpoint | undefined {
  const [, six, other, port] = ENDPOINT.exec(text) ?? [];
  const address = six ?? other;
  return address === undefined ? undefined : { address, ...(port === undefined ? {} : { port }) };
}

/**
 * Returns the address of an endpoint in its canonical form; empty for an empty text, such as an unknown leader.
 *
 * `[fd00::11]:8300` → `fd00::11`
 */
export const addressOf = (text: string): string => canonicalAddress(parseEndpoint(text)?.address ?? text);

export interface Login extends Endpoint {
  readonly user?: string;
}

/**
 * Parses `[user@]address[:port]` and `ssh://[user@]address[:port]` as ssh does: the last @ ends the user, and a URI may encode characters
 * of it (`%40`). An IPv6 address without a port needs no brackets. undefined for any other form; validates neither user nor address.
 */
export function parseLogin(text: string): Login | undefined {
  const uri = /^ssh:\/\/(.*?)\/?$/i.exec(text)?.[1];
  const login = uri ?? text;
  const at = login.lastIndexOf('@');
  const written = login.slice(0, Math.max(0, at));
  const user = uri === undefined ? written : decoded(written);
  const rest = login.slice(at + 1);
  const place = isIpAddress(rest) ? { address: rest } : parseEndpoint(rest);
  if (place === undefined || at === 0 || /\s/.test(user)) return undefined;
  return { ...place, ...(at < 0 ? {} : { user }) };
}

const decoded = (text: string): string => {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
};

/** Returns whether a text is an address for ssh: an IP address, a host name, or an alias of ~/.ssh/config. */
export const isSshAddress = (text: string): boolean =>
  isIpAddress(text) || isHostName(text) || isSshAlias(text);
