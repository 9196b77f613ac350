/** What stopping an agent does to the names of its services. Pure. */
import { firstOf, type Message, msg } from '../text/index.js';
import { lostNames, serves } from '../values/lost-names.js';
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
  serves({ checks: [...checks, ...failingNodeChecks] });

type Catalog = Pick<LiveState, 'services' | 'problems'> | null;

const servicesIn = (liveState: Catalog, datacenter: string) =>
  liveState?.services.filter((one) => one.datacenter === datacenter) ?? [];

/** Returns the services that answer through a node, with the number of their instances elsewhere, and the names that have none. */
const affectedBy = (liveState: Catalog, { datacenter, node }: NodeRef) =>
  servicesIn(liveState, datacenter).flatMap(({ name, instances }) => {
    const answering = instances.filter(isInDns).map((one) => ({ ...one, service: name }));
    const leaving = answering.filter((one) => one.node === node);
    const staying = answering.filter((one) => one.node !== node);
    // The sentence about the voters covers Consul's own service.
    if (name === 'consul' || leaving.length === 0) return [];
    return { name, left: staying.length, all: answering.length, lost: lostNames(leaving, staying) };
  });

/** Returns the names that answer only through a node. */
export const soleServicesOf = (liveState: Catalog, place: NodeRef): string[] =>
  affectedBy(liveState, place).flatMap(({ lost }) => lost);

/**
 * Returns sentences on the services that stop answering, or lose an instance, while a node's agent is down.
 * @param withLastAnswer the services for which its host's resolver has a last answer
 */
export function namesAfterStopping(
  liveState: Catalog,
  place: NodeRef,
  withLastAnswer: readonly string[] = [],
): Message[] {
  const { datacenter } = place;
  const affected = affectedBy(liveState, place);
  const sole = soleServicesOf(liveState, place);
  const silenced = sole.filter((name) => !withLastAnswer.includes(name));
  const kept = sole.filter((name) => withLastAnswer.includes(name));
  const reduced = affected.flatMap(({ name, left, all }) =>
    left === 0 ? [] : msg`${name} (keeps ${left} of ${all})`,
  );
  const sentences = [
    ...(silenced.length > 0 ? [msg`These services will stop answering: ${firstOf(silenced)}.`] : []),
    ...(kept.length > 0
      ? [
          msg`These services keep their last address in DNS, but not for their tags or for readers of the catalog, such as Traefik: ${firstOf(kept)}.`,
        ]
      : []),
    ...(reduced.length > 0 ? [msg`These services lose an instance: ${firstOf(reduced)}.`] : []),
    ...(affected.length > kept.length
      ? [msg`Their containers keep running, and the names return with the agent.`]
      : []),
  ];
  // A catalog that was read lists at least Consul itself.
  const isUnknown =
    servicesIn(liveState, datacenter).length === 0 ||
    liveState?.problems.some((one) => one.datacenter === datacenter && UNREAD.has(one.code));
  if (isUnknown)
    return [
      ...sentences,
      msg`The services could not be read completely. Any that run only on this node may stop answering.`,
    ];
  return affected.length > 0 ? sentences : [msg`No service loses an instance.`];
}
