/** Applies the exact mutes to the causes that only `doctor` finds. */
import { withPrunesJoined } from '../../live/names/fold.js';
import { pruneProblem } from '../../live/rules/mutes.js';
import { isAboutData } from '../../live/server-sets.js';
import type { LiveProblem } from '../../live/types.js';
import { visibleIn } from '../../reading.js';
import { INSTANCE_CODES, type Mute, matches, mutesExcept, namesInstance } from '../../values/mutes.js';
import { catalogsOf } from '../catalog/view.js';
import { withCauses } from '../causes.js';
import { reachedInstances } from '../paths/index.js';
import type { Case, Cause, CauseRule } from './case.js';

/**
 * Returns the case after these rules, without the causes that only concern muted nodes. The later rules still see those, so that they blame
 * no other agent for the silence.
 * @param muted the notes of `status` on these nodes
 */
export function withCausesOfOthers(
  start: Case,
  rules: readonly CauseRule[],
  muted: readonly LiveProblem[],
): Case {
  const isOfMuted = (cause: Cause): boolean => {
    const here = muted.filter(({ datacenter }) => datacenter === cause.datacenter);
    const nodes = [cause.node ?? [], cause.nodes ?? []].flat();
    const isThere =
      nodes.length > 0
        ? nodes.every((node) => here.some((one) => one.node === node))
        : here.some(({ host }) => host !== undefined && host === cause.host);
    return (
      isThere &&
      cause.service === undefined &&
      !isAboutData(cause) &&
      !start.problems.some((one) => one.severity === 'error' && cause.explains?.(one))
    );
  };
  const hidden = new Set<Cause>();
  const hide = (cause: Cause): Cause => {
    // A warning that follows from it, such as a quorum at risk, becomes a finding of its own.
    const { explains: _explains, ...silent } = cause;
    hidden.add(silent);
    return silent;
  };
  const c = withCauses(
    start,
    rules.map((rule) => (so: Case) => rule(so).map((one) => (one && isOfMuted(one) ? hide(one) : one))),
  );
  return { ...c, causes: c.causes.filter((one) => !hidden.has(one)) };
}

/** Returns the entries that the document lacks to accept a cause at instances that Consul takes for healthy; undefined for any other cause. */
export function missingEntries({ evidence, datacenters }: Case, cause: Cause): Mute[] | undefined {
  const { code, datacenter, service, subjects = [] } = cause;
  if (service === undefined || subjects.length === 0 || !INSTANCE_CODES.includes(code)) return undefined;
  const own = (evidence.mutes ?? []).filter((mute) => mute.code === code);
  const place = { code, ...(datacenters.length > 1 && { datacenter }), service };
  return mutesExcept(
    subjects
      .filter((one) => !own.some((mute) => namesInstance(mute, { datacenter, service }, one)))
      .map(({ node, id }) => ({ ...place, node, instance: id })),
  );
}

/** Returns the problem of such an entry if its instance can be reached now, or is gone. @param c has the muted causes too */
function pruneProblemOf(c: Case, mute: Mute): LiveProblem[] {
  const isNamed = (one: { datacenter: string; service: string; node: string; id: string }): boolean =>
    namesInstance(mute, one, one);
  const catalogs = catalogsOf(c).filter(({ name }) => matches(mute.datacenter, name));
  const instance = catalogs
    .flatMap(({ name, instances }) => instances.map((one) => ({ ...one, datacenter: name })))
    .find(isNamed);
  if (instance === undefined) {
    const wanted = c.datacenters.filter(({ name }) => matches(mute.datacenter, name));
    const whole = catalogs.filter(({ isWhole }) => isWhole);
    return whole[0] && whole.length === wanted.length
      ? [pruneProblem('mute-unused', whole[0].name, mute)]
      : [];
  }
  const isFound = c.causes.some(
    ({ code, datacenter, service = '', subjects }) =>
      code === mute.code && subjects?.some((one) => isNamed({ ...one, datacenter, service })),
  );
  const { resolved } = c.evidence.catalog ?? {};
  const resolves =
    resolved && visibleIn(resolved)?.some((one) => one.name === instance.address && one.addresses.length > 0);
  const works = reachedInstances(c).some(isNamed) || (mute.code === 'instance-name-unresolved' && resolves);
  return works && !isFound ? [pruneProblem('mute-outdated', instance.datacenter, mute)] : [];
}

/** Returns the problems of all entries that should be removed, one for each code. @param ofStatus those that `status` finds */
export const toPrune = (c: Case, ofStatus: readonly LiveProblem[]): LiveProblem[] =>
  withPrunesJoined([
    ...ofStatus,
    ...mutesExcept(c.evidence.mutes ?? []).flatMap((mute) =>
      mute.code && mute.instance ? pruneProblemOf(c, mute) : [],
    ),
  ]);
