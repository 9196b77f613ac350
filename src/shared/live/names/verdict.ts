import { groupBy } from '../../group-by.js';
import { isInstanceMuted, isNameMuted, type Mute } from '../../values/mutes.js';
import { isResolvableLabel } from '../lookup-name.js';
import { maintenanceOf } from '../maintenance.js';
import { looksUnstarted } from '../new-checks.js';
import type { Redeploy } from '../redeploys.js';
import { decidingChecks } from '../service-health.js';
import type { LiveCheck, LiveServiceInstance } from '../types.js';
import type { JudgedInstance, NameVerdict, Standing } from './types.js';

export interface Candidate extends Omit<JudgedInstance, 'reported'> {
  /** Only those that are names; see {@link nameTags}. */
  readonly tags: readonly string[];
  /** It is out of DNS only because its checks have not run yet. */
  readonly unstarted?: true;
}

/** Returns the tags that DNS serves. It ignores their case. */
export const nameTags = (tags: readonly string[]): string[] => [
  ...new Set(tags.filter(isResolvableLabel).map((tag) => tag.toLowerCase())),
];

function isUnstarted(instance: LiveServiceInstance): boolean {
  const critical = decidingChecks(instance).filter(({ status }) => status === 'critical');
  // The registrar never gives a HEALTHCHECK an output.
  const isNew = (check: LiveCheck): boolean =>
    instance.checks.includes(check) && looksUnstarted(check) && check.id !== `docker-health:${instance.id}`;
  return critical.length > 0 && critical.every(isNew);
}

function standingOf(instance: LiveServiceInstance, onlyPassing: boolean): Standing {
  const checks = decidingChecks(instance);
  if (maintenanceOf(checks) !== undefined) return 'maintenance';
  const critical = checks.filter(({ status }) => status === 'critical');
  if (critical.length === 0) {
    if (checks.every(({ status }) => status === 'passing')) return 'passing';
    return onlyPassing ? 'failing' : 'warning';
  }
  return instance.port === 0 && isUnstarted(instance) ? 'waiting' : 'failing';
}

/** @param onlyPassing DNS also leaves out the instances that warn */
export const candidateOf = (instance: LiveServiceInstance, onlyPassing: boolean): Candidate => ({
  node: instance.node,
  id: instance.id,
  tags: nameTags(instance.tags),
  standing: standingOf(instance, onlyPassing),
  ...(instance.port === 0 && { portless: true }),
  ...(isUnstarted(instance) && { unstarted: true }),
});

type Standings = Pick<Candidate, 'standing'>;

export const isInDns = ({ standing }: Standings): boolean => standing === 'passing' || standing === 'warning';
const isExcused = ({ standing }: Standings): boolean =>
  ['maintenance', 'waiting', 'redeploying'].includes(standing);
const isAtFault = (one: Standings): boolean => one.standing !== 'passing' && !isExcused(one);

/** Excuses the instances that are starting in a redeploy. A name without any other instance stays down. */
export function duringRedeploys(
  instances: readonly Candidate[],
  service: string,
  redeploys: readonly Redeploy[],
): readonly Candidate[] {
  const nodes = redeploys.flatMap((one) =>
    one.phase === 'turn' && one.service.toLowerCase() === service.toLowerCase() ? one.node : [],
  );
  if (nodes.length === 0 || !instances.some(isInDns)) return instances;
  return instances.map((one) =>
    one.standing === 'failing' && nodes.includes(one.node) ? { ...one, standing: 'redeploying' } : one,
  );
}

export interface JudgedName {
  /** Absent for the service's own name. */
  readonly tag: string | undefined;
  readonly state: NameVerdict['state'] | 'up';
  readonly atFault: readonly Candidate[];
  readonly inMaintenance: readonly Candidate[];
}

function judgeName(
  tag: string | undefined,
  instances: readonly Candidate[],
  serviceAnswers: boolean,
): JudgedName {
  const name = { tag, inMaintenance: instances.filter(({ standing }) => standing === 'maintenance') };
  const atFault = instances.filter(isAtFault);
  if (instances.some(isInDns)) {
    // A reaped instance matters only to a name that has no other.
    const present = atFault.filter(({ standing }) => standing !== 'reaped');
    return { ...name, atFault: present, state: present.length > 0 ? 'degraded' : 'up' };
  }
  // Each release can bring a new tag, which no mute can name in advance. Its instances still degrade their service.
  const isNewTag = serviceAnswers && atFault.every(({ unstarted }) => unstarted);
  return { ...name, atFault, state: atFault.length === 0 || isNewTag ? 'excused' : 'down' };
}

/** Judges a service's own name, and then each of its tags. */
export function judgeNames(instances: readonly Candidate[]): [JudgedName, ...JudgedName[]] {
  const tagged = instances.flatMap((instance) => instance.tags.map((tag) => ({ tag, instance })));
  const serviceAnswers = instances.some(isInDns);
  const ofTags = [...groupBy(tagged, ({ tag }) => tag)].map(([tag, all]) =>
    judgeName(
      tag,
      all.map(({ instance }) => instance),
      serviceAnswers,
    ),
  );
  return [judgeName(undefined, instances, serviceAnswers), ...ofTags];
}

/** An instance that only warns still gets requests, so its entry must not accept its failure. */
const entryFor = (
  service: string,
  tag: string | undefined,
  state: 'down' | 'degraded',
  { node, id, standing }: Candidate,
): Mute => ({
  service,
  ...(tag !== undefined && { tag }),
  state,
  node,
  instance: id,
  ...(standing === 'warning' && { check: 'warning' }),
});

type Place = Pick<NameVerdict, 'datacenter' | 'service'>;

/** Returns the instances that no entry accepts. An entry for a name that is down also holds while that name is excused. */
function unmutedIn(
  place: Place,
  { tag, state }: JudgedName,
  instances: readonly Candidate[],
  mutes: readonly Mute[],
): Candidate[] {
  const name = { ...place, tag, state: state === 'excused' ? 'down' : state };
  if (isNameMuted(mutes, name)) return [];
  return instances.filter((instance) => !isInstanceMuted(mutes, name, instance));
}

/** Returns the names that maintenance leaves without an answer. A service that is withheld as a whole stands for its tags. */
function withheldAmong(
  place: Place,
  names: readonly JudgedName[],
  mutes: readonly Mute[],
): NameVerdict['withheld'] {
  const excused = names.filter(({ state }) => state === 'excused');
  const service = excused.find(({ tag }) => tag === undefined);
  const withheld = (service ? [service] : excused).flatMap((name) =>
    unmutedIn(place, name, name.inMaintenance, mutes).map((instance) => ({ tag: name.tag, instance })),
  );
  if (withheld.length === 0) return undefined;
  return {
    tags: [...new Set(withheld.flatMap(({ tag }) => tag ?? []))].sort(),
    instances: [...new Set(withheld.map(({ instance }) => instance))].map(({ node, id }) => ({ node, id })),
  };
}

/**
 * Returns the one verdict on a service and its tags; undefined if all instances pass.
 * @param only limits it to this tag
 */
export function judgeService(
  place: Place,
  all: readonly Candidate[],
  mutes: readonly Mute[] = [],
  only?: string,
): NameVerdict | undefined {
  const instances = only === undefined ? all : all.filter(({ tags }) => tags.includes(only));
  const troubled = instances.filter(({ standing }) => standing !== 'passing');
  if (troubled.length === 0) return undefined;
  const [service, ...ofTags] = judgeNames(all);
  const names = service.state === 'down' ? [service] : [service, ...ofTags];
  const own = names.find(({ tag }) => tag === only) ?? service;
  const open = new Map(names.map((name) => [name, new Set(unmutedIn(place, name, name.atFault, mutes))]));
  const accepted = new Set(
    names.flatMap((name) => name.atFault.filter((instance) => !open.get(name)?.has(instance))),
  );
  const openIn = (name: JudgedName): Candidate[] => [...(open.get(name) ?? [])];
  const judged = only === undefined ? names : [own];
  const allDown = judged.filter(({ state }) => state === 'down');
  const down = allDown.filter((name) => openIn(name).length > 0);
  const ofOutage = new Set(down.flatMap(openIn));
  const ofRisk = new Set(
    own.atFault.filter((instance) => !accepted.has(instance) && !ofOutage.has(instance)),
  );
  const isMuted = ofOutage.size + ofRisk.size === 0 && own.atFault.length + allDown.length > 0;
  const shownDown = isMuted ? allDown : down;
  const otherwise = own.state === 'degraded' ? 'degraded' : 'excused';
  const withheld = withheldAmong(place, judged, mutes);
  return {
    ...place,
    state: shownDown.length > 0 ? 'down' : otherwise,
    tags: (shownDown.length > 0 ? shownDown : [own]).flatMap(({ tag }) => tag ?? []).sort(),
    ...(isMuted && { muted: true }),
    instances: instances.length,
    inDns: instances.filter(isInDns).length,
    troubled: troubled.map((candidate): JudgedInstance => {
      const { tags: _tags, unstarted: _unstarted, ...instance } = candidate;
      if (ofOutage.has(candidate)) return { ...instance, reported: 'down' };
      return ofRisk.has(candidate) ? { ...instance, reported: 'degraded' } : instance;
    }),
    ...(withheld && { withheld }),
    mutes: [
      ...down.flatMap((name) =>
        openIn(name).map((instance) => entryFor(place.service, name.tag, 'down', instance)),
      ),
      ...[...ofRisk].map((instance) => entryFor(place.service, undefined, 'degraded', instance)),
    ],
  };
}
