/** Prepares problems for the drawer: order and affected item. Pure. */
import type { LiveProblem } from '../../../../shared/live/index.js';
import type { Draft, Finding } from '../../../../shared/topology/index.js';
import type { Selected } from '../../../stores/ui.js';

/** Returns errors before warnings, each in text order. */
export function inOrder(findings: readonly Finding[]): Finding[] {
  const rank = (finding: Finding): number => (finding.severity === 'error' ? 0 : 1);
  return findings.toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the node, host or datacenter that a problem refers to; null if the document does not contain it. */
export function nodeNamed(
  draft: Draft,
  { datacenter, node, host }: Pick<LiveProblem, 'datacenter' | 'node' | 'host'>,
): Selected | null {
  if (node === undefined && host !== undefined) {
    const index = draft.hosts.findIndex((entry) => entry.name === host);
    return index < 0 ? null : { kind: 'host', host: index };
  }
  const place = draft.datacenters.findIndex((entry) => entry.name === datacenter);
  if (place < 0) return null;
  if (node === undefined) return { kind: 'datacenter', datacenter: place };
  const index = draft.datacenters[place]?.nodes.findIndex((entry) => entry.name === node) ?? -1;
  return index < 0 ? null : { kind: 'node', datacenter: place, node: index };
}

/** Formats a document path: `node2 · host`, `docker01 · ssh.port`; an item without a name is shown by its number: `#2`. */
export function pathLabel(draft: Draft, path: readonly (string | number)[]): string {
  const [top, index, inner, node, ...rest] = path;
  if (typeof index !== 'number') return path.join('.');
  const named = (name: string | undefined, place: number): string =>
    name === undefined || name === '' ? `#${place + 1}` : name;
  const join = (name: string, field: readonly (string | number)[]): string =>
    field.length === 0 ? name : `${name} · ${field.join('.')}`;
  if (top === 'hosts') return join(named(draft.hosts[index]?.name, index), path.slice(2));
  if (top !== 'datacenters') return path.join('.');
  const datacenter = draft.datacenters[index];
  if (inner === 'nodes' && typeof node === 'number')
    return join(named(datacenter?.nodes[node]?.name, node), rest);
  return join(named(datacenter?.name, index), path.slice(2));
}
