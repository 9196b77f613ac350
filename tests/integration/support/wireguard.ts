/** WireGuard on practice hosts, whose kernel may lack it and which reach no package mirror. */

import { readFileSync } from 'node:fs';
import { tunnelLayout } from '../../../src/shared/capabilities/tunnel/desired/files.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { fetched, install } from './packages.js';
import { onHost } from './range.js';
import { onRented } from './rented.js';

const FOLDER = '/var/local/raftyard-test-packages';
const APT_SETTINGS = '/etc/apt/apt.conf.d/99raftyard-test';

/** Makes the folder the only source of apt. */
const PUBLISH = `cd ${FOLDER}
{ dpkg-deb -f tools.deb; echo "Filename: ./tools.deb"; echo "Size: $(wc -c <tools.deb)"; echo "SHA256: $(sha256sum <tools.deb | cut -c 1-64)"; } >Packages
echo 'deb [trusted=yes] file:${FOLDER} ./' >sources.list
echo 'Dir::Etc::SourceList "${FOLDER}/sources.list"; Dir::Etc::SourceParts "-";' >${APT_SETTINGS}`;

/** Lets apt find wireguard-tools on the hosts, without installing it. */
export async function offerTools(topology: Topology): Promise<void> {
  const [file = ''] = await fetched(['wireguard-tools']);
  await Promise.all(
    topology.hosts.map(async ({ name }) => {
      await onHost(topology, name, (connection) =>
        connection.writeFile(`${FOLDER}/tools.deb`, readFileSync(file), 0o644, { parents: true }),
      );
      await onRented(name, PUBLISH);
    }),
  );
}

export async function installWireguardGo(topology: Topology): Promise<void> {
  await Promise.all(
    topology.hosts.map(async ({ name }) => {
      await install(topology, name, 'wireguard-go');
      await onRented(name, 'mkdir -p /dev/net; [ -e /dev/net/tun ] || mknod -m 666 /dev/net/tun c 10 200');
    }),
  );
}

/** Removes the packages, and the tunnel that a failed test has left. */
export const removeWireguard = (host: string): Promise<string> =>
  onRented(
    host,
    `systemctl stop 'wg-quick@*' 'raftyard-tunnel-*'; ip route flush type unreachable
rm -rf /etc/wireguard /etc/systemd/system/wg-quick@* /etc/systemd/system/raftyard-tunnel-* ${FOLDER} ${APT_SETTINGS}
rm -f /etc/systemd/system/*.wants/wg-quick@* /etc/systemd/system/*.wants/raftyard-tunnel-*
dpkg --purge wireguard-tools wireguard-go`,
  );

export const privateKeyOn = (host: string, { id }: Topology): Promise<string> =>
  onRented(host, `cat ${tunnelLayout(id).key}`);

export const publicKeyOn = (host: string, { id }: Topology): Promise<string> =>
  onRented(host, `wg show ${tunnelLayout(id).name} public-key`);

export const peersOn = async (host: string, { id }: Topology): Promise<string[]> =>
  (await onRented(host, `wg show ${tunnelLayout(id).name} peers`)).split('\n').filter(Boolean).sort();

/** Returns all that a host has of a tunnel. */
export const tunnelTraces = (host: string): Promise<string> =>
  onRented(
    host,
    `find /etc/wireguard /etc/systemd/system \\( -name '*wgry*' -o -name 'raftyard-tunnel-*' \\) 2>/dev/null || true
ip -o link | grep wgry || true
ip route show type unreachable`,
  );
