/** Checks `networks` against the rest of the document. */
import { msg } from '../text/message.js';
import { insideOf, isIpAddress } from '../values/index.js';
import type { Draft } from './draft.js';
import { fields, list as listOf, text } from './lenient.js';
import type { Report } from './report.js';
import { network } from './settings-networks.js';

/** Reports the addresses of nodes that are outside `networks`. */
export function checkNetworks(value: unknown, { datacenters, hosts, firewall }: Draft, report: Report): void {
  const networks = listOf(fields(value)['networks']).map((one) => text(one) ?? '');
  if (networks.length === 0 || networks.some((one) => network(one) !== undefined)) return;
  if (firewall === 'disable' || firewall === 'leave')
    report.warn(
      'networks-unused',
      ['networks'],
      msg`networks changes firewall rules only with firewall: open`,
    );
  const isInside = insideOf(networks);
  const roles = new Map(datacenters.flatMap(({ nodes }) => nodes.map(({ host, role }) => [host, role])));
  for (const host of hosts) {
    const role = roles.get(host.name);
    if (role === undefined) continue;
    const lan = host.advertise === undefined ? 'address' : 'advertise';
    const wan = role === 'server' && datacenters.length > 1 ? (['advertiseWan'] as const) : [];
    for (const key of [lan, ...wan] as const) {
      const address = host[key] ?? '';
      if (isIpAddress(address) && !isInside(address))
        report.add(
          'outside-networks',
          [...host.path, key],
          msg`${address} is outside networks, so the other hosts would block it: add its network`,
        );
    }
  }
}
