/** Finds the conditions that a cluster does not meet, in the evidence that `status` reads. Pure. */
import { groupBy } from '../group-by.js';
import { type Evidence, failureOf } from '../live/evidence.js';
import { SERF } from '../live/lookup.js';
import { leaderIn } from '../live/merge.js';
import { type DatacenterScope, eachDatacenter } from '../live/rules/rule.js';
import { checksOf, membersOf } from '../live/sight.js';
import { buildLiveState } from '../live/state.js';
import type { LiveProblemCode } from '../live/types.js';
import { type Reading, visibleIn } from '../reading.js';
import { msg, type Text } from '../text/index.js';
import { addressOf } from '../values/index.js';
import { isSettledVoter, whyNoLeader, whyNotMembers, whyNotRecorded, whyNotVoters } from './conditions.js';
import type { Condition, Expectation, Pending } from './pending.js';

/** The IDs of the services that differ between an agent and the catalog. `status` compares only their checks. */
export interface ServiceComparison {
  readonly datacenter: string;
  readonly node: string;
  readonly differing: Reading<readonly string[]>;
}

export interface Unmet extends Pending {
  /** Identifies the same fault in two readings. */
  readonly key: string;
  /** Only the user can change it, so waiting for its node or datacenter is useless. */
  readonly lasts?: boolean;
  /** It normally ends by itself, so it is waited for even if it existed before, as after an interrupted restore. */
  readonly passes?: boolean;
}

/** The problems of `status` that can be the passing effect of a change. */
const CONDITION_OF: { readonly [Code in LiveProblemCode]?: Condition } = {
  stale: 'leader',
  'no-leader': 'leader',
  'leader-disputed': 'leader',
  'quorum-lost': 'leader',
  'client-failing': 'leader',
  unreadable: 'members',
  'container-not-running': 'members',
  'node-differs': 'members',
  'node-missing': 'members',
  'not-in-topology': 'members',
  'node-id-differs': 'catalog',
  'checks-unsynced': 'catalog',
  'service-missing': 'catalog',
  'registrar-lagging': 'catalog',
  'dns-denied': 'dns',
  'resolver-silent': 'dns',
  'token-rejected': 'tokens',
};

type Found = Omit<Unmet, 'datacenter'>;

const unmet = (condition: Condition, node: string, fault: string, message: Text | null): Found[] =>
  message === null ? [] : [{ condition, node, key: fault, message }];

/** A reading that failed proves nothing, so it is waited for. One that this token or this Consul never gives is not. */
function unread(condition: Condition, node: string, reading: Reading<unknown>): Found[] {
  const gap = failureOf(reading);
  return gap?.cause === 'failed'
    ? unmet(condition, node, 'unread', msg`the state of ${node} is unknown: ${gap.reason}`)
    : [];
}

function ofServers({ seen, live }: DatacenterScope): Found[] {
  const lagging = visibleIn(seen.autopilot);
  const voters = live.nodes
    .filter(({ role, status, voter }) => role === 'server' && status === 'alive' && voter !== null)
    .flatMap(({ name, address, voter, notWorking = false }) => {
      const caughtUp = lagging?.every((one) => addressOf(one.address) !== address);
      const healthy = isSettledVoter({ down: notWorking, followsLeader: undefined, caughtUp });
      const reason = whyNotVoters([{ address, voter: voter === true, healthy }], [{ name, address }]);
      return unmet('voters', name, 'voter', reason);
    });
  // The agent at a document's address has no name, and stands for its datacenter.
  const named = seen.servers.filter(({ node }) => node !== '');
  return [
    ...named.flatMap((view) => {
      const answer = {
        node: { name: view.node },
        leader: leaderIn(view),
        problem: failureOf(view.leader)?.reason,
      };
      return unmet('leader', view.node, 'leader', whyNoLeader([answer]));
    }),
    ...voters,
    // A server rejects valid tokens until it has caught up, also while autopilot calls it healthy.
    ...named.flatMap((view) => (leaderIn(view) === '' ? [] : unread('tokens', view.node, view.self))),
  ];
}

function ofMembers({ seen, live }: DatacenterScope): Found[] {
  if (membersOf(seen).state !== 'complete') return [];
  const alive = live.nodes.flatMap((node) =>
    node.inTopology ? unmet('members', node.name, 'alive', whyNotMembers([node], [node.name])) : [],
  );
  const checks = checksOf(seen);
  if (checks.state !== 'complete') return alive;
  const recorded = groupBy(
    checks.value.filter(({ id }) => id === SERF),
    ({ node }) => node,
  );
  const statuses = new Map(live.nodes.map(({ name, status }) => [name, status]));
  return [
    ...alive,
    ...[...new Set([...statuses.keys(), ...recorded.keys()])].flatMap((name) =>
      unmet(
        'catalog',
        name,
        SERF,
        whyNotRecorded({ name, status: statuses.get(name) }, recorded.get(name) ?? []),
      ),
    ),
  ];
}

const ofServices = ({ node, differing }: ServiceComparison): Found[] => [
  ...(visibleIn(differing) ?? []).map(
    (id): Found => ({
      condition: 'catalog',
      node,
      key: `service ${id}`,
      message: msg`the catalog and DNS are outdated for service ${id} on ${node}`,
      passes: true,
    }),
  ),
  ...unread('catalog', node, differing),
];

/** Returns everything that keeps a cluster from being settled. */
export function unmetIn(evidence: Evidence, services: readonly ServiceComparison[] = []): Unmet[] {
  // A change waits for the same conditions, whatever the document mutes.
  const { datacenters, problems } = buildLiveState({ ...evidence, mutes: [] }, null, evidence.startedAt);
  return eachDatacenter({ evidence, datacenters }).flatMap((scope) => {
    const { name: datacenter, checks } = scope.seen;
    const isHere = (one: { readonly datacenter: string }): boolean => one.datacenter === datacenter;
    // Raftyard renews only its own tokens, and releases the names of nodes only with a login on the hosts.
    const isTokenLost = evidence.token === 'given' && failureOf(checks)?.answer === 'unknown-token';
    const lasts = (code: LiveProblemCode): boolean =>
      code === 'container-not-running' ||
      (code === 'node-id-differs' && evidence.address !== undefined) ||
      (code === 'unreadable' && isTokenLost);
    const ofStatus = problems.filter(isHere).flatMap(({ code, node, service = '', message }): Found[] => {
      const condition = CONDITION_OF[code];
      if (condition === undefined) return [];
      return [{ condition, ...(node && { node }), key: `${code} ${service}`, message, lasts: lasts(code) }];
    });
    return [
      ...services.filter(isHere).flatMap(ofServices),
      ...ofStatus,
      ...ofServers(scope),
      ...ofMembers(scope),
      ...evidence.survey.agents
        .filter(isHere)
        .flatMap(({ node, unsynced }) => unread('catalog', node, unsynced)),
    ].map((found) => ({
      ...found,
      datacenter,
      key: [datacenter, found.node, found.condition, found.key].join('/'),
    }));
  });
}

/** Returns whether an expectation covers a fault. */
function covers(
  { datacenters, conditions, nodes }: Expectation,
  { condition, datacenter, node }: Unmet,
): boolean {
  if (!datacenters.includes(datacenter) || !conditions.includes(condition)) return false;
  if (nodes === undefined || (node !== undefined && nodes.changed.includes(node))) return true;
  if (node === undefined) return condition === 'leader' || condition === 'members';
  return nodes.others?.includes(node) === true && condition !== 'catalog' && condition !== 'dns';
}

/**
 * Returns what an operation still waits for, with one entry for each node and condition, and whether waiting longer can change that.
 * @param before the faults that existed before the change, which are ignored unless they pass by themselves
 */
export function stillPending(
  now: readonly Unmet[],
  expectation: Expectation,
  before: readonly Unmet[] = [],
): { readonly pending: Pending[]; readonly isOver: boolean } {
  const known = new Set(before.flatMap(({ key, passes }) => (passes === true ? [] : key)));
  const open = now.filter((one) => covers(expectation, one) && !known.has(one.key));
  const lasting = open.filter(({ lasts }) => lasts === true);
  const isExplained = (one: Unmet): boolean =>
    lasting.some(({ datacenter, node }) => datacenter === one.datacenter && (node ?? one.node) === one.node);
  const shown = [...lasting, ...open.filter((one) => !isExplained(one))];
  const groups = groupBy(shown, ({ datacenter, node, condition }) => [datacenter, node, condition].join('/'));
  return {
    pending: [...groups.values()].map(([{ key: _key, lasts: _lasts, passes: _passes, ...first }]) => first),
    isOver: open.every(isExplained),
  };
}
