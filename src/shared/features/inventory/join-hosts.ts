/** Adds hosts to a cluster that already has a document, each with a node. Pure. */

import { groupBy } from '../../group-by.js';
import {
  addDatacenter,
  addHosts,
  addNodes,
  assignHost,
  type Draft,
  type HostFields,
  type Role,
  TopologyDocument,
} from '../../topology/index.js';
import { withNeededTunnel } from '../../topology/tunnel-choice.js';
import { DEFAULT_DATACENTER, DEFAULT_SERVERS, rolesOf } from './new-document.js';

export interface JoiningHost extends HostFields {
  readonly role?: Role | undefined;
  /** Default: the document's first. */
  readonly datacenter?: string | undefined;
  /** Other hosts are reached through it, and it gets no node. */
  readonly jumpOnly?: boolean | undefined;
}

/** Returns the roles of new nodes. As in a new document, a datacenter first gets three servers. */
export function newRoles(
  hosts: readonly Pick<JoiningHost, 'role'>[],
  datacenter: Draft['datacenters'][number] | undefined,
): Role[] {
  const servers = datacenter?.nodes.filter(({ role }) => role === 'server').length ?? 0;
  const wanted = hosts.map(({ role }) => (role === undefined ? {} : { role }));
  return rolesOf(wanted, DEFAULT_SERVERS - servers);
}

const draftOf = (text: string): Draft => TopologyDocument.open(text).draft;

/** Puts hosts under the nodes that were drawn without an address. Returns the hosts that found no such node. */
function fillDrawnNodes(before: string, datacenter: number, hosts: readonly JoiningHost[]) {
  const draft = draftOf(before);
  const blank = new Set(draft.hosts.flatMap(({ name, address }) => (address === '' ? [name] : [])));
  const left = [...hosts];
  let text = before;
  for (const [node, drawn] of draft.datacenters[datacenter]?.nodes.entries() ?? []) {
    if (!blank.has(drawn.host)) continue;
    const fitting = left.find(({ role = drawn.role }) => role === drawn.role);
    if (fitting === undefined) continue;
    left.splice(left.indexOf(fitting), 1);
    text = assignHost(text, { datacenter, node }, fitting.name);
  }
  return { text, left };
}

function joinDatacenter(before: string, name: string, hosts: readonly JoiningHost[]): string {
  const index = draftOf(before).datacenters.findIndex((datacenter) => datacenter.name === name);
  const found = index < 0 ? addDatacenter(before, name) : { text: before, datacenter: index };
  const { datacenter } = found;
  const { text, left } = fillDrawnNodes(found.text, datacenter, hosts);
  const roles = newRoles(left, draftOf(text).datacenters[datacenter]);
  const nodes = left.map((host, place) => ({ datacenter, host: host.name, role: roles[place] ?? 'client' }));
  return addNodes(text, nodes).text;
}

export function joinHosts(text: string, hosts: readonly JoiningHost[]): string {
  const first = draftOf(text).datacenters[0]?.name ?? DEFAULT_DATACENTER;
  const members = hosts.filter(({ jumpOnly }) => jumpOnly !== true);
  let joined = addHosts(text, hosts);
  for (const [name, group] of groupBy(members, ({ datacenter = first }) => datacenter))
    joined = joinDatacenter(joined, name, group);
  return withNeededTunnel(joined, text);
}
