/** Reads a host's addresses, listening sockets and routes. The scripts need the shell function `lines`. */
import { cleanField } from '../../shared/clean.js';
import type { ListenerFacts, ReachableFacts } from '../../shared/plan/facts.js';
import { canonicalAddress, isLinkLocal, isLoopback, isPrivateAddress } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';
import { parseListening } from '../host/sockets.js';

/** Prints the host's addresses, and keeps the output of `ip` in `own_addresses` for the firewall's script. */
export const ADDRESSES_SCRIPT = `if command -v ip >/dev/null 2>&1; then own_addresses=$(ip -o addr show 2>/dev/null); lines addr "$own_addresses"
else for address in $(hostname -I 2>/dev/null); do echo "plain-addr=$address"; done; fi`;

/**
 * Prints the host's listening sockets: from ss (before iproute2 4.5 without `-H`), else from netstat, else from the kernel, which does not
 * report the programs.
 */
export const LISTENERS_SCRIPT = `found=$(ss -H -lntup 2>/dev/null || ss -lntup 2>/dev/null)
if [ -n "$found" ]; then lines ss "$found"; exit; fi
found=$(netstat -lntup 2>/dev/null || netstat -lntu 2>/dev/null)
if [ -n "$found" ]; then lines netstat "$found"; exit; fi
for protocol in tcp tcp6 udp udp6; do
  lines "proc-$protocol" "$(sed 1d "/proc/net/$protocol" 2>/dev/null)"
done`;

/** Parses `ip -o addr`; omits loopback and link-local addresses. */
export function parseAddresses(all: Sections): ReachableFacts['addresses'] {
  const found: { interface: string; address: string; private: boolean }[] = [];
  const add = (name: string, address: string): void => {
    if (isLoopback(address) || isLinkLocal(address)) return;
    found.push({ interface: name, address, private: isPrivateAddress(address) });
  };
  for (const line of all.get('addr') ?? []) {
    const match = /^\d+:\s+(\S+)\s+inet6?\s+([0-9a-fA-F.:]+)/.exec(line);
    if (match?.[1] !== undefined && match[2] !== undefined) add(match[1].replace(/@.*$/, ''), match[2]);
  }
  for (const address of all.get('plain-addr') ?? []) {
    if (/^[0-9a-fA-F.:]+$/.test(address)) add('', address);
  }
  return found;
}

const portOf = (text: string): { address: string; port: number } | null => {
  const at = text.lastIndexOf(':');
  const port = Number(text.slice(at + 1));
  if (at < 0 || !Number.isInteger(port) || port <= 0 || port > 65535) return null;
  const address = text
    .slice(0, at)
    // The interface follows the brackets or, in older versions of ss, is inside them.
    .replace(/%.*$/, '')
    .replace(/^\[|\]$/g, '');
  return { address: address === '' ? '*' : address, port };
};

/** States of sockets without a peer: LISTEN, and CLOSE for UDP. https://docs.kernel.org/networking/proc_net_tcp.html */
const KERNEL_STATES = { tcp: '0A', udp: '07' } as const;

/** Parses lines of /proc/net/tcp and similar files, `0: 0100007F:2134 00000000:0000 0A …`. */
function kernelListeners(all: Sections): ListenerFacts[] {
  return (['tcp', 'udp'] as const).flatMap((protocol) =>
    [protocol, `${protocol}6`].flatMap((name) =>
      (all.get(`proc-${name}`) ?? []).flatMap((line) => {
        const [, local = '', , state] = line.trim().split(/\s+/);
        const place = state === KERNEL_STATES[protocol] ? parseListening(local) : undefined;
        return place === undefined ? [] : { protocol, ...place };
      }),
    ),
  );
}

/** Parses `ss -lntup` with or without its header, else `netstat -lntup`, else the kernel's lists. */
export function parseListeners(all: Sections): ListenerFacts[] {
  const found: ListenerFacts[] = [];
  const add = (protocol: string, local: string, process: string | undefined): void => {
    const at = portOf(local);
    if (at === null || !/^(tcp|udp)/.test(protocol)) return;
    const name = process === undefined ? '' : cleanField(process, 40);
    found.push({
      protocol: protocol.startsWith('tcp') ? 'tcp' : 'udp',
      ...at,
      ...(name === '' ? {} : { process: name }),
    });
  };
  for (const line of all.get('ss') ?? []) {
    const [protocol = '', , , , local = ''] = line.trim().split(/\s+/);
    add(protocol, local, /users:\(\("([^"]*)"/.exec(line)?.[1]);
  }
  for (const line of all.get('netstat') ?? []) {
    const fields = line.trim().split(/\s+/);
    add(fields[0] ?? '', fields[3] ?? '', /\s\d+\/(\S+)/.exec(line)?.[1]);
  }
  found.push(...kernelListeners(all));
  return found;
}

/** Returns the source addresses in the output of `ip -o route get`, by canonical destination address. */
export function parseSources(lines: readonly string[] = []): ReadonlyMap<string, string> {
  return new Map(
    lines.flatMap((line) => {
      const [, towards] = /^(?:[a-z]+ )?([0-9a-fA-F.:]+) /.exec(line) ?? [];
      const [, source] = /\ssrc ([0-9a-fA-F.:]+)/.exec(line) ?? [];
      return towards === undefined || source === undefined
        ? []
        : [[canonicalAddress(towards), source] as const];
    }),
  );
}
