/** Rules of the document for `tunnel`. */

import { msg } from '../../../text/message.js';
import type { Draft, DraftHost } from '../../../topology/draft.js';
import { fields, list, text, writtenAt } from '../../../topology/lenient.js';
import { writtenPort } from '../../../topology/private-ports.js';
import type { Report } from '../../../topology/report.js';
import { show } from '../../../topology/text.js';
import {
  derivedAddress,
  MAX_TUNNEL_HOSTS,
  type TunnelSettings,
  writtenTunnel,
} from '../../../topology/tunnel.js';
import { coversPort, insideOf, isIpAddress } from '../../../values/index.js';
import type { DocumentPart } from '../../contract/document.js';

const CONFLICT = 'tunnel-conflict';

function checkSettings(value: unknown, { network, port }: TunnelSettings, report: Report): void {
  for (const [index, entry] of list(fields(value)['privatePorts']).entries())
    if (coversPort([writtenPort(entry)], port))
      report.add(
        CONFLICT,
        ['privatePorts', index],
        msg`${String(port)} is the port of the tunnel, which cannot be private`,
      );
  const networks = list(fields(value)['networks']).map(String);
  if (networks.length > 0 && !insideOf(networks)(network))
    report.add(
      'outside-networks',
      ['networks'],
      msg`the hosts would block each other in the tunnel: add its network, ${network}`,
    );
}

function checkHost(host: DraftHost, { network }: TunnelSettings, report: Report): void {
  // A login that needed the tunnel could not repair it.
  for (const key of ['address', 'advertise'] as const)
    if (insideOf([network])(host[key] ?? ''))
      report.add(
        CONFLICT,
        [...host.path, key],
        msg`${show(host[key] ?? '')} is in the tunnel’s network: write an address outside it, or set tunnel.network`,
      );
  if (host.advertiseWan !== undefined)
    report.add(
      CONFLICT,
      [...host.path, 'advertiseWan'],
      msg`the tunnel joins all datacenters: remove advertiseWan, and write that address as advertise`,
    );
  if (host.unmanaged !== undefined)
    report.add(
      CONFLICT,
      [...host.path, 'unmanaged'],
      msg`Raftyard cannot move an imported agent into the tunnel: adopt it first`,
    );
}

function checkAddresses(value: unknown, hosts: readonly DraftHost[], network: string, report: Report): void {
  const owners = new Map<string, DraftHost>();
  const outsideOf = ({ advertise, address = '' }: DraftHost): string => advertise ?? address;
  for (const host of hosts) {
    const path = [...host.path, 'tunnelAddress'];
    const written = text(writtenAt(value, path));
    const address = written ?? derivedAddress(network, outsideOf(host));
    const owner = owners.get(address);
    if (isIpAddress(address) && !insideOf([network])(address))
      report.add(CONFLICT, path, msg`${address} is outside the tunnel’s network ${network}`);
    // Equal advertise addresses have an error of their own.
    else if (owner !== undefined && outsideOf(owner) !== outsideOf(host))
      report.add(
        'duplicate-advertise',
        written === undefined ? host.path : path,
        msg`"${show(owner.name ?? '')}" has the same tunnel address, ${show(address)}: give the newer host another tunnelAddress in ${network}`,
      );
    owners.set(address, host);
  }
}

export const tunnelDocument: DocumentPart = {
  check(value, { datacenters, hosts }: Draft, report) {
    const settings = writtenTunnel(fields(value)['tunnel']);
    if (settings === undefined) return;
    const placed = new Set(datacenters.flatMap(({ nodes }) => nodes.map(({ host }) => host)));
    if (placed.size > MAX_TUNNEL_HOSTS) {
      report.add('too-many', ['tunnel'], msg`the tunnel joins at most ${MAX_TUNNEL_HOSTS} hosts`);
      return;
    }
    checkSettings(value, settings, report);
    for (const host of hosts) checkHost(host, settings, report);
    // A host that has just lost its node still uses its address.
    checkAddresses(value, hosts, settings.network, report);
  },
  hostLists: null,
};
