/**
 * The commands that change a host's tunnel, as root in a shell with `set -e`. Plans show them, and exports contain them. The private key
 * goes only from file to file, or through the shell's own `printf`, so that no command line has it.
 */

import { commandLine } from '../../../shell/quote.js';
import type { TunnelLayout } from './files.js';

/** Succeeds if wg-quick can create the interface: with the kernel's WireGuard, or else with wireguard-go. */
export const HAS_DRIVER =
  '[ -d /sys/module/wireguard ] || modprobe -nq wireguard 2>/dev/null || { command -v wireguard-go >/dev/null && [ -c /dev/net/tun ]; }';

/** A power failure must not leave an empty file. */
const writePrivately = (path: string, print: string): string[] => [
  `(umask 077 && mkdir -p /etc/wireguard && rm -f ${path}.new && ${print} >${path}.new)`,
  `sync ${path}.new`,
  `mv -f ${path}.new ${path}`,
];

export const newKey = ({ key }: TunnelLayout): string[] => writePrivately(key, 'wg genkey');

export const printPublicKey = ({ key }: TunnelLayout): string => `wg pubkey <${key}`;

export const ensureKey = (layout: TunnelLayout): string[] => [
  `if ! wg pubkey 2>/dev/null <${layout.key} >/dev/null; then`,
  ...newKey(layout).map((line) => `  ${line}`),
  'fi',
];

/** @param text a word of the shell with the result of `configText` */
export const writeConfig = ({ config, key }: TunnelLayout, text: string): string[] =>
  writePrivately(config, `{ printf '[Interface]\\nPrivateKey = ' && cat ${key} && printf %s ${text}; }`);

/** Changes the keys, the port and the peers of a running tunnel. The unit of Ubuntu 20.04 has no reload. */
export const reloadTunnel = ({ name }: TunnelLayout): string[] => [
  `settings=$(wg-quick strip ${name})`,
  `printf '%s\\n' "$settings" | wg syncconf ${name} /dev/stdin`,
];

/** An interface that was started by hand, or has lost its unit, would keep the unit from starting. */
const deleteInterface = ({ name }: TunnelLayout): string => `ip link del ${name} 2>/dev/null || true`;

const flushRoutes = ({ metric }: TunnelLayout): string => `ip route flush type unreachable metric ${metric}`;

export const enableTunnel = ({ unit, routeUnit }: TunnelLayout): string[] => [
  commandLine(['systemctl', 'enable', '-q', routeUnit, unit]),
  commandLine(['systemctl', 'restart', routeUnit]),
];

export const restartTunnel = (layout: TunnelLayout): string[] => [
  commandLine(['systemctl', 'stop', layout.unit]),
  deleteInterface(layout),
  commandLine(['systemctl', 'start', layout.unit]),
  // The route of a former network goes. The tunnel covers the present one meanwhile.
  flushRoutes(layout),
  commandLine(['systemctl', 'restart', layout.routeUnit]),
];

/** systemd's files go last, because the next plan finds an interrupted removal by them. */
export function removeTunnel(layout: TunnelLayout): string[] {
  const { unit, routeUnit, key, config, dropIn, routeService } = layout;
  return [
    ...[unit, routeUnit].map((one) => `systemctl disable -q --now ${one} 2>/dev/null || true`),
    `systemctl reset-failed ${unit} 2>/dev/null || true`,
    deleteInterface(layout),
    flushRoutes(layout),
    `rm -f ${key} ${key}.new ${config} ${config}.new`,
    `rm -f ${dropIn} ${routeService}`,
    `rmdir ${dropIn.replace(/\/[^/]+$/, '')} 2>/dev/null || true`,
    'systemctl daemon-reload',
  ];
}
