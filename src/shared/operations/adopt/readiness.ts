/** Checks that the cluster is healthy enough to be adopted, and that the document describes it. Pure. */
import type { DesiredNode } from '../../desired/types.js';
import type { OldAgent } from '../../plan/adopted/types.js';
import { leadershipOf } from '../../plan/cluster/leadership.js';
import { agentsOf, votersOf } from '../../plan/cluster/migration.js';
import type { Draft } from '../../plan/draft.js';
import { tokensSeen } from '../../plan/security/seen.js';
import type { PlanIssue } from '../../plan/types.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { compareVersions, parseVersion, sameAddress } from '../../values/index.js';
import { type AdoptionOptions, isInterrupted, unreachableBlockers } from './steps.js';

/** A floating tag such as 1.16 is not enough: it may be a newer patch. */
function isSameVersion(old: string, next = ''): boolean {
  const [a, b] = [parseVersion(old), parseVersion(next)];
  return /\d+\.\d+\.\d+/.test(next) && a !== undefined && b !== undefined && compareVersions(a, b) === 0;
}

/** Returns what prevents a node and an old agent from using the same data, as `old → new`. */
export function identityChanges(old: OldAgent, node: DesiredNode, version = node.version): string[] {
  const role = old.server ? 'server' : 'client';
  return [
    ...(old.node === node.node ? [] : [`${old.node} → ${node.node}`]),
    ...(role === node.role ? [] : [`${role} → ${node.role}`]),
    ...(old.datacenter === node.datacenter ? [] : [`${old.datacenter} → ${node.datacenter}`]),
    ...(sameAddress(old.advertise, node.advertise) ? [] : [`${old.advertise} → ${node.advertise}`]),
    ...(isSameVersion(old.version, version)
      ? []
      : [`Consul ${old.version} → ${version ?? node.container.image}`]),
  ];
}

const notReady = (message: Message, hint: Message): PlanIssue => ({
  severity: 'blocker',
  code: 'adoption-not-ready',
  message,
  hint,
});

function datacenterIssues(
  { nodes, facts }: Draft,
  hosts: AdoptionOptions['hosts'],
  name: string,
): PlanIssue[] {
  const own = nodes.filter(({ datacenter }) => datacenter === name);
  const resumes = own.some(({ host }) => hosts[host] !== undefined && isInterrupted(hosts[host]));
  if (!resumes && leadershipOf(own, facts) !== 'led')
    return [notReady(msg`the servers of ${name} have no leader`, msg`Restore its servers, and plan again.`)];
  const isOther = (address: string): boolean => !own.some(({ advertise }) => sameAddress(advertise, address));
  const voters = votersOf(name, facts).filter(isOther);
  if (voters.length > 0)
    return [
      notReady(
        msg`${name} has servers that are not in the document: ${nameList(voters)}`,
        msg`Import the cluster again with all of its servers${suggest('import')}.`,
      ),
    ];
  const others = agentsOf(facts)
    .flatMap(({ datacenter, members = [] }) => (datacenter === name ? members : []))
    .filter(({ alive, address }) => alive && isOther(address));
  if (others.length === 0) return [];
  return [
    {
      severity: 'warning',
      code: 'not-managed',
      message: msg`These clients are not in the document, and keep running as they are: ${nameList(others.map((one) => one.name))}`,
      hint: msg`Raftyard does not upgrade them, and turning on encryption or ACLs later would disconnect them.`,
    },
  ];
}

export function readinessIssues(draft: Draft, hosts: AdoptionOptions['hosts']): PlanIssue[] {
  const { topology, nodes, facts } = draft;
  const mismatches = nodes.flatMap((node): PlanIssue[] => {
    const host = hosts[node.host];
    const changes =
      host === undefined || host.stage === 'adopted' ? [] : identityChanges(host.record.agent, node);
    if (changes.length === 0) return [];
    return [
      {
        severity: 'blocker',
        code: 'adoption-mismatch',
        host: node.host,
        message: msg`Adoption keeps the name, role, address and Consul version of an agent, but the document changes ${changes}`,
        hint: msg`Make the document match the running agents, with the full version in its image. All agents need the same version. You can change these afterwards.`,
      },
    ];
  });
  const blind =
    topology.secure.acl && tokensSeen(facts) === undefined && !Object.values(hosts).some(isInterrupted);
  return [
    ...unreachableBlockers(draft),
    ...mismatches,
    ...topology.datacenters.flatMap(({ name }) => datacenterIssues(draft, hosts, name)),
    ...(blind
      ? [
          notReady(
            msg`no server of ${topology.name} lists its ACL tokens`,
            msg`Check that the token is a management token, and that the servers have a leader.`,
          ),
        ]
      : []),
  ];
}
