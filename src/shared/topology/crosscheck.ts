/** Validation across fields: duplicates, references, bootstrap flags, addresses. */

import { groupBy } from '../group-by.js';
import { asName } from '../text/kinds.js';
import { type Message, msg } from '../text/message.js';
import {
  canonicalAddress,
  ipFamily,
  isDnsLabel,
  isIpAddress,
  isLoopback,
  isNodeName,
  parseEndpoint,
  quorumOf,
  sameAddress,
} from '../values/index.js';
import type { Draft, DraftDatacenter, DraftHost, DraftNode } from './draft.js';
import type { Path, Report } from './report.js';
import { didYouMean, show } from './text.js';

/** Returns a quoted name, or `other` if there is no name yet. */
const named = (name: string | undefined, other: Message): Message =>
  name === undefined ? other : msg`"${show(name)}"`;

interface Named {
  readonly path: Path;
  readonly name: string | undefined;
}

/** Reports each entry whose key occurred before, with the first entry that has it. */
function noRepeats<T extends { readonly path: Path }>(
  report: Report,
  entries: readonly T[],
  keyOf: (entry: T) => string | undefined,
  finding: (entry: T, first: T) => { code: string; path: Path; message: Message },
): void {
  const first = new Map<string, T>();
  for (const entry of entries) {
    const key = keyOf(entry);
    if (key === undefined) continue;
    const before = first.get(key);
    if (before === undefined) first.set(key, entry);
    else {
      const { code, path, message } = finding(entry, before);
      report.add(code, path, message);
    }
  }
}

const TAKEN = {
  datacenter: (name: string) => msg`another datacenter is already named "${name}"`,
  node: (name: string) => msg`another node is already named "${name}"`,
  host: (name: string) => msg`another host is already named "${name}"`,
};

function uniqueNames(report: Report, entries: readonly Named[], kind: keyof typeof TAKEN): void {
  // Consul's DNS and many file systems are case-insensitive.
  noRepeats(
    report,
    entries,
    (e) => e.name?.toLowerCase(),
    (e) => ({
      code: `duplicate-${kind}`,
      path: [...e.path, 'name'],
      message: TAKEN[kind](show(e.name ?? '')),
    }),
  );
}

/** Warns of names that Consul accepts, as those of imported clusters, and its DNS does not resolve. */
function checkNodeNames(report: Report, nodes: readonly DraftNode[]): void {
  for (const { name, path } of nodes)
    if (name !== undefined && isNodeName(name) && !isDnsLabel(name))
      report.warn(
        'node-name-dns',
        [...path, 'name'],
        msg`DNS cannot look up a node named "${asName(show(name))}": use letters, digits and inner dashes, at most 63 characters`,
      );
}

function checkPlaces(report: Report, nodes: readonly DraftNode[]): void {
  noRepeats(
    report,
    nodes,
    (n) => n.host?.toLowerCase(),
    (n, first) => ({
      code: 'host-shared',
      path: [...n.path, 'host'],
      message: msg`"${show(n.host ?? '')}" already runs ${named(first.name, msg`another node`)}: two agents cannot use the same ports`,
    }),
  );
  noRepeats(
    report,
    nodes,
    (n) => (n.host === undefined || n.container === undefined ? undefined : `${n.host}\n${n.container}`),
    (n) => ({
      code: 'duplicate-container',
      path: [...n.path, 'container'],
      message: msg`"${show(n.host ?? '')}" already has a container named "${show(n.container ?? '')}"`,
    }),
  );
}

/** A suggestion compares a name with that of every host: among thousands, only the first unknown names get one. */
const MAX_COMPARED = 20_000;

function checkReferences(report: Report, hosts: readonly DraftHost[], nodes: readonly DraftNode[]): void {
  const names = new Set(hosts.flatMap((h) => h.name ?? []));
  const used = new Set<string>();
  let compared = 0;
  const refer = (name: string | undefined, path: Path, sentence: (name: string) => Message) => {
    if (name === undefined) return;
    used.add(name);
    if (names.has(name)) return;
    compared += names.size;
    const candidates = compared <= MAX_COMPARED ? names : [];
    report.add('unknown-host', path, () => didYouMean(sentence(show(name)), name, candidates));
  };
  for (const node of nodes)
    refer(node.host, [...node.path, 'host'], (name) => msg`the host "${name}" is not listed under hosts`);
  // Hosts that share their jump hosts are checked once, by the one that uses most of them.
  for (const sharing of groupBy(hosts, (host) => host.jumpPath.join('/')).values()) {
    const host = sharing.reduce((most, other) => (other.jump.length > most.jump.length ? other : most));
    const seen = new Set<string>();
    for (const [i, name] of host.jump.entries()) {
      const path: Path = [...host.jumpPath, i];
      if (name !== undefined && name === host.name) {
        report.add('jump-cycle', path, msg`"${show(name)}" cannot be its own jump host`);
        used.add(name);
      } else refer(name, path, (jump) => msg`the jump host "${jump}" is not listed under hosts`);
      if (name !== undefined && seen.has(name)) {
        report.add('duplicate-jump', path, msg`"${show(name)}" is already one of these jump hosts`);
      }
      if (name !== undefined) seen.add(name);
    }
  }
  for (const host of hosts) {
    if (host.name !== undefined && !used.has(host.name)) {
      report.warn('unused-host', [...host.path, 'name'], msg`no node runs on "${show(host.name)}"`);
    }
  }
}

/** Reports hosts that can only be reached through each other. Hosts that jump through themselves are reported elsewhere. */
function checkJumpCycles(report: Report, hosts: readonly DraftHost[]): void {
  const byName = new Map(hosts.flatMap((h) => (h.name === undefined ? [] : [[h.name, h] as const])));
  const next = (host: DraftHost) =>
    host.jump.flatMap((name) => (name === undefined || name === host.name ? [] : (byName.get(name) ?? [])));
  // Kahn's algorithm: hosts whose jump hosts are all reachable are reachable; the remaining ones depend on a cycle.
  const waiting = new Map<DraftHost, number>();
  const dependants = new Map<DraftHost, DraftHost[]>(hosts.map((host) => [host, []]));
  for (const host of byName.values()) {
    const jumps = next(host);
    waiting.set(host, jumps.length);
    for (const jump of jumps) dependants.get(jump)?.push(host);
  }
  const ready = [...waiting].filter(([, n]) => n === 0).map(([host]) => host);
  for (let host = ready.pop(); host !== undefined; host = ready.pop()) {
    waiting.delete(host);
    for (const dependant of dependants.get(host) ?? []) {
      const left = (waiting.get(dependant) ?? 0) - 1;
      waiting.set(dependant, left);
      if (left === 0) ready.push(dependant);
    }
  }
  for (const host of waiting.keys()) {
    const message = msg`the jump hosts of "${show(host.name ?? '')}" form a loop`;
    report.add('jump-cycle', host.jumpPath, message, { at: 'key' });
  }
}

function checkServers(report: Report, datacenter: DraftDatacenter, style: string, isSmall: boolean): void {
  const { nodes, path } = datacenter;
  const name = show(datacenter.name ?? '');
  for (const node of nodes) {
    if (node.bootstrap && node.role === 'client') {
      report.add(
        'bootstrap-client',
        [...node.path, 'bootstrap'],
        msg`a client cannot bootstrap the cluster; set bootstrap on a server`,
      );
    }
  }
  // An unclear role is reported separately; counting servers would only add noise.
  if (nodes.length === 0 || nodes.some((n) => n.role === 'unclear')) return;
  const servers = nodes.filter((n) => n.role === 'server');
  const at: Path = [...path, 'nodes'];
  if (servers.length === 0) {
    report.add('no-servers', at, msg`datacenter "${name}" has no server`, { at: 'key' });
    return;
  }
  const flagged = servers.filter((n) => n.bootstrap);
  for (const extra of flagged.slice(1)) {
    report.add(
      'bootstrap-several',
      [...extra.path, 'bootstrap'],
      msg`datacenter "${name}" already has a bootstrap server; two of them would each elect a leader`,
    );
  }
  if (style === 'classic' && flagged.length === 0) {
    const message = msg`the classic style needs one server in "${name}" with bootstrap: true`;
    report.add('bootstrap-missing', at, message, { at: 'key' });
  }
  const warn = (code: string, message: Message) =>
    report.add(code, at, message, { severity: 'warning', at: 'key' });
  if (isSmall) return;
  const n = servers.length;
  if (n === 1) {
    warn(
      'few-servers',
      msg`"${name}" has 1 server: the cluster stops if it fails; with 3 it tolerates one failure`,
    );
  } else if (n === 2) {
    warn(
      'few-servers',
      msg`"${name}" has 2 servers: the cluster stops if one fails; with 3 it tolerates one failure`,
    );
  } else if (n % 2 === 0) {
    warn(
      'even-servers',
      msg`"${name}" has ${n} servers, which tolerate no more failures than ${n - 1}; use an odd number`,
    );
  }
  if (n > 7) {
    warn(
      'many-servers',
      msg`"${name}" has ${n} servers: each write waits for ${quorumOf(n).needed} of them; 3 or 5 are enough`,
    );
  }
}

function checkAddresses(report: Report, hosts: readonly DraftHost[], nodes: readonly DraftNode[]): void {
  noRepeats(
    report,
    hosts,
    // Equal private addresses behind different jump hosts may be two machines, and adopted agents with APIs of their own may share one.
    (h) =>
      // A missing address is reported once, not also as a duplicate.
      h.address === undefined || h.address === ''
        ? undefined
        : [canonicalAddress(h.address), h.port, h.httpApi, h.unmanaged?.['container'], ...h.jump].join('\n'),
    (h, first) => ({
      code: 'duplicate-address',
      path: [...h.path, 'address'],
      message: msg`${named(first.name, msg`another host`)} has the same address and port`,
    }),
  );
  const running = new Set(nodes.map((n) => n.host));
  const members = hosts.filter((h) => h.name !== undefined && running.has(h.name));
  const advertised = (h: DraftHost) =>
    h.advertise ?? (h.address !== undefined && isIpAddress(h.address) ? h.address : undefined);
  const where = (h: DraftHost): Path => [...h.path, h.advertise === undefined ? 'address' : 'advertise'];
  for (const host of members) {
    const advertise = advertised(host);
    if (advertise === undefined) {
      if (host.address !== undefined && host.address !== '') {
        const message = msg`the address of "${show(host.name ?? '')}" is a host name: set advertise to its IP address in the cluster`;
        report.add('advertise-missing', [...host.path, 'address'], message);
      }
    } else if (isLoopback(advertise) && nodes.length > 1 && host.unmanaged === undefined) {
      const message = msg`"${show(advertise)}" is a loopback address: other nodes cannot reach it; set advertise`;
      report.add('advertise-loopback', where(host), message);
    }
  }
  noRepeats(
    report,
    // Unmanaged agents may share an address, with different ports.
    members
      .filter((h) => h.unmanaged === undefined)
      .map((h) => ({ path: where(h), name: h.name, advertise: advertised(h) })),
    (h) =>
      h.advertise === undefined || !isIpAddress(h.advertise) || isLoopback(h.advertise)
        ? undefined
        : canonicalAddress(h.advertise),
    (h, first) => ({
      code: 'duplicate-advertise',
      path: h.path,
      message: msg`${named(first.name, msg`another host`)} advertises the same address`,
    }),
  );
  checkWanAddresses(
    report,
    members.filter((h) => h.unmanaged === undefined),
    advertised,
  );
  const families = new Set(members.flatMap((h) => ipFamily(advertised(h) ?? '') ?? []));
  if (families.size > 1) {
    const message = msg`some nodes advertise IPv4 and some IPv6: they cannot reach each other`;
    report.add('mixed-families', ['hosts'], message, { severity: 'warning', at: 'key' });
  }
}

/** Checks that an HTTP API address belongs to the host itself, so that requests and their tokens cannot be sent elsewhere. */
function checkAdopted(report: Report, hosts: readonly DraftHost[], secure: Draft['secure']): void {
  for (const { httpApi, token, address, advertise, advertiseWan, path } of hosts) {
    const place = httpApi === undefined ? undefined : parseEndpoint(httpApi)?.address;
    const own = [address, advertise, advertiseWan].some(
      (text) => text !== undefined && place !== undefined && sameAddress(text, place),
    );
    if (place !== undefined && isIpAddress(place) && !own && !isLoopback(place))
      report.add(
        'foreign-http-api',
        [...path, 'httpApi'],
        msg`"${show(place)}" is neither an address of this host nor a loopback address`,
      );
    const key = httpApi === undefined ? 'token' : 'httpApi';
    if ((httpApi !== undefined || token !== undefined) && (secure.gossip || secure.tls || secure.acl))
      report.add(
        'adopted-secure',
        [...path, key],
        msg`${key} is only for adopted agents, which do not support secure: remove it, or write secure: false`,
      );
  }
}

/** Checks explicit WAN addresses: unique per host, and reachable by others. */
function checkWanAddresses(
  report: Report,
  members: readonly DraftHost[],
  advertised: (host: DraftHost) => string | undefined,
): void {
  const canonical = (address: string | undefined): string | undefined =>
    address === undefined || !isIpAddress(address) || isLoopback(address)
      ? undefined
      : canonicalAddress(address);
  if (members.every((host) => host.advertiseWan === undefined)) return;
  const owners = groupBy(
    members.flatMap((host) =>
      [host.advertiseWan, advertised(host)].map((address) => ({ name: host.name, address })),
    ),
    ({ address }) => canonical(address) ?? '',
  );
  for (const host of members) {
    const { advertiseWan, name } = host;
    if (advertiseWan === undefined) continue;
    const path = [...host.path, 'advertiseWan'];
    if (isLoopback(advertiseWan)) {
      const message = msg`"${show(advertiseWan)}" is a loopback address: servers of other datacenters cannot reach it`;
      report.add('advertise-loopback', path, message);
    }
    const own = canonical(advertiseWan);
    const other = own === undefined ? undefined : owners.get(own)?.find((entry) => entry.name !== name);
    if (other !== undefined) {
      const message = msg`${named(other.name, msg`another host`)} advertises the same address`;
      report.add('duplicate-advertise', path, message);
    }
  }
}

/** Checks all rules across fields; missing values and wrong types are already reported by the schema check. */
export function crossCheck(draft: Draft, report: Report): void {
  const nodes = draft.datacenters.flatMap((d) => d.nodes);
  uniqueNames(report, draft.datacenters, 'datacenter');
  uniqueNames(report, nodes, 'node');
  checkNodeNames(report, nodes);
  uniqueNames(report, draft.hosts, 'host');
  checkPlaces(report, nodes);
  checkReferences(report, draft.hosts, nodes);
  checkJumpCycles(report, draft.hosts);
  checkAddresses(report, draft.hosts, nodes);
  checkAdopted(report, draft.hosts, draft.secure);
  // One or two hosts cannot have three servers, so there is nothing to correct.
  const isSmall = nodes.length < 3;
  for (const datacenter of draft.datacenters) checkServers(report, datacenter, draft.bootstrap, isSmall);
}
