/** The tunnel's files on a host. */

import type { DesiredFile, TunnelConfig, TunnelPeer } from '../../../desired/types.js';
import { canonicalNetwork } from '../../../values/index.js';

export const TOOLS = 'wireguard-tools';

/** Keeps the path through NAT and stateful firewalls open. It also renews the handshake of an idle pair. */
const KEEPALIVE_SECONDS = 25;

export function tunnelLayout(clusterId: string) {
  const id = clusterId.slice(0, 8);
  // The guard's rules take an interface that begins with `wg` for a tunnel.
  const name = `wgry${id}`;
  const [unit, routeUnit] = [`wg-quick@${name}.service`, `raftyard-tunnel-${id}.service`];
  return {
    name,
    unit,
    routeUnit,
    /** Tells this tunnel's unreachable route from all others. Every real route to the network has a lower one. */
    metric: 100_000 + Number.parseInt(id.slice(0, 6), 16),
    key: `/etc/wireguard/${name}.key`,
    config: `/etc/wireguard/${name}.conf`,
    dropIn: `/etc/systemd/system/${unit}.d/raftyard.conf`,
    routeService: `/etc/systemd/system/${routeUnit}`,
  };
}

export type TunnelLayout = ReturnType<typeof tunnelLayout>;

export const networksOf = ({ addresses }: Pick<TunnelConfig, 'addresses'>): string[] => [
  ...new Set(addresses.flatMap((address) => canonicalNetwork(address) ?? [])),
];

/** Returns systemd's files for a tunnel in these networks. */
export function unitFiles(layout: TunnelLayout, networks: readonly string[]): DesiredFile[] {
  // systemd-networkd removes the routes of others when it restarts, except those of the kernel.
  const routes = networks.map(
    (network) =>
      `ExecStart=/bin/sh -c 'ip route replace unreachable ${network} proto kernel metric ${layout.metric}'`,
  );
  const routeService = `# Written by Raftyard.
[Unit]
Description=Keep the traffic for ${layout.name} from the default route
Before=${layout.unit} docker.service

[Service]
Type=oneshot
RemainAfterExit=yes
${routes.join('\n')}

[Install]
WantedBy=multi-user.target
`;
  const dropIn = `# Written by Raftyard. Docker waits for the tunnel, and starts even if it fails.
[Unit]
Wants=${layout.routeUnit}
Before=docker.service

[Service]
TimeoutStartSec=90
`;
  return [
    { path: layout.routeService, mode: 0o644, content: routeService },
    { path: layout.dropIn, mode: 0o644, content: dropIn },
  ];
}

const peerText = ({ host, key, endpoint, addresses }: TunnelPeer): string => `
[Peer]
PublicKey = ${key ?? `@KEY OF ${host}@`}
Endpoint = ${endpoint}
AllowedIPs = ${addresses.map((address) => `${address}/32`).join(', ')}
PersistentKeepalive = ${KEEPALIVE_SECONDS}
`;

/** Returns wg-quick's file after its first two lines, which the host adds with its private key. */
export const configText = ({ addresses, port, mtu, peers }: TunnelConfig): string =>
  `# Written by Raftyard.
Address = ${addresses.join(', ')}
ListenPort = ${port}
MTU = ${mtu}
${peers.map(peerText).join('')}`;
