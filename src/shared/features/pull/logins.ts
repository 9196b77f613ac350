/** The hosts of a merged document with their SSH settings, which belong to each operator. */

import { equal } from '../../topology/compare.js';
import { type Fields, fields, list } from '../../topology/lenient.js';
import { writeHost } from '../../topology/serialise.js';
import { outsideAddress } from '../../topology/tunnel.js';
import type { Host, Topology } from '../../topology/types.js';
import { defined } from '../../values/defined.js';
import { byName, keysOf, nameOf } from './values.js';

/** Hosts that are compared with a new one; the others rarely log in differently. */
const MAX_MODELS = 50;

const sshOf = (host: Host): Fields => fields(writeHost(host)['ssh']);
const placeOf = (host: Host): string => outsideAddress(host) || host.address;

export interface MergedHosts {
  /** As written under `hosts`, with all SSH settings that apply. */
  readonly hosts: readonly Fields[];
  /** The SSH settings that come from the applied document, by host name. */
  readonly taken: ReadonlyMap<string, Fields>;
}

/**
 * Returns the SSH settings of a new host. Where they log in to it as to a host that both documents have, we log in as we do to that
 * host; only the rest is taken from them.
 */
function newLogin(theirs: Fields, models: readonly (readonly [ours: Fields, theirs: Fields])[]) {
  const distance = (model: Fields): number =>
    keysOf(theirs, model).filter((key) => !equal(theirs[key], model[key])).length;
  const [mine = {}, model = {}] =
    models.toSorted(
      (a, b) => distance(a[1]) - distance(b[1]) || keysOf(a[0]).length - keysOf(b[0]).length,
    )[0] ?? [];
  const differing = keysOf(theirs, model).filter(
    (key) => key === 'hostKeys' || !equal(theirs[key], model[key]),
  );
  const taken = { hostKeys: undefined, ...Object.fromEntries(differing.map((key) => [key, theirs[key]])) };
  return { ssh: defined({ ...mine, ...taken }), taken: defined(taken) };
}

/** Adds SSH settings to the merged hosts, and keeps the hosts that are still needed by a node or as a jump host. */
export function mergedHosts(
  merged: Fields,
  sharedJump: unknown,
  ours: Topology,
  theirs: Topology,
): MergedHosts {
  const mine = new Map(ours.hosts.map((host) => [host.name, host]));
  const other = new Map(theirs.hosts.map((host) => [host.name, host]));
  const models = ours.hosts
    .flatMap((host) => {
      const same = other.get(host.name);
      return same === undefined ? [] : [[host, same] as const];
    })
    .slice(0, MAX_MODELS)
    .map(([a, b]) => [sshOf(a), sshOf(b)] as const);
  const entries = byName(merged['hosts']);
  const nodes = list(merged['datacenters']).flatMap((datacenter) => list(fields(datacenter)['nodes']));
  const names = new Set([
    ...entries.keys(),
    ...nodes.map((node) => fields(node)['host']),
    ...list(sharedJump),
  ]);
  const taken = new Map<string, Fields>();
  const hosts: Fields[] = [];
  // The loop also visits the jump hosts that it adds.
  for (const name of names) {
    const [a, b] = [mine.get(String(name)), other.get(String(name))];
    const entry = entries.get(String(name));
    const source = a !== undefined && (entry === undefined || entry['address'] === placeOf(a)) ? a : b;
    if (source === undefined) continue;
    const { address, advertise, ssh: given, ...rest } = writeHost(source);
    let ssh = fields(given);
    if (a === undefined) {
      const login = newLogin(ssh, models);
      ssh = login.ssh;
      taken.set(source.name, { ...login.taken, ...(advertise === undefined ? {} : { address }) });
    } else if (source !== a) {
      // Our pinned keys are those of the former machine.
      taken.set(source.name, defined({ address, hostKeys: ssh['hostKeys'] }));
      ssh = defined({ ...sshOf(a), hostKeys: ssh['hostKeys'] });
    }
    for (const jump of list(ssh['jump'])) names.add(jump);
    const { name: _name, address: _address, ...settings } = entry ?? rest;
    hosts.push(defined({ name: nameOf(rest), address, advertise, ...settings, ssh }));
  }
  return { hosts, taken };
}
