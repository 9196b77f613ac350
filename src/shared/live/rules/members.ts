/** Rules on the members of a datacenter, and on how they differ from the document. */
import { isEnterprise } from '../../consul/image-config.js';
import { visibleIn } from '../../reading.js';
import { asAgent, asNode, because, type Message, msg, suggest } from '../../text/index.js';
import { canonicalAddress, isIpAddress } from '../../values/index.js';
import { isOutOfSupport } from '../../versions/index.js';
import { answers, failureOf, PENDING, type PlannedNode } from '../evidence.js';
import { leaderIn, mergedMembers } from '../merge.js';
import type { ObservedMember } from '../observations.js';
import { problem } from '../problems.js';
import { membersOf } from '../sight.js';
import type { LiveNode, LiveProblem, LiveProblemCode } from '../types.js';
import { confirmedLeader } from './raft.js';
import { type Cluster, type DatacenterScope, eachDatacenter, rule } from './rule.js';

/** Returns how a running agent differs from its node in the document. @param runsIn the datacenter that it reports */
function difference(
  datacenter: string,
  { name, role, address }: PlannedNode,
  member: ObservedMember | undefined,
  runsIn = '',
): LiveProblem | undefined {
  const found = (message: Message, hint = msg`Apply the document${suggest('apply')}, or correct it.`) =>
    problem('node-differs', { datacenter, node: name }, message, hint);
  if (runsIn !== '' && runsIn !== datacenter.toLowerCase())
    return found(
      msg`${name} runs in datacenter ${runsIn}, but the document has it in ${datacenter}`,
      msg`A datacenter cannot be renamed. Restore its original name in the document, and apply it${suggest('apply')}.`,
    );
  if (member?.status !== 'alive') return undefined;
  if (member.server !== (role === 'server'))
    return found(
      member.server
        ? msg`${name} runs as a server, but is a client in the document`
        : msg`${name} runs as a client, but is a server in the document`,
    );
  return isIpAddress(address) && canonicalAddress(member.address) !== address
    ? found(msg`${name} has the address ${member.address} in the cluster, but ${address} in the document`)
    : undefined;
}

/** Returns a function that gives the first sign of an agent's failure, from gossip as far as that was read, and from its own answer. */
function agentJudge(scope: DatacenterScope, { evidence }: Cluster) {
  const { seen, current, place } = scope;
  const isListed = current(membersOf(seen)).state !== 'unavailable';
  const members = new Map(isListed ? mergedMembers(seen)?.map((member) => [member.name, member]) : []);
  const planned = new Map(seen.planned?.map((node) => [node.name, node]));
  const causes = new Map(evidence.survey.hosts.map(({ host, cause }) => [host, cause]));
  const lost = new Set(evidence.hosts.flatMap(({ name, login }) => (failureOf(login) ? name : [])));
  const confirmed = confirmedLeader(scope);
  return ({ name, status, container }: LiveNode): LiveProblem | undefined => {
    const node = planned.get(name);
    const view = seen.servers.find((one) => one.node === name);
    const isStopped = (container ?? 'running') !== 'running';
    // A stopped container and an unreachable host have problems of their own.
    const isExplained = isStopped || lost.has(node?.host ?? '');
    const silence = isExplained ? undefined : failureOf(view?.leader ?? PENDING);
    const cause =
      isExplained || view === undefined || leaderIn(view) !== '' ? undefined : causes.get(node?.host ?? '');
    const found = (code: LiveProblemCode, message: Message): LiveProblem => ({
      ...problem(
        code,
        { ...place, node: name },
        cause?.message ?? because(message, silence?.reason),
        cause?.hint ?? silence?.hint,
      ),
      ...(cause && { diagnosed: true }),
    });
    const runsIn = view && answers(view) ? visibleIn(view.self)?.datacenter : undefined;
    const differs = node && !isStopped && difference(place.datacenter, node, members.get(name), runsIn);
    if (differs) return differs;
    if (isListed && status === 'failed') return found('node-failed', msg`${asNode(name)} has failed`);
    if (node === undefined) return undefined;
    if (isListed && (status === 'left' || (status === 'leaving' && !isStopped)))
      return found('node-left', msg`${asNode(name)} has left the cluster`);
    if (isStopped) return undefined;
    if (isListed && status === 'missing')
      return found('node-missing', msg`${asNode(name)} is not a member of the cluster`);
    if (silence !== undefined || (status === 'unreachable' && !isExplained))
      return found('node-unreachable', msg`${asAgent(name)} does not respond`);
    return view && answers(view) && leaderIn(view) === '' && (confirmed ?? cause) !== undefined
      ? found(
          'not-joined',
          msg`${asNode(name)} reports no leader, although ${asNode(confirmed ?? '')} is the leader`,
        )
      : undefined;
  };
}

const versionsIn = (nodes: readonly LiveNode[]): Set<string> =>
  new Set(nodes.flatMap(({ status, version }) => (status === 'alive' ? version : [])));

export const MEMBER_RULES = [
  rule({
    subject: msg`members`,
    codes: ['node-unreachable', 'not-joined'],
    over: eachDatacenter,
    // It must also run when nothing answers. The next rule reports what is missing without the members.
    needs: () => ({}),
    check: (_, scope, cluster) =>
      scope.live.nodes.filter(({ inTopology }) => inTopology).map(agentJudge(scope, cluster)),
  }),
  rule({
    subject: msg`members`,
    codes: [
      'node-failed',
      'node-left',
      'node-missing',
      'node-differs',
      'not-in-topology',
      'split-servers',
      'version-unsupported',
    ],
    essential: (datacenter) => msg`the members of ${datacenter} cannot be read`,
    over: eachDatacenter,
    needs: ({ seen, current }) => ({ members: current(membersOf(seen)) }),
    acceptsPartial: true,
    check: (_, { live, place }, { evidence, datacenters }) => {
      const earlier = versionsIn(
        datacenters.slice(0, datacenters.indexOf(live)).flatMap(({ nodes }) => nodes),
      );
      return [
        ...live.nodes.map(
          ({ name, address, status, inTopology }) =>
            !inTopology &&
            status !== 'left' &&
            status !== 'leaving' &&
            problem(
              'not-in-topology',
              { ...place, node: name },
              msg`${name} (${address}) is a member but not in the document`,
            ),
        ),
        // Some Enterprise releases are supported for longer.
        ...[...versionsIn(live.nodes)]
          .filter(
            (version) =>
              !earlier.has(version) && isOutOfSupport(version) && !isEnterprise(evidence.image, version),
          )
          .map((version) =>
            problem(
              'version-unsupported',
              place,
              msg`Consul ${version} is no longer supported and receives no fixes`,
            ),
          ),
      ];
    },
  }),
  rule({
    subject: msg`node IDs`,
    codes: ['node-id-differs'],
    over: ({ evidence }) =>
      evidence.survey.nodeIds.map(({ datacenter, differing }) => ({ place: { datacenter }, differing })),
    needs: ({ differing }) => ({ differing }),
    acceptsPartial: true,
    check: ({ differing }, { place }) =>
      differing.map(({ node, id, registered }) =>
        problem(
          'node-id-differs',
          { ...place, node },
          msg`${asNode(node)} cannot update its services and checks: its node ID is ${id}, but the catalog has ${registered}`,
          msg`Apply the document to remove the outdated entry from the catalog${suggest('apply')}.`,
        ),
      ),
  }),
];
