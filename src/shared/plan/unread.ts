/** Reports what preflight could not read. It blocks nothing, because the plan may be what repairs the cause. */
import { primaryDatacenter } from '../desired/index.js';
import { groupBy } from '../group-by.js';
import { type Message, msg, nameList, patternOf } from '../text/index.js';
import { has } from '../versions/index.js';
import { type Draft, phase } from './draft.js';
import type { Unread } from './facts.js';
import { hasCluster } from './lineage/find.js';
import { isBlockedByLoss } from './lost-data/issues.js';
import { aclSeen } from './security/seen.js';
import { OUTDATED_STORE } from './security/token-state.js';
import type { PlanIssue } from './types.js';

const SUBJECTS: Readonly<Record<keyof Unread, Message>> = {
  agent: msg`the agent’s settings`,
  services: msg`the registered services`,
  keyring: msg`the gossip keyring`,
  certificate: msg`the certificate in use`,
  members: msg`the cluster’s members`,
  nodes: msg`the node IDs in the catalog`,
  autopilot: msg`the autopilot settings`,
  raft: msg`the Raft configuration`,
  secondLeader: msg`whether the server also follows a returned leader`,
  forwarding: msg`the FORWARD policy of iptables`,
  tokens: msg`the ACL tokens and policies`,
};

/** These also count on a host without a node: a server that is about to leave may be the leader. */
const CLUSTER_WIDE: ReadonlySet<keyof Unread> = new Set(['members', 'nodes', 'autopilot', 'tokens']);

/** Returns whether an issue reports a failed read: the plan may then lack steps. */
export const isUnread = ({ code }: Pick<PlanIssue, 'code'>): boolean =>
  code === 'not-checked' || code === 'application-services-left';

/** Returns the hosts whose agents seem to have no leader and a wrong token, only because the servers have lost their data. */
function hostsAwaitingStart({
  topology,
  datacenters,
  lost,
}: Pick<Draft, 'topology' | 'datacenters' | 'lost'>): Set<string> {
  const unusable = lost.flatMap(({ loss, datacenter }) => (loss === 'restarted' ? [] : datacenter));
  const areAllTokensLost = topology.secure.acl && unusable.includes(primaryDatacenter(topology));
  const affected = datacenters.filter(({ name }) => areAllTokensLost || unusable.includes(name));
  return new Set(affected.flatMap(({ works }) => works.map(({ node }) => node.host)));
}

/** Adds one issue for each subject and reason. */
export const reportUnread = phase(
  (builder, { topology, facts, membership, rollOut, issues, steps, datacenters, lost }) => {
    // These blockers already say why nothing can be read.
    const lacksSecrets = issues.some(({ code }) => code === 'secrets-needed' || code === 'secrets-missing');
    if (lacksSecrets || isBlockedByLoss({ issues })) return;
    const hostsWithoutData = hostsAwaitingStart({ topology, datacenters, lost });
    let waitsForStart = false;
    // The agents of a failed first deployment have nothing to report.
    const startingOver = new Set(
      datacenters.flatMap(({ leadership, works }) =>
        works.flatMap(({ node, need }) => (leadership === 'new' && need === 'replace' ? node.host : [])),
      ),
    );
    const predatesMinQuorum = datacenters.every(({ works }) =>
      works.every(
        ({ node }) => node.version !== undefined && !has(node.version, 'key', 'autopilot.min_quorum'),
      ),
    );
    const issue = { severity: 'warning', code: 'not-checked' } as const;
    for (const subject of Object.keys(SUBJECTS) as (keyof Unread)[]) {
      // The rollout creates all of them.
      if (subject === 'tokens' && rollOut.active.has('acl')) continue;
      // No step depends on the settings then.
      if (subject === 'autopilot' && predatesMinQuorum) continue;
      const gaps = Object.values(facts).flatMap((found) => {
        if (!found.reachable || found.unread?.[subject] === undefined || startingOver.has(found.host))
          return [];
        const { host, agent } = found;
        const counts =
          membership.placed.has(host) || (CLUSTER_WIDE.has(subject) && hasCluster(found, topology.id));
        return counts ? [{ host, own: [host, agent?.nodeName ?? host], ...found.unread[subject] }] : [];
      });
      const unexplained = gaps.filter(({ host }) => !hostsWithoutData.has(host));
      waitsForStart ||= unexplained.length < gaps.length;
      for (const alike of groupBy(unexplained, ({ reason, own }) =>
        patternOf({ text: reason, own }),
      ).values()) {
        const [{ reason, hint }] = alike;
        builder.issue({
          ...issue,
          message: msg`Could not read ${SUBJECTS[subject]} on ${nameList(alike.map(({ host }) => host))}: ${reason}`,
          ...(hint === undefined ? {} : { hint: msg`${hint}` }),
        });
      }
    }
    // Its code makes the run plan again at its end.
    if (waitsForStart)
      builder.issue({
        ...issue,
        severity: 'note',
        message: msg`The agents cannot be read before the empty start, so they are checked again afterwards`,
      });
    if (aclSeen(facts)?.found === 'no-token' && !steps.some(({ action }) => action.kind === 'acl-bootstrap'))
      builder.issue({
        ...issue,
        message: msg`Could not read the ACL tokens and policies: this computer has no management token`,
        hint: OUTDATED_STORE.hint,
      });
  },
);
