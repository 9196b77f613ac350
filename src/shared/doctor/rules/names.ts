/** Makes the findings agree with the verdicts on names, which the other rules only explain. */
import { knownVerdicts } from '../../live/names/index.js';
import { serviceKey } from '../../live/names/key.js';
import { mutesFor } from '../../live/names/text.js';
import type { LiveProblem } from '../../live/types.js';
import { msg } from '../../text/index.js';
import { INSTANCE_CODES, isNameMuted, isOfNode, type Mute, matches } from '../../values/mutes.js';
import { isIdOf } from '../catalog/callers.js';
import { type FindingCode, isFault } from '../codes.js';
import { type Case, type Cause, observed } from './case.js';
import { missingEntries } from './mutes.js';

/** Returns whether a cause accounts for an instance that a verdict is about. */
function accountsFor(cause: Cause, verdict: LiveProblem, symptoms: readonly LiveProblem[]): boolean {
  // A service can have a harmless finding beside the one that explains its outage.
  if (verdict.severity === 'error' && !isFault(cause)) return false;
  if (cause.code === 'service-unavailable' || cause.code === 'service-withheld')
    return serviceKey(cause) === serviceKey(verdict);
  return symptoms.some((one) => cause.explains?.(one));
}

/** Returns the problems of the instances and nodes behind a verdict. */
const symptomsOf = ({ problems }: Case, verdict: LiveProblem): LiveProblem[] =>
  problems.filter(
    (one) =>
      one.datacenter === verdict.datacenter &&
      verdict.nodes?.includes(one.node ?? '') &&
      (one.service === undefined
        ? one.code === 'node-failed' || one.code === 'check-critical'
        : one.code !== 'service-missing' && serviceKey(one) === serviceKey(verdict)),
  );

/** The causes that only say that a service cannot be found or reached. */
const OF_ABSENCE: ReadonlySet<string> = new Set([
  'name-unanswered',
  'service-gone',
  'service-reaped',
  ...INSTANCE_CODES,
]);

function isMutedAsDown({ evidence: { mutes = [] } }: Case, cause: Cause): boolean {
  const { code, datacenter, service, tag, targets = [] } = cause;
  if (!OF_ABSENCE.has(code)) return false;
  const isMuted = (name: string): boolean =>
    isNameMuted(mutes, { datacenter, service: name, tag, state: 'down' });
  if (service !== undefined) return isMuted(service);
  const muted = mutes.flatMap((one) => one.service ?? []).filter(isMuted);
  return targets.length > 0 && targets.every((id) => muted.some((name) => isIdOf(id, name)));
}

/** Returns whether exact entries accept every instance that a cause is about. */
function isMutedExactly(c: Case, cause: Cause): boolean {
  const { code, datacenter, targets = [] } = cause;
  const down = (c.evidence.mutes ?? []).filter(
    (one) => one.state === 'down' && one.instance !== undefined && matches(one.datacenter, datacenter),
  );
  if (code === 'service-gone' || code === 'service-reaped')
    return (
      targets.length > 0 &&
      targets.every((id) => down.some((one) => one.instance === id && matches(cause.node, one.node ?? '')))
    );
  if (code !== 'name-unanswered') return missingEntries(c, cause)?.length === 0;
  const verdict = knownVerdicts(c.evidence).get(serviceKey(cause));
  return (
    verdict?.troubled.every(({ reported }) => reported !== 'down') === true &&
    down.some(
      ({ service, tag }) =>
        matches(service, verdict.service) &&
        (tag === undefined ? verdict.inDns === 0 : matches(tag, cause.tag ?? '')),
    )
  );
}

/** Returns the mutes that would accept a finding about a service, or about nodes that are down. */
export function mutesOf(c: Case, cause: Cause, symptoms: readonly LiveProblem[]): readonly Mute[] {
  const { code, service, tag } = cause;
  const offered = symptoms.flatMap((one) => one.mutes ?? []);
  if (service === undefined) return offered.some(isOfNode) ? offered : [];
  // Only `doctor` sees the applications that ask with `?passing`, for which a node's warning is a failure.
  const verdict = knownVerdicts(c.evidence).get(serviceKey(cause));
  const failsByWarnings = code === 'service-unavailable' && isFault(cause);
  if (failsByWarnings && verdict && offered.length === 0)
    return mutesFor(verdict, c.datacenters.length > 1, failsByWarnings);
  if (offered.length > 0 || !OF_ABSENCE.has(code) || !isFault(cause)) return offered;
  return missingEntries(c, cause) ?? (tag === undefined ? [{ service, state: 'down' }] : []);
}

/** Gives each verdict to the cause that explains it, or else makes it a finding of its own. */
export function withVerdicts(c: Case, verdicts: readonly LiveProblem[]): Case {
  const causes = c.causes.filter((cause) => !isMutedAsDown(c, cause) && !isMutedExactly(c, cause));
  for (const verdict of verdicts) {
    const { code, datacenter, service = '', message, nodes = [] } = verdict;
    if (causes.some((one) => isFault(one) && one.explains?.(verdict))) continue;
    const symptoms = symptomsOf(c, verdict);
    const index = causes.findIndex((one) => accountsFor(one, verdict, symptoms));
    const cause = causes[index];
    const explains = (one: LiveProblem): boolean => one === verdict || cause?.explains?.(one) === true;
    if (cause === undefined) {
      const host = c.hostOf.get(nodes[0] ?? '') ?? c.agents[0]?.host ?? '';
      const evidence =
        nodes.length === 0
          ? []
          : [observed(host, c.at, msg`the instances that do not pass are on ${nodes.slice(0, 8)}`)];
      const next = verdict.expected && msg`Start the missing instances. ${verdict.hint ?? ''}`;
      causes.push({
        code: code as FindingCode,
        datacenter,
        service,
        nodes,
        message,
        evidence,
        explains,
        ...(next && { next }),
      });
    } else {
      // A risk is printed without its symptoms.
      const isOwnRisk = !isFault(cause) && cause.service !== undefined;
      causes[index] = {
        ...cause,
        explains,
        ...(isOwnRisk && { message: msg`${message}; ${cause.message}` }),
      };
    }
  }
  const ofServices = c.problems.filter((one) => one.service !== undefined);
  const others = c.problems.filter((one) => one.service === undefined);
  return { ...c, causes, problems: [...others, ...verdicts, ...ofServices] };
}
