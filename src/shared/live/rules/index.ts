/** Finds a cluster's problems in the evidence, for `status`, `watch` and the window. Pure. */

import { withRunnableHints } from '../../availability.js';
import { gapOf, visibleIn } from '../../reading.js';
import type { Steps } from '../../steps.js';
import type { HidingGap } from '../alerts.js';
import { type Evidence, PENDING } from '../evidence.js';
import { containersIn, verdictsOf } from '../names/index.js';
import { bySeverity, isOfApplication, isVerdict } from '../problems.js';
import { inOrderOfRepair, withSafeHints } from '../server-sets.js';
import type { LiveDatacenter, LiveProblem } from '../types.js';
import { ADOPTED_RULES } from './adopted.js';
import { AGREEMENT_RULE } from './agreement.js';
import { BACKUP_RULES } from './backups.js';
import { withRestartsExcused } from './being-changed.js';
import { CONNECTIONS_RULE } from './connections.js';
import { CONTAINER_DNS_RULES } from './container-dns.js';
import { EXPECTED_RULE, mayPersist } from './expected.js';
import { FAILED_CONTAINER_RULES } from './failed-containers.js';
import { FEDERATION_RULES } from './federation.js';
import { gapProblems } from './gaps.js';
import { HOST_RULES } from './hosts.js';
import { LOST_DATA_RULE } from './lost-data.js';
import { withLostHosts } from './lost-hosts.js';
import { MEMBER_RULES } from './members.js';
import { pruneProblems, withNodeMutes } from './mutes.js';
import { NAMES_RULE, SHARED_NAMES_RULE, SURVIVORS_RULE } from './names.js';
import { OPEN_WORK_RULE } from './open-work.js';
import { FORWARDING_RULE, OVERLAP_RULE, OWN_HOST_RULE } from './own-host.js';
import { PUBLIC_SERVICES_RULE } from './public-services.js';
import { RAFT_RULES } from './raft.js';
import { nodesByHost, type Skipped } from './rule.js';
import { SECURITY_RULES } from './security.js';
import { SERVICE_RULES } from './services.js';
import { SPLIT_RULES } from './split.js';
import { TUNNEL_RULE } from './tunnel.js';

const RULES = [
  LOST_DATA_RULE,
  EXPECTED_RULE,
  OPEN_WORK_RULE,
  RAFT_RULES,
  MEMBER_RULES,
  SPLIT_RULES,
  AGREEMENT_RULE,
  SECURITY_RULES,
  SERVICE_RULES,
  FAILED_CONTAINER_RULES,
  NAMES_RULE,
  CONNECTIONS_RULE,
  SURVIVORS_RULE,
  SHARED_NAMES_RULE,
  CONTAINER_DNS_RULES,
  FEDERATION_RULES,
  HOST_RULES,
  OWN_HOST_RULE,
  FORWARDING_RULE,
  OVERLAP_RULE,
  TUNNEL_RULE,
  PUBLIC_SERVICES_RULE,
  ADOPTED_RULES,
  BACKUP_RULES,
].flat();

/** Returns all problems of a cluster, errors first, and notes on what was not checked. */
export function* problemSteps(
  evidence: Evidence,
  datacenters: readonly LiveDatacenter[],
): Steps<LiveProblem[]> {
  const cluster = { evidence, datacenters };
  const results: ReturnType<(typeof RULES)[number]>[] = [];
  for (const rule of RULES) {
    results.push(rule(cluster));
    yield;
  }
  const found = [
    ...withRestartsExcused(
      withNodeMutes(
        results.flatMap(({ problems }) => problems),
        cluster,
      ),
      cluster,
    ),
    ...pruneProblems(cluster),
    ...gapProblems(
      results.flatMap(({ skipped }) => skipped),
      cluster,
    ),
  ];
  const ordered = inOrderOfRepair(withLostHosts(found, cluster));
  return withRunnableHints(withSafeHints(ordered), evidence.offers).toSorted(bySeverity);
}

const EVERYTHING: HidingGap = { subject: '', cause: 'failed' };

/** Returns a function that names the gaps in which a problem could exist unseen. */
export function gapsOver(
  evidence: Evidence,
  datacenters: readonly LiveDatacenter[],
): (problem: LiveProblem) => HidingGap[] {
  const cluster = { evidence, datacenters };
  // Not needed for a cluster without problems.
  let skipped: readonly Skipped[] | undefined;
  return (found) => {
    const { code, datacenter, node, host, service = '', nodes = [], container } = found;
    if (mayPersist(evidence, found)) return [EVERYTHING];
    // An address is requested without the cluster.
    if (found.address !== undefined) return [];
    const uninspected = container && evidence.survey.hosts.find((one) => one.host === host)?.uninspected;
    if (uninspected?.includes(container?.id ?? '')) return [EVERYTHING];
    if (evidence.address?.identity?.match === 'other' || datacenters.length === 0) return [EVERYTHING];
    const index = datacenters.findIndex(({ name }) => name === datacenter);
    const [live, seen] = [datacenters[index], evidence.datacenters[index]];
    if (live === undefined ? evidence.address?.datacenters.state === 'unavailable' : live.staleSince !== null)
      return [EVERYTHING];
    const needsVerdict = isOfApplication({ code }) && service !== '';
    const unjudged = needsVerdict ? gapOf(verdictsOf(evidence).get(datacenter) ?? PENDING) : undefined;
    // A check is read apart from the catalog, and only a failed read leaves open whether its name has gone.
    if (unjudged && (code !== 'check-critical' || unjudged.cause === 'failed')) return [EVERYTHING];
    // A verdict can rest on the containers of a host.
    if (isVerdict({ code }))
      return (seen ? containersIn(evidence, seen) : [])
        .filter((one) => nodes.includes(one.node) && one.failedContainers?.state === 'unavailable')
        .map((one) => ({ subject: one.node, cause: 'failed' }));
    // What a filtered list does show is in sight.
    const isListed = (): boolean | undefined =>
      code === 'check-critical'
        ? seen && visibleIn(seen.checks)?.some((check) => check.node === node && check.service === service)
        : live?.nodes.some(({ name, status }) => name === node && status === 'alive');
    const covers = ({ place }: Skipped): boolean => {
      if (place.host !== undefined)
        return (
          place.host === host ||
          (node !== undefined && nodesByHost(cluster).get(place.host)?.node?.name === node)
        );
      return place.node === undefined
        ? place.datacenter === datacenter || live === undefined
        : place.node === node;
    };
    skipped ??= RULES.flatMap((rule) => rule(cluster).skipped);
    return skipped
      .filter(
        (one) => one.codes.includes(code) && covers(one) && !(one.gap.cause === 'filtered' && isListed()),
      )
      .map(({ subject, gap: { cause } }) => ({ subject: JSON.stringify(subject), cause }));
  };
}
