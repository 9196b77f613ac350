/** Checks which other settings conflict with the document's `dns` section. */

import { msg } from '../../../text/message.js';
import type { Draft } from '../../../topology/draft.js';
import { fields, list } from '../../../topology/lenient.js';
import type { Report } from '../../../topology/report.js';
import { show } from '../../../topology/text.js';
import { familyOf } from '../../../values/index.js';
import { neededFor } from '../../../versions/index.js';
import type { DocumentPart } from '../../contract/document.js';

/** Agent options that would move Consul's DNS away from the queried address. */
const CONFLICTING_OPTIONS = /^--?(dns-port|domain|client)(=|$)/;

const hasDockerCheck = (draft: Draft): boolean =>
  draft.datacenters.some(({ nodes }) =>
    nodes.some(({ services }) =>
      services.some(({ checks }) => checks.some(({ keys }) => keys.includes('docker'))),
    ),
  );

/** Yields every entry of agentOptions, of the topology and of the nodes, with its path. */
function* agentOptions(value: unknown): Generator<[readonly (string | number)[], string]> {
  const each = function* (path: readonly (string | number)[], options: unknown) {
    for (const [index, option] of list(options).entries())
      if (typeof option === 'string') yield [[...path, index], option] as [typeof path, string];
  };
  yield* each(['agentOptions'], fields(value)['agentOptions']);
  for (const [d, datacenter] of list(fields(value)['datacenters']).entries())
    for (const [n, node] of list(fields(datacenter)['nodes']).entries())
      yield* each(['datacenters', d, 'nodes', n, 'agentOptions'], fields(node)['agentOptions']);
}

/** Checks `dns` for conflicts with other fields of the document. */
export function checkDns(value: unknown, draft: Draft, report: Report): void {
  const dns = fields(fields(value)['dns']);
  const containers = dns['containers'] === true;
  if (!containers && dns['hosts'] !== true) {
    if (list(dns['upstream']).length > 0 || list(dns['search']).length > 0)
      report.warn(
        'dns-off',
        ['dns'],
        msg`neither containers nor hosts query Consul for names: turn on dns.containers, dns.hosts, or both`,
      );
    return;
  }
  const { image } = draft;
  const family = image === undefined ? undefined : familyOf(image);
  const progrium = family === 'progrium';
  const needed = progrium ? undefined : neededFor(image, 'feature', 'dns');
  if (needed !== undefined)
    report.add(
      'dns-version',
      ['dns'],
      msg`listening on Docker’s bridge address requires Consul ${needed} or later; use a later image`,
    );
  if (progrium && draft.bootstrap === 'classic' && draft.api !== 'exposed' && containers)
    report.add(
      'dns-classic',
      ['dns', 'containers'],
      msg`in the classic style, progrium/consul has its API and its DNS on one address, and containers cannot reach loopback; use robust, or a later image`,
    );
  // The image's entrypoint drops root privileges; if a check needs the Docker socket, Raftyard does so instead.
  if (containers && family === 'hashicorp' && hasDockerCheck(draft))
    report.add(
      'dns-docker-check',
      ['dns', 'containers'],
      msg`for a docker check, Consul runs without root in this image and cannot listen on port 53; use another check, or turn dns.containers off`,
    );
  if (progrium && draft.firewall === 'disable')
    report.warn(
      'dns-open',
      ['dns'],
      msg`progrium/consul answers DNS queries on every address; without a firewall, anyone can use it to resolve any name on the internet`,
    );
  for (const [path, option] of agentOptions(value))
    if (CONFLICTING_OPTIONS.test(option))
      report.add(
        'dns-option',
        path,
        msg`"${show(option.replace(/=.*$/s, ''))}" would change the address that Consul’s DNS listens on; remove it, or turn dns off`,
      );
}

export const dnsDocument: DocumentPart = {
  check: checkDns,
  hostLists: null,
};
