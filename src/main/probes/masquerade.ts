/** Reads whether a host gives its own address to the packets of other machines. The script needs root and the shell function `lines`. */

import { DEFAULT_BRIDGE } from '../../shared/desired/discovered.js';
import { GATEWAY_BRIDGE, isGeneratedBridge } from '../../shared/shell/bridge-rules.js';
import { isLoopback, sameAddress, withoutHostPrefix } from '../../shared/values/index.js';
import type { Sections } from '../host/script-sections.js';

/** firewalld keeps its rules in nftables, also on a host that has only that library for Python. */
export const MASQUERADE_SCRIPT = `if [ "$(id -u)" = 0 ]; then
  echo masquerade-read=yes
  for save in iptables-save iptables-legacy-save; do
    lines masquerade-4 "$("$save" 2>/dev/null | grep -E -e '-j (MASQUERADE|SNAT)')"
    lines masquerade-6 "$("ip6\${save#ip}" 2>/dev/null | grep -E -e '-j (MASQUERADE|SNAT)')"
  done
  lines masquerade-nft "$({
    if command -v nft >/dev/null; then
      nft -nn -t list ruleset || nft -nn list ruleset
    elif [ -d /run/firewalld ]; then
      python3 -I -c 'import nftables; print(nftables.Nftables().cmd("list ruleset")[1])'
    fi
  } 2>/dev/null | grep -E '^table |[[:space:]](masquerade|snat)([[:space:]]|$)')"
fi`;

/** What a rule that changes source addresses applies to. */
interface Match {
  readonly families: readonly (4 | 6)[];
  readonly source: string | undefined;
  readonly destination: string | undefined;
  /** The interface through which packets leave, or the one through which they do not. */
  readonly towards: string | undefined;
  readonly notTowards: string | undefined;
  readonly isFromHost: boolean;
}

const found = (pattern: RegExp, rule: string): string | undefined => pattern.exec(rule)?.[1];

const ofIptables = (rule: string, family: 4 | 6): Match => ({
  families: [family],
  source: found(/(?<! !) -s (\S+)/, rule),
  destination: found(/(?<! !) -d (\S+)/, rule),
  towards: found(/(?<! !) -o (\S+)/, rule),
  notTowards: found(/ ! -o (\S+)/, rule),
  isFromHost: /(?<! !) --src-type LOCAL /.test(rule),
});

function ofNft(lines: readonly string[]): Match[] {
  let table = '';
  return lines.flatMap((line): Match[] => {
    if (line.startsWith('table ')) table = line;
    const rule = line.replace(/ comment ".*/, '').replace(/\bct status (!= )?\S+/, '');
    if (!/\s(masquerade|snat)(\s|$)/.test(rule) || / docker-bridges /.test(table)) return [];
    const is4 = table.startsWith('table ip ') || /\bip [sd]addr |nfproto (ipv4|2)\b|snat ip /.test(rule);
    const is6 = table.startsWith('table ip6 ') || /\bip6 [sd]addr |nfproto (ipv6|10)\b|snat ip6 /.test(rule);
    return [
      {
        families: is4 === is6 ? [4, 6] : [is4 ? 4 : 6],
        source: found(/\bip6? saddr ([\da-f.:/]+)\s/, rule),
        destination: found(/\bip6? daddr ([\da-f.:/]+)\s/, rule),
        towards: found(/\boif(?:name)? "([^"]+)"/, rule),
        notTowards: found(/\boif(?:name)? != "([^"]+)"/, rule),
        isFromHost: /\bfib saddr type (local|2)\b/.test(rule),
      },
    ];
  });
}

/**
 * Returns the IP versions in which the host masquerades for other machines: none for a plain Docker host, and undefined without root.
 * @param bridges Docker's bridges that have a name of their own
 * @param addresses the host's own
 */
export function parseMasquerade(
  all: Sections,
  bridges: readonly string[] = [],
  addresses: readonly string[] = [],
): (4 | 6)[] | undefined {
  if (!all.has('masquerade-read')) return undefined;
  const isDockers = (name = ''): boolean =>
    isGeneratedBridge(name) || [DEFAULT_BRIDGE, GATEWAY_BRIDGE, ...bridges].includes(name);
  const isOwn = (source: string): boolean =>
    isLoopback(source.replace(/\/.*/, '')) ||
    addresses.some((one) => sameAddress(one, withoutHostPrefix(source)));
  /** The last case is Docker's rule for a container that calls its own published port. */
  const isForHost = ({ source, destination, towards, notTowards, isFromHost }: Match): boolean =>
    isFromHost ||
    towards === 'lo' ||
    isDockers(towards) ||
    (source !== undefined &&
      (isOwn(source) ||
        isDockers(notTowards) ||
        (source === destination && !withoutHostPrefix(source).includes('/'))));
  const rules = [
    ...([4, 6] as const).flatMap((family) =>
      (all.get(`masquerade-${family}`) ?? []).map((rule) => ofIptables(rule, family)),
    ),
    ...ofNft(all.get('masquerade-nft') ?? []),
  ].filter((rule) => !isForHost(rule));
  return ([4, 6] as const).filter((family) => rules.some(({ families }) => families.includes(family)));
}
