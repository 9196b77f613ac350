/** Decides which nodes the small picture of a cluster names, and which it only counts. Pure. */
import { groupBy } from '../../shared/group-by.js';
import type { NodeState } from '../../shared/live/outline.js';
import { msg, type Text } from '../../shared/text/index.js';
import { STATE_WORDS } from './node-states.js';
import type { Tone } from './parts.js';

export interface MapNode {
  readonly name: string;
  readonly datacenter: string;
  readonly role: 'server' | 'client';
  /** Absent in a drawing of a document. */
  readonly state?: NodeState | undefined;
  readonly change?: keyof typeof CHANGES | undefined;
  /** Replaces the word for its change or state. */
  readonly note?: Text | undefined;
}

interface Look {
  readonly tone: Tone;
  readonly text: Text;
}

/** The servers or the clients of a datacenter. */
export interface MapGroup {
  readonly role: MapNode['role'];
  readonly named: readonly MapNode[];
  /** The others, by their word; those that need attention first. */
  readonly counted: readonly (Look & { readonly count: number })[];
}

const CHANGES = {
  added: { tone: 'good', text: msg`Added{#edit}` },
  changed: { tone: 'warn', text: msg`Changed{#edit}` },
  removed: { tone: 'bad', text: msg`Removed{#edit}` },
} as const;

const ROLES = {
  server: { tone: 'muted', text: msg`Server` },
  client: { tone: 'muted', text: msg`Client` },
} as const;

const MAX_NAMED = { server: 7, client: 5 };
/** Leaves room for the counts. */
const MAX_NAMED_OF_MANY = 3;

/** Returns the color and the word of a node. */
export function lookOf({ change, state, role }: MapNode): Look {
  if (change !== undefined) return CHANGES[change];
  return state === undefined ? ROLES[role] : STATE_WORDS[state];
}

function urgency(node: MapNode): number {
  if (node.change !== undefined || node.state === 'leader') return 3;
  return { bad: 2, warn: 1, good: 0, accent: 0, muted: 0 }[lookOf(node).tone];
}

function groupOf(role: MapNode['role'], nodes: readonly MapNode[]): MapGroup {
  if (nodes.length <= MAX_NAMED[role]) return { role, named: nodes, counted: [] };
  const sorted = nodes.toSorted((a, b) => urgency(b) - urgency(a));
  const named = sorted.slice(0, MAX_NAMED_OF_MANY).filter((node) => urgency(node) > 0);
  const counts = new Map<Look, number>();
  for (const look of sorted.slice(named.length).map(lookOf)) counts.set(look, (counts.get(look) ?? 0) + 1);
  return { role, named, counted: [...counts].map(([look, count]) => ({ ...look, count })) };
}

/** Returns the datacenters in their given order, each with its servers and then its clients. */
export function mapOf(nodes: readonly MapNode[]): { name: string; groups: MapGroup[] }[] {
  return [...groupBy(nodes, ({ datacenter }) => datacenter)].map(([name, members]) => ({
    name,
    groups: (['server', 'client'] as const).flatMap((role) => {
      const own = members.filter((node) => node.role === role);
      return own.length === 0 ? [] : [groupOf(role, own)];
    }),
  }));
}
