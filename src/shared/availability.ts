/** What each operation needs of a cluster. Refusals, buttons, hints and the table in the guide all derive from it. */
import { RaftyardError } from './errors.js';
import { commandOf, forUnmanaged } from './text/actions.js';
import {
  actionsOf,
  type HintAction,
  isMessage,
  type Message,
  msg,
  suggest,
  type Text,
} from './text/index.js';

/** What a cluster offers beyond its HTTP API, which all have. */
export interface Offers {
  /** A login on the agents' hosts. */
  readonly hosts: boolean;
  /** Raftyard manages the selected agent; without a selection, at least one. */
  readonly agent: boolean;
  /** Raftyard manages every agent. */
  readonly agents: boolean;
  /** The gossip key, the CA and the ACL tokens are Raftyard's, as far as the cluster has any. */
  readonly secrets: boolean;
}

export type Need = keyof Offers;

/**
 * Every command that acts on a cluster, and the forms of a command that need more than the command itself. The first word of a group of
 * commands stands for those that are not listed. The first need that is not met decides the refusal.
 */
export const AVAILABILITY = [
  {
    needs: [],
    operations: [
      'validate',
      'new-id',
      'status',
      'doctor',
      'watch',
      'mute',
      'history',
      'lookup',
      'logs',
      'token',
      'kv',
      'snapshot',
      'secrets restore',
    ],
  },
  {
    needs: ['hosts'],
    operations: [
      'logs NODE',
      'lookup --node',
      'lookup --from',
      'maintenance',
      'restart',
      'abandon',
      'containers',
      'adopt',
      'pull',
      'pin',
      'fetch-image',
      // An undone adoption leaves keys in the store.
      'secrets kit',
      'secrets share',
      'secrets merge',
    ],
  },
  { needs: ['hosts', 'agent'], operations: ['consul'] },
  {
    needs: ['hosts', 'secrets'],
    operations: [
      'app env',
      'app check',
      'secrets prometheus',
      'secrets reclaim',
      'secrets ca',
      'secrets supply',
      'secrets hosts',
      'secrets certificates',
    ],
  },
  {
    needs: ['hosts', 'agents'],
    operations: [
      'plan',
      'apply',
      'drift',
      'rehearse',
      'upgrade',
      'min-quorum',
      'recover',
      'destroy',
      'export',
    ],
  },
  { needs: ['hosts', 'secrets', 'agents'], operations: ['rotate', 'acl-reset', 'app rotate'] },
] as const satisfies readonly { needs: readonly Need[]; operations: readonly string[] }[];

export type Operation = (typeof AVAILABILITY)[number]['operations'][number];

const NEEDS: ReadonlyMap<string, readonly Need[]> = new Map(
  AVAILABILITY.flatMap(({ needs, operations }) => operations.map((one) => [one, needs] as const)),
);

/** Returns the operation of a command such as `kv put`; undefined if it acts on no existing cluster. */
export const operationOf = (command: string): Operation | undefined =>
  [command, command.split(' ')[0]].find((name): name is Operation => NEEDS.has(name ?? ''));

/** The part of a topology, or of a draft, that decides what it offers. */
interface Described {
  readonly connection?: unknown;
  readonly secure: { readonly gossip: boolean; readonly tls: boolean; readonly acl: boolean };
  readonly hosts: readonly { readonly name: string | undefined; readonly unmanaged?: unknown }[];
  readonly datacenters: readonly {
    readonly nodes: readonly { readonly name: string | undefined; readonly host?: string | undefined }[];
  }[];
}

/** Returns the names of the nodes that are only watched until they are adopted. */
export function unmanagedNodes({ hosts, datacenters }: Described): string[] {
  const imported = new Set(hosts.flatMap(({ name, unmanaged }) => (unmanaged === undefined ? [] : name)));
  return datacenters.flatMap(({ nodes }) =>
    nodes.flatMap(({ name = '', host = '' }) => (imported.has(host) ? name : [])),
  );
}

/** Returns what a cluster offers. @param node selects an agent, which matters in a partly adopted cluster */
export function offersOf(topology: Described, node?: string): Offers {
  if (topology.connection !== undefined) return { hosts: false, agent: false, agents: false, secrets: false };
  const unmanaged = new Set(unmanagedNodes(topology));
  const agents = unmanaged.size === 0;
  const agent =
    agents ||
    topology.datacenters.some(({ nodes }) =>
      nodes.some(({ name = '' }) => name === (node ?? name) && !unmanaged.has(name)),
    );
  return { hosts: true, agent, agents, secrets: agents || Object.values(topology.secure).includes(true) };
}

/** Returns what a cluster lacks for an operation; undefined if it can run. */
export const unmetNeed = (operation: Operation, offers: Offers): Need | undefined =>
  NEEDS.get(operation)?.find((need) => !offers[need]);

export const canRun = (operation: Operation, offers: Offers): boolean =>
  unmetNeed(operation, offers) === undefined;

export const ADOPT_HINT = msg`Adopt the cluster to manage it${suggest('adoption')}.`;
const IMPORT_HINT = msg`Import the cluster over SSH${suggest('import-hosts')}.`;

/** Returns the error for an operation that a cluster connected by address does not have. */
export const hostsNeeded = (hint: Message = IMPORT_HINT): RaftyardError =>
  new RaftyardError(
    'blocked',
    msg`this is unavailable for a cluster that is connected by address, because it needs the hosts`,
    { hint },
  );

/**
 * Refuses an operation before it begins. Unmanaged agents are refused later, as a plan's blocker or once the node is known: a limited
 * plan may leave them out.
 * @throws RaftyardError blocked without hosts, usage without managed secrets
 */
export function requireOffered(operation: Operation, offers: Offers): void {
  const need = unmetNeed(operation, offers);
  if (need === 'hosts')
    throw canRun(operation, { ...offers, hosts: true })
      ? hostsNeeded()
      : hostsNeeded(msg`Import the cluster over SSH${suggest('import-hosts')}, then adopt it.`);
  if (need === 'secrets')
    throw new RaftyardError('usage', msg`Raftyard does not manage the secrets of this cluster yet`, {
      hint: ADOPT_HINT,
    });
}

export const BY_HAND = msg`Raftyard does not manage this cluster, so correct this with the tools that deployed it.`;

/** Advice for a cluster that cannot run an operation, unless the hint has its own: see `ifManaged`. */
const INSTEAD: Partial<Record<Operation, Message>> = {
  plan: BY_HAND,
  apply: BY_HAND,
  adopt: IMPORT_HINT,
  upgrade: msg`Upgrade Consul with the tools that deployed it.`,
  recover: msg`If the servers are permanently lost, follow Consul’s outage recovery with peers.json.`,
  rotate: msg`Rotate the gossip key with consul keyring.`,
  maintenance: msg`Run consul maint on the node’s host.`,
};

function unavailableOperation(action: HintAction, offers: Offers): Operation | undefined {
  const [program, ...words] = commandOf(action).split(' ');
  const operation = program === 'raftyard' ? operationOf(words.slice(0, 2).join(' ')) : undefined;
  return operation === undefined || canRun(operation, offers) ? undefined : operation;
}

/** Returns whether a cluster can run the command of a hint's action. */
export const canFollow = (action: HintAction, offers: Offers): boolean =>
  unavailableOperation(action, offers) === undefined;

/** Returns a hint if the cluster can follow it; otherwise advice that it can follow, or undefined. */
export function runnableHint<T extends Text>(hint: T | undefined, offers: Offers): T | Message | undefined {
  if (offers.agents || !isMessage(hint)) return hint;
  const fitted = forUnmanaged(hint);
  const [unavailable] = actionsOf(fitted).flatMap((action) => unavailableOperation(action, offers) ?? []);
  return unavailable === undefined ? fitted : INSTEAD[unavailable];
}

/** Returns any data, such as an error or a list of problems, with {@link runnableHint} applied to each `hint` in it. */
export function withRunnableHints<T>(data: T, offers: Offers | undefined): T {
  if (offers === undefined || offers.agents) return data;
  const fit = (value: unknown): unknown => {
    if (isMessage(value)) return forUnmanaged(value);
    if (Array.isArray(value)) return value.map(fit);
    if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
      return value;
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, entry]) => {
        if (key !== 'hint' || !isMessage(entry)) return [[key, fit(entry)]];
        const hint = runnableHint(entry, offers);
        return hint === undefined ? [] : [[key, hint]];
      }),
    );
  };
  return fit(data) as T;
}
