/** Reads a host's tunnel. No private key leaves the host, and only well-formed values come back. */

import { HAS_DRIVER } from '../../../shared/capabilities/tunnel/desired/commands.js';
import type { TunnelLayout } from '../../../shared/capabilities/tunnel/desired/files.js';
import type { TunnelPeer } from '../../../shared/desired/types.js';
import type { RunningTunnel, TunnelFacts } from '../../../shared/plan/capability-data/tunnel.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { tunnelEndpoint } from '../../../shared/topology/tunnel.js';
import { defined } from '../../../shared/values/defined.js';
import { ipFamily, ipv4Network } from '../../../shared/values/index.js';
import { LINES_FUNCTION, type Sections } from '../../host/script-sections.js';

/**
 * Defines `print_silent ADDRESS…`, which prints the peers from which nothing arrives. The age of a handshake would show that only after three
 * minutes. It connects to the gossip port, where a refusal is an answer too. A firewall may drop the attempt, so WireGuard's count of
 * received bytes has the last word.
 */
export const silenceFunction = (name: string): string => `answers() {
  case $(LC_ALL=C timeout 2 bash -c ': </dev/tcp/$1/8301 && echo open' bash "$1" 2>&1) in open | *refused*) ;; *) return 1 ;; esac
}
received() { wg show ${name} transfer | grep -F "$(wg show ${name} allowed-ips | grep -wF "$1/32" | cut -f 1 | grep . || echo none)" | cut -f 2; }
print_silent() {
  for peer; do
    {
      answers "$peer" && exit
      wg show ${name} listen-port >/dev/null || { echo file=unreadable && exit; }
      before=$(received "$peer")
      answers "$peer" || [ "$(received "$peer")" != "$before" ] || echo "silent=$peer"
    } </dev/null &
  done
  wait
}`;

/** Read-only, for root. `wg show` is never asked for its dump, which begins with the private key. */
export const tunnelScript = ({
  name,
  unit,
  routeUnit,
  key,
  config,
}: TunnelLayout): string => `LC_ALL=C; export LC_ALL
${SEARCH_PATH}
${LINES_FUNCTION}exec 2>/dev/null
have() { command -v "$1" >/dev/null; }
if have wg && have wg-quick; then echo tools=yes; fi
if ${HAS_DRIVER}; then echo driver=yes; fi
if have apt-get && have dpkg; then echo manager=apt; elif have dnf; then echo manager=dnf; fi
if systemctl is-enabled -q ${unit} && systemctl is-enabled -q ${routeUnit}; then echo enabled=yes; fi
lines route "$(ip -4 route show table all)"
lines key "$(wg pubkey <${key})"
lines config-key "$(sed -n 's/^PrivateKey = //p' ${config} | wg pubkey)"
lines config "$(grep -E '^(Address|ListenPort|MTU|PublicKey|Endpoint|AllowedIPs) = ' ${config})"
lines address "$(ip -4 -o address show dev ${name} up)"
lines mtu "$(cat /sys/class/net/${name}/mtu)"
for part in public-key listen-port allowed-ips; do lines "$part" "$(wg show ${name} "$part")"; done
${silenceFunction(name)}
print_silent $(wg show ${name} allowed-ips | grep -oE '[0-9.]+/32' | cut -d / -f 1)
echo end=yes
`;

export const isKey = (text: string): boolean => /^[A-Za-z0-9+/]{43}=$/.test(text);

const keyIn = (all: Sections, name: string): string | undefined => all.get(name)?.find(isKey);

const wordsOf = (text = ''): string[] => text.split(/[\s,]+/);

const hostAddresses = (words: readonly string[]): string[] =>
  words.map((word) => word.replace(/\/32$/, '')).filter((address) => ipFamily(address) === 4);

const ownAddresses = (words: readonly string[]): string[] =>
  words.filter((word) => ipv4Network(word) !== undefined);

function installedIn(all: Sections): TunnelFacts['installed'] {
  const [own = '', ...others] = (all.get('config') ?? []).join('\n').split(/^(?=PublicKey)/m);
  const settingIn = (text: string, name: string): string =>
    new RegExp(`^${name} = (.*)$`, 'm').exec(text)?.[1] ?? '';
  const addresses = ownAddresses(wordsOf(settingIn(own, 'Address')));
  if (addresses.length === 0) return undefined;
  const peers = others.flatMap((text): TunnelPeer[] => {
    const [key, endpoint] = [settingIn(text, 'PublicKey'), settingIn(text, 'Endpoint')];
    if (!isKey(key) || tunnelEndpoint(endpoint) !== undefined) return [];
    return [{ key, endpoint, addresses: hostAddresses(wordsOf(settingIn(text, 'AllowedIPs'))) }];
  });
  const [port = 0, mtu = 0] = ['ListenPort', 'MTU'].map((name) => Number(settingIn(own, name)) || 0);
  return { key: keyIn(all, 'config-key') ?? '', addresses, port, mtu, peers };
}

function runningIn(all: Sections): RunningTunnel | undefined {
  const key = keyIn(all, 'public-key');
  const addresses = ownAddresses((all.get('address') ?? []).map((line) => wordsOf(line)[3] ?? ''));
  if (key === undefined || addresses.length === 0) return undefined;
  const numberIn = (name: string): number => Number(all.get(name)?.[0]) || 0;
  const peers = (all.get('allowed-ips') ?? []).map(wordsOf).map(([peer = '', ...allowed]) => {
    const reached = hostAddresses(allowed);
    return {
      key: peer,
      addresses: reached,
      isSilent: reached.every((one) => all.get('silent')?.includes(one)),
    };
  });
  return { key, addresses, port: numberIn('listen-port'), mtu: numberIn('mtu'), peers };
}

/** A VPN replaces the default route by two halves. */
const SMALLEST_REAL_PREFIX = 8;

function routesIn(all: Sections, { name, metric }: TunnelLayout): string[] {
  const isOfTunnel = (words: readonly string[]): boolean =>
    words.includes(name) || words.includes(String(metric));
  const networks = (all.get('route') ?? [])
    .map(wordsOf)
    .filter((words) => !isOfTunnel(words))
    // The destination may follow the route's type.
    .flatMap((words) => words.slice(0, 2))
    .flatMap((word) => ipv4Network(word.includes('/') ? word : `${word}/32`) ?? []);
  return [...new Set(networks)].filter((network) => Number(network.split('/')[1]) >= SMALLEST_REAL_PREFIX);
}

/** Parses the output of {@link tunnelScript}; undefined if it did not run to its end. */
export function parseTunnel(all: Sections, layout: TunnelLayout): Omit<TunnelFacts, 'bound'> | undefined {
  if (!all.has('end')) return undefined;
  const manager = (['apt', 'dnf'] as const).find((one) => all.get('manager')?.includes(one));
  return {
    hasTools: all.has('tools'),
    hasDriver: all.has('driver'),
    isEnabled: all.has('enabled'),
    routes: routesIn(all, layout),
    ...defined({ manager, key: keyIn(all, 'key'), installed: installedIn(all), running: runningIn(all) }),
  };
}
