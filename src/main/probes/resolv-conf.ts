/** Parses a resolv.conf, and the lines of /etc/hosts that are read with it. */
import type { ResolverSetup } from '../../shared/doctor/paths/evidence.js';
import { isIpAddress } from '../../shared/values/index.js';

/** Parses Docker's comment `# ExtServers: [host(127.0.0.53) 192.0.2.1]`, where `host` marks a server that it asks in the host's namespace. */
function externalIn(lines: readonly string[]): Pick<ResolverSetup, 'external'> {
  const external = lines
    .flatMap((line) => /^# ExtServers: \[(.+)\]/.exec(line)?.[1]?.split(' ') ?? [])
    .map((word) => ({ address: word.replace(/^host\((.*)\)$/, '$1'), fromHost: word.startsWith('host(') }));
  return external.length > 0 && external.every(({ address }) => isIpAddress(address)) ? { external } : {};
}

const rowsOf = (lines: readonly string[]): string[][] =>
  lines.map((line) =>
    line
      .replace(/[#;].*/, '')
      .trim()
      .toLowerCase()
      .split(/\s+/),
  );

/** Returns the name servers that a file lists. */
export const nameServersIn = (lines: readonly string[]): string[] =>
  rowsOf(lines).flatMap(([key, address = '']) =>
    key === 'nameserver' && isIpAddress(address) ? address : [],
  );

export function parseResolver(lines: readonly string[]): ResolverSetup {
  const rows = rowsOf(lines);
  const valuesOf = (...keys: string[]): string[][] =>
    rows.filter(([key = '']) => keys.includes(key)).map((row) => row.slice(1));
  const nameservers = nameServersIn(lines);
  const options = valuesOf('options').flat();
  return {
    nameservers: nameservers.length === 0 ? ['127.0.0.1'] : nameservers,
    ...externalIn(lines),
    search: (valuesOf('search', 'domain').at(-1) ?? [])
      .map((one) => one.replace(/\.$/, ''))
      .filter((one) => /^[\w.-]+$/.test(one))
      .slice(0, 6),
    ndots: Number(options.findLast((one) => /^ndots:\d+$/.test(one))?.slice('ndots:'.length) ?? 1),
    rotate: options.includes('rotate'),
    pinned: rows.flatMap(([address = '', ...names]) =>
      isIpAddress(address) ? names.map((name) => ({ name, address })) : [],
    ),
  };
}
