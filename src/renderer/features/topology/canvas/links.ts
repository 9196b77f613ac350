/** Links between nodes: LAN gossip, WAN gossip, and RPC from clients to servers. Pure. */

import { rttText } from '../../../../shared/text/index.js';
import type { PlacedArea, PlacedNode } from './arrange.js';
import { arc, type Box, bent, type Drawn, detourAround, straight } from './geometry.js';
import { MAX_LINKED } from './layout.js';
import { liveOf, type View } from './view.js';

/** With more clients than this, no client links are drawn: the area shows where they belong. */
export const MAX_LINES = 12;

export interface Direction {
  readonly from: string;
  readonly to: string;
}

export interface Link {
  readonly id: string;
  readonly kind: 'lan' | 'wan' | 'rpc';
  readonly source: string;
  readonly target: string;
  /** Milliseconds, from Consul's network coordinates; null if unknown. */
  readonly rtt: number | null;
  /** Whether one of its ends is down. */
  readonly broken: boolean;
  /** The directions that a diagnosis found blocked. */
  readonly blocked?: readonly Direction[];
  /** How far it bends around another server's card. */
  readonly detour?: number | undefined;
}

/** Returns the line of a link between the boxes of its ends. */
export function lineOf({ kind, detour }: Link, a: Box, b: Box): Drawn {
  if (kind === 'wan') return arc(a, b);
  if (detour !== undefined) return bent(a, b, detour);
  // Cards in one row differ in height, and their link stays level.
  const level = a.y === b.y ? { height: Math.min(a.height, b.height) } : {};
  return straight({ ...a, ...level }, { ...b, ...level });
}

/** Returns the pair with two given names, in either order. */
function pairOf<P extends { readonly a: string; readonly b: string }>(
  pairs: readonly P[] | undefined,
  one: string | undefined,
  other: string | undefined,
): P | undefined {
  return pairs?.find((pair) => (pair.a === one && pair.b === other) || (pair.a === other && pair.b === one));
}

/** Returns a function that tests whether a node of an area has failed or left. */
function downIn(area: PlacedArea, view: View): (node: PlacedNode) => boolean {
  const live = liveOf(view, area)?.nodes ?? [];
  const down = new Set(live.filter((n) => n.status === 'failed' || n.status === 'left').map((n) => n.name));
  return (node) => node.draft.name !== undefined && down.has(node.draft.name);
}

const serversOf = (area: PlacedArea): PlacedNode[] =>
  area.nodes.filter((node) => node.draft.role === 'server');

function lanLinks(area: PlacedArea, view: View): Link[] {
  const servers = serversOf(area);
  if (servers.length > MAX_LINKED) return [];
  const down = downIn(area, view);
  const rtt = liveOf(view, area)?.rtt;
  return servers.flatMap((a, i) =>
    servers.slice(i + 1).map(
      (b): Link => ({
        id: `lan:${a.id}|${b.id}`,
        kind: 'lan',
        source: a.id,
        target: b.id,
        rtt: pairOf(rtt, a.draft.name, b.draft.name)?.ms ?? null,
        broken: down(a) || down(b),
        detour: servers.map((other) => detourAround(other, a, b)).find((detour) => detour !== 0),
      }),
    ),
  );
}

/** Clients can use any server: each one is linked to the nearest server on the canvas that is not down. */
function rpcLinks(area: PlacedArea, view: View): Link[] {
  const clients = area.nodes.filter((node) => node.draft.role === 'client');
  if (clients.length > MAX_LINES) return [];
  const down = downIn(area, view);
  const servers = serversOf(area);
  const up = servers.filter((server) => !down(server));
  return clients.flatMap((client): Link[] => {
    const server = nearest(client, up.length > 0 ? up : servers);
    if (server === undefined) return [];
    const broken = down(client) || down(server);
    return [{ id: `rpc:${client.id}`, kind: 'rpc', source: client.id, target: server.id, rtt: null, broken }];
  });
}

function nearest(node: PlacedNode, servers: readonly PlacedNode[]): PlacedNode | undefined {
  const distance = (other: PlacedNode): number =>
    Math.hypot(
      other.x + other.width / 2 - node.x - node.width / 2,
      other.y + other.height / 2 - node.y - node.height / 2,
    );
  return [...servers].sort((a, b) => distance(a) - distance(b))[0];
}

/** A server at the end of a WAN link, with the canvas position of its centre. */
interface WanEndpoint {
  readonly id: string;
  readonly down: boolean;
  readonly x: number;
  readonly y: number;
}

function wanEndpoints(area: PlacedArea, view: View): WanEndpoint[] {
  const down = downIn(area, view);
  const all = serversOf(area).map(
    (node): WanEndpoint => ({
      id: node.id,
      down: down(node),
      x: area.x + node.x + node.width / 2,
      y: area.y + node.y + node.height / 2,
    }),
  );
  const up = all.filter((server) => !server.down);
  return up.length > 0 ? up : all;
}

/**
 * Returns the nearest two servers of two datacenters, so that the WAN link and its label are between the datacenters and not behind a card.
 */
function nearestPair(
  a: readonly WanEndpoint[],
  b: readonly WanEndpoint[],
): readonly [WanEndpoint, WanEndpoint] | undefined {
  let best: readonly [WanEndpoint, WanEndpoint] | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const from of a)
    for (const to of b) {
      const distance = Math.hypot(from.x - to.x, from.y - to.y);
      if (distance >= least) continue;
      least = distance;
      best = [from, to];
    }
  return best;
}

/** Returns all links. WAN gossip connects all servers, but is drawn once per pair of datacenters. */
export function linksOf(areas: readonly PlacedArea[], view: View): Link[] {
  const wan = areas.flatMap((a, i) =>
    areas.slice(i + 1).flatMap((b): Link[] => {
      const pair = nearestPair(wanEndpoints(a, view), wanEndpoints(b, view));
      if (pair === undefined) return [];
      const [from, to] = pair;
      const seen = pairOf(view.liveState?.wan, a.draft.name, b.draft.name);
      return [
        {
          id: `wan:${a.id}|${b.id}`,
          kind: 'wan',
          source: from.id,
          target: to.id,
          rtt: seen?.ms ?? null,
          broken: from.down || to.down || seen?.state === 'cut',
        },
      ];
    }),
  );
  const lan = areas.flatMap((area) => [...lanLinks(area, view), ...rpcLinks(area, view)]);
  return withBlocked([...lan, ...wan], areas, view);
}

const endsOf = (a: string, b: string): string => [a, b].sort().join('|');

/** Marks the links that a diagnosis found blocked, and adds those that are not drawn otherwise. */
function withBlocked(links: Link[], areas: readonly PlacedArea[], { faults = [] }: View): Link[] {
  const directions = faults.flatMap((fault) => fault.links ?? []);
  if (directions.length === 0) return links;
  const placed = new Map(
    areas.flatMap((area) => area.nodes.map(({ id, draft }) => [draft.name, { id, area }] as const)),
  );
  const all = new Map(links.map((link) => [endsOf(link.source, link.target), link]));
  for (const { from, to } of directions) {
    const [a, b] = [placed.get(from), placed.get(to)];
    if (a === undefined || b === undefined || a === b) continue;
    const ends = endsOf(a.id, b.id);
    if (!all.has(ends) && all.size >= links.length + MAX_LINES) continue;
    const kind = a.area === b.area ? 'lan' : 'wan';
    const link: Link = all.get(ends) ?? {
      id: `blocked:${ends}`,
      kind,
      source: a.id,
      target: b.id,
      rtt: null,
      broken: true,
    };
    const others = (link.blocked ?? []).filter((known) => known.from !== from);
    all.set(ends, { ...link, blocked: [...others, { from, to }] });
  }
  return [...all.values()];
}

/** Returns the label of a link; empty: no label. */
export function labelOf({ kind, rtt, broken }: Link): string {
  // A broken WAN link must be recognizable without comparing it with an intact one.
  if (broken) return kind === 'wan' ? 'WAN ✕' : '';
  const time = rtt === null ? '' : rttText(rtt);
  return kind === 'wan' ? `WAN ${time}`.trim() : time;
}
