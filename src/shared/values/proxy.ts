/** Selects the HTTP proxy for an address by the rules of Consul's CLI: https://pkg.go.dev/golang.org/x/net/http/httpproxy */

import { insideOf, isIpAddress, isOnThisComputer } from './address.js';

export type Variables = Readonly<Record<string, string | undefined>>;

/** `example.com` covers that name and its subdomains, and `.example.com` only the latter. Entries can also be networks, or have a port. */
function isExempt({ hostname, port, protocol }: URL, noProxy: string): boolean {
  const ownPort = `:${port || (protocol === 'https:' ? 443 : 80)}`;
  const bare = (name: string): string => name.replace(/^\[|\]$/g, '');
  const host = bare(hostname);
  const entries = (noProxy.toLowerCase().match(/[^\s,]+/g) ?? []).map((entry) =>
    bare(entry.endsWith(ownPort) && !isIpAddress(entry) ? entry.slice(0, -ownPort.length) : entry),
  );
  if (entries.includes('*')) return true;
  if (isIpAddress(host)) return insideOf(entries)(host);
  return entries.some((entry) => host === entry || host.endsWith(entry.replace(/^(\*?\.)?/, '.')));
}

/** Returns whether an address would name the proxy's own machine there. */
export function isNeverProxied(address: string): boolean {
  return (
    isOnThisComputer(address) ||
    /(^|\.)localhost\.?$|^0\.0\.0\.0$|^\[::(ffff:7f..:.*)?\]$/.test(new URL(address).hostname)
  );
}

/** Returns whether an address is reached without a proxy, whoever names one. */
export const isDirect = (address: string, variables: Variables): boolean =>
  isNeverProxied(address) || isExempt(new URL(address), variables['NO_PROXY'] || variables['no_proxy'] || '');

/** Returns the variable that names the proxy for an address; undefined if the connection is direct. */
export function proxyVariable(address: string, variables: Variables): string | undefined {
  if (!URL.canParse(address) || isDirect(address, variables)) return undefined;
  const name = new URL(address).protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  return [name, name.toLowerCase()].find((spelling) => variables[spelling]);
}

/** Splits `[SCHEME://][USER:PASSWORD@]HOST[:PORT]`; null if that is no HTTP proxy. */
export function parseProxy(written: string): { readonly origin: string; readonly login?: string } | null {
  try {
    const { origin, username, password, pathname, search, hash } = new URL(
      written.includes('://') ? written : `http://${written}`,
    );
    // With an unescaped `/`, `?` or `#` in the password, the user would be taken for the host.
    if (!/^https?:/.test(origin) || `${pathname}${search}${hash}` !== '/') return null;
    return username === '' ? { origin } : { origin, login: decodeURIComponent(`${username}:${password}`) };
  } catch {
    return null;
  }
}
