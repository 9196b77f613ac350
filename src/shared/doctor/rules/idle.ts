/** Recognizes the checks that are critical by design, or whose instance nobody misses. */
import type { ObservedCheck, ObservedInstance } from '../../live/index.js';
import { isMaintenanceCheck } from '../../live/maintenance.js';
import { type Message, msg } from '../../text/index.js';
import { isIncidental } from '../catalog/callers.js';
import type { CatalogInstance } from '../catalog/evidence.js';

/** The roles that only one instance has at a time. */
const LEADING = /(?<![a-z])(primary|master|leader|active|write|rw|vip)(?![a-z])/i;
/** The roles that may have no instance at all. */
const FOLLOWING =
  /(?<![a-z])(replica|standby|slave|secondary|follower|passive|a?sync|read-?only|ro)s?(?![a-z])/i;
const WAITING =
  /(?<![a-z])(standby|passive|spare|role\W+(slave|replica)|not (the )?(primary|master|leader|active))(?![a-z])/i;
/** The check did not reach a program that could have declined a role. */
const BROKEN =
  /^TTL expired|dial tcp|deadline exceeded|timed out|refused|x509:|tls:|not found|^HTTP \S+ \S+ 40[0-5]\b/i;

interface Surroundings {
  /** The checks of the datacenter. */
  readonly checks: readonly ObservedCheck[];
  /** The healthy instances of the services that have a critical check. */
  readonly healthy: readonly ObservedInstance[];
  /** The instances of any service that have just answered a check. */
  readonly answering: readonly CatalogInstance[];
}

function isStandby(
  { name, output }: ObservedCheck,
  own: ObservedInstance,
  { healthy }: Surroundings,
): boolean {
  const hasRole = ({ service, tags, id }: ObservedInstance): boolean =>
    service === own.service && (id === own.id || String(tags.toSorted()) === String(own.tags.toSorted()));
  const isSameProgram = ({ node, address, port }: ObservedInstance): boolean =>
    node === own.node && address === own.address && port === own.port;
  const holders = healthy.filter((one) => hasRole(one) && !isSameProgram(one)).length;
  const isServed = holders > 0;
  // A spare may not even run.
  if (isServed && WAITING.test(own.id)) return true;
  if (BROKEN.test(output)) return false;
  const label = [own.service, own.id, name, /^HTTP \S+ \w+:\/\/[^/]+(\S*)/.exec(output)?.[1]].join(' ');
  const hasOtherRole = healthy.some(isSameProgram);
  if (!isServed) return hasOtherRole && FOLLOWING.test(label);
  const isRole = (holders === 1 && LEADING.test(label)) || WAITING.test(output);
  return (
    isRole ||
    (hasOtherRole &&
      (FOLLOWING.test(label) || healthy.some((one) => isSameProgram(one) && one.service === own.service)))
  );
}

const isProxy = (service: string): boolean => service.endsWith('-sidecar-proxy');

/** Returns whether callers can do without a failing instance: others take its place, or its service is not one that applications call. */
export function isDispensable(own: ObservedInstance, { checks, healthy, answering }: Surroundings): boolean {
  const others = healthy.filter(({ service }) => service === own.service);
  if (others.length > 0) return !LEADING.test(own.id) || others.some(({ id }) => LEADING.test(id));
  // Only a proxy calls another proxy.
  if (isProxy(own.service))
    return !checks.some(
      ({ service, name, status }) => isProxy(service) && status === 'passing' && !name.includes('Alias'),
    );
  return isIncidental(own, answering);
}

/** Returns the sentence that says why a critical check does no harm; undefined if nothing suggests that. */
export function whyIdle(
  check: ObservedCheck,
  instance: ObservedInstance | undefined,
  around: Surroundings,
): ((what: string, nodes: readonly string[]) => Message) | undefined {
  const isPaused = around.checks.some(
    ({ node, id, serviceId }) =>
      node === check.node && isMaintenanceCheck(id) && ['', check.serviceId].includes(serviceId),
  );
  if (isPaused) return (what, nodes) => msg`${what} on ${nodes} fails its check during a maintenance`;
  if (instance === undefined) return undefined;
  if (isStandby(check, instance, around))
    return (what, nodes) =>
      msg`${what} on ${nodes} seems to be on standby: it fails the check of a role that it does not have now`;
  return instance.port === 0 && check.output === ''
    ? (what, nodes) => msg`the check of ${what} on ${nodes} has no result yet, as for a job that has not run`
    : undefined;
}
