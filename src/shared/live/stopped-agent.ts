/** What stopping an agent does to the names of its services. Pure. */
import { firstOf, type Message, msg } from '../text/index.js';
import type { NodeRef } from './remedies.js';
import type { LiveProblemCode, LiveServiceInstance, LiveState } from './types.js';

/** With these, the list of services may be incomplete. */
const UNREAD: ReadonlySet<LiveProblemCode> = new Set([
  'stale',
  'unreadable',
  'access-limited',
  'token-needed',
]);

const isInDns = ({ checks, failingNodeChecks = [] }: LiveServiceInstance): boolean =>
  [...checks, ...failingNodeChecks].every(({ status }) => status !== 'critical');

/** Returns sentences on the services that stop answering, or lose an instance, while a node's agent is down. */
export function namesAfterStopping(
  liveState: Pick<LiveState, 'services' | 'problems'> | null,
  { datacenter, node }: NodeRef,
): Message[] {
  const services = liveState?.services.filter((one) => one.datacenter === datacenter) ?? [];
  const affected = services.flatMap(({ name, instances }) => {
    const answering = instances.filter(isInDns);
    const left = answering.filter((one) => one.node !== node).length;
    // The sentence about the voters covers Consul's own service.
    return name === 'consul' || left === answering.length ? [] : { name, left, all: answering.length };
  });
  const silenced = affected.flatMap(({ name, left }) => (left === 0 ? name : []));
  const reduced = affected.flatMap(({ name, left, all }) =>
    left === 0 ? [] : msg`${name} (keeps ${left} of ${all})`,
  );
  const sentences = [
    ...(silenced.length > 0 ? [msg`These services will stop answering: ${firstOf(silenced)}.`] : []),
    ...(reduced.length > 0 ? [msg`These services lose an instance: ${firstOf(reduced)}.`] : []),
    ...(affected.length > 0
      ? [msg`Their containers keep running, and the names return with the agent.`]
      : []),
  ];
  // A catalog that was read lists at least Consul itself.
  const isUnknown =
    services.length === 0 ||
    liveState?.problems.some((one) => one.datacenter === datacenter && UNREAD.has(one.code));
  if (isUnknown)
    return [
      ...sentences,
      msg`The services could not be read completely. Any that run only on this node will stop answering.`,
    ];
  return affected.length > 0 ? sentences : [msg`No service loses an instance.`];
}
