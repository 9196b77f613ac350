/** Says whether containers can resolve the name of a lookup. */
import { digCommand, type LookupNote, type LookupResult } from '../../../shared/live/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { familyOf, isIpAddress } from '../../../shared/values/index.js';
import { gapFrom } from '../../consul/reading.js';
import type { ClusterAccess } from '../../engine/access/index.js';
import { withHost } from '../../host/with-host.js';
import type { LookupFindings } from '../contract.js';
import { readResolver } from './health.js';

/** Returns the YAML that turns on DNS for containers. The classic style and progrium/consul have no resolver. */
const settingFor = ({ bootstrap, image }: Topology): string =>
  bootstrap === 'classic' || familyOf(image) === 'progrium'
    ? 'dns: { containers: true }'
    : 'dns: { containers: true, resolver: true }';

/** Returns a note if a name was entered in a short form that neither a search domain nor the resolver completes. */
function shortNameNotes(dns: NonNullable<Topology['dns']>, written: string, name: string): LookupNote[] {
  const short = written.trim().replace(/\.$/, '').toLowerCase();
  const isSingleLabel = !short.includes('.') && dns.resolver === true && dns.shortNames !== false;
  const completed = [short, ...dns.search.map((domain) => `${short}.${domain.toLowerCase()}`)];
  const resolves = isSingleLabel || completed.some((one) => one.endsWith('.consul'));
  return resolves ? [] : [{ code: 'full-name-needed', name }];
}

/** Returns the problem of the resolver on the queried host, or the command that asks it as a container does. */
async function resolverFindings(
  { topology, context, routes }: ClusterAccess,
  { name, asked }: LookupResult,
): Promise<LookupFindings> {
  const { node, via } = routes.find((route) => route.node?.name === asked.node) ?? {};
  if (node == null || via === undefined) return { notes: [] };
  return await withHost(via, context, async (connection): Promise<LookupFindings> => {
    const {
      problems: [problem],
      address = '',
    } = await readResolver(topology, node, connection);
    if (problem !== undefined)
      return {
        notes: [
          {
            code: 'resolver-down',
            host: asked.host,
            reason: problem.message,
            ...defined({ hint: problem.hint }),
          },
        ],
      };
    return { notes: [], commands: isIpAddress(address) ? [digCommand(name, { address, port: 53 })] : [] };
  }).catch((error: unknown) => ({
    notes: [{ code: 'unread', of: 'container-dns', reason: gapFrom(error).reason }],
  }));
}

/** Returns notes on what keeps containers from resolving a name. @throws RaftyardError cancelled */
export async function containerDnsFindings(
  access: ClusterAccess,
  result: LookupResult,
  written: string,
): Promise<LookupFindings> {
  const { topology } = access;
  const { dns } = topology;
  const { name } = result;
  if (dns?.containers !== true)
    return { notes: [{ code: 'container-dns-off', name, setting: settingFor(topology) }] };
  const found = dns.resolver === true ? await resolverFindings(access, result) : { notes: [] };
  return { ...found, notes: [...found.notes, ...shortNameNotes(dns, written, name)] };
}
