/** Judges the failed connections to the instances of expected services. Pure. */
import { visibleIn } from '../../reading.js';
import { firstOf, type Message, msg } from '../../text/index.js';
import { matches } from '../../values/mutes.js';
import type { DatacenterEvidence, Evidence } from '../evidence.js';
import { redeploysIn } from '../redeploys.js';
import { nodesBeingChanged } from '../rules/being-changed.js';
import type { BlockedInstance } from './evidence.js';

export const connectionsIn = ({ survey }: Evidence, { name }: DatacenterEvidence) =>
  survey.connections?.find(({ datacenter }) => datacenter === name)?.blocked;

/** Returns the blocked instances, without the failures that a release or a running change may have caused at either end. */
export function blockedIn(evidence: Evidence, seen: DatacenterEvidence): BlockedInstance[] {
  const read = connectionsIn(evidence, seen);
  const changed = nodesBeingChanged(evidence);
  const isChanged = (host: string): boolean =>
    seen.planned?.some((node) => node.host === host && changed.has(node.name)) === true;
  const isReleased = ({ node, service }: BlockedInstance): boolean =>
    redeploysIn(seen).some(
      (one) => one.phase === 'turn' && one.node === node && matches(service, one.service),
    );
  return ((read && visibleIn(read)) ?? []).flatMap((instance) => {
    const from = instance.from.filter((host) => !isChanged(host));
    return from.length === 0 || isChanged(instance.host) || isReleased(instance) ? [] : { ...instance, from };
  });
}

export const blockedText = ({ from, service, host, port }: BlockedInstance): Message =>
  msg`${firstOf(from)} cannot connect to ${service} on ${host}, at port ${String(port)}`;
