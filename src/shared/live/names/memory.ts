/** Remembers for a watcher the names that leave the catalog, and the muted subjects that recover. Pure. */
import { groupBy } from '../../group-by.js';
import { oncePer } from '../../memo.js';
import { visibleIn } from '../../reading.js';
import { isInstanceMuted, isNameMuted, muteText } from '../../values/mutes.js';
import { type DatacenterEvidence, type Evidence, following } from '../evidence.js';
import { instanceKey } from '../lookup.js';
import type { HostSurvey } from '../survey.js';
import type { LiveEvent, LiveProblem } from '../types.js';
import { containersIn, troubledIn } from './index.js';
import { serviceKey } from './key.js';
import { fatesOf, isOutdated } from './recovery.js';
import { type InstancePlace, isNodeDown, placesIn, SHUTDOWN_MS } from './shutdowns.js';
import type { AbsentInstance } from './types.js';
import { type Candidate, type JudgedName, judgeNames, nameTags } from './verdict.js';

/** Consul reaps an instance only after it has been critical for a minute. The rest allows for the delay of the catalog. */
const REAPED_AFTER_MS = 50_000;

interface Name {
  readonly datacenter: string;
  readonly service: string;
  readonly tag?: string | undefined;
}

interface Outage {
  /** When the name was last seen in another state; 0 if it never was. */
  readonly since: number;
  readonly atFault: readonly Candidate[];
  /** Its instances are containers. The registrar removes those, and restores what Consul reaps. */
  readonly ofContainers: boolean;
  /** The catalog has no instance, and only this memory keeps the name down. */
  readonly isReaped?: true;
}

interface Known extends Name {
  readonly state: JudgedName['state'];
  readonly outage?: Outage;
  /** Where its instances were last seen. Only a service's own name has them. */
  readonly places?: readonly InstancePlace[] | undefined;
  /** Those were containers, so their hosts can tell whether they still exist. */
  readonly wasInContainers?: boolean | undefined;
}

/** A name that has left the catalog, and whose host may yet go down. */
interface Vanished {
  readonly name: Known;
  readonly at: number;
}

const keyOf = (name: Name): string => JSON.stringify([serviceKey(name), name.tag]);

/** Returns each name of a list once. */
const namesIn = oncePer((listed: readonly { readonly service: string; readonly tags: readonly string[] }[]) =>
  [...groupBy(listed, ({ service }) => service)].flatMap(([service, all]) =>
    [undefined, ...nameTags([...new Set(all.flatMap(({ tags }) => tags))])].map((tag) => ({ service, tag })),
  ),
);

/** Returns the names of a datacenter; undefined if they are unknown. */
function currentNames(
  evidence: Evidence,
  seen: DatacenterEvidence,
  since: number,
): Map<string, Known> | undefined {
  const datacenter = seen.name;
  const troubled = visibleIn(troubledIn(evidence, seen));
  const listed = seen.listed ?? seen.instances;
  if (troubled === undefined || listed.state !== 'complete') return undefined;
  const containers = new Set(
    containersIn(evidence, seen).flatMap(({ node, startedInstances = [] }) =>
      startedInstances.map(({ id }) => instanceKey({ node, id })),
    ),
  );
  const up = namesIn(listed.value).map((name): Known => ({ ...name, datacenter, state: 'up' }));
  const judged = troubled.flatMap(({ service, instances }) =>
    judgeNames(instances).map(({ tag, state, atFault }): Known => {
      const ofContainers = atFault.every(
        (one) => one.standing === 'crashed' || containers.has(instanceKey(one)),
      );
      return {
        datacenter,
        service,
        tag,
        state,
        ...(state === 'down' && { outage: { since, atFault, ofContainers } }),
      };
    }),
  );
  const places = placesIn(evidence, seen);
  const placed = (name: Known): Known => {
    if (name.tag !== undefined) return name;
    const own = places.get(name.service.toLowerCase());
    return { ...name, places: own, wasInContainers: own?.every((one) => containers.has(instanceKey(one))) };
  };
  return new Map([...up, ...judged].map((name) => [keyOf(name), placed(name)]));
}

/** Returns whether the containers of an instance's host have been read, and none of them runs for it. A failed one is an instance of its own. */
const isRemoved = ({ node, id }: InstancePlace, evidence: Evidence, seen: DatacenterEvidence): boolean =>
  containersIn(evidence, seen).some(
    (host) =>
      host.node === node &&
      host.failedContainers?.state === 'complete' &&
      !host.startedInstances?.some((one) => one.id === id),
  );

/** Returns the outage of a vanished name if a node on which it ran is down. */
function lostWithHost(
  { name, at }: Vanished,
  evidence: Evidence,
  seen: DatacenterEvidence,
): Known | undefined {
  const atFault = (name.places ?? [])
    .filter(({ node }) => isNodeDown(evidence, seen, node))
    .filter((place) => !(name.wasInContainers && isRemoved(place, evidence, seen)))
    .map((place): Candidate => ({ ...place, tags: [], standing: 'reaped' }));
  if (atFault.length === 0) return undefined;
  return { ...name, state: 'down', outage: { since: at, atFault, ofContainers: false, isReaped: true } };
}

/** Checks and instances are read apart, so an instance that is being removed can seem to have no check, and thus to pass. */
function hasNoChecks({ atFault }: Outage, { checks }: DatacenterEvidence): boolean {
  const isOwn = (node: string, serviceId: string) =>
    atFault.some((one) => one.node === node && one.id === serviceId);
  return !visibleIn(checks)?.some(({ node, serviceId }) => isOwn(node, serviceId));
}

/** Returns one event for each service, which names tags only if the service itself remains. */
const goneEvents = (gone: readonly Name[], at: string): LiveEvent[] =>
  [...groupBy(gone, serviceKey).values()].map((names) => {
    const [{ datacenter, service }] = names;
    const tags = names.flatMap(({ tag }) => tag ?? []);
    return { at, kind: 'name-gone', datacenter, service, tags: tags.length === names.length ? tags : [] };
  });

/** How long a removal may take to show in both lists. */
const REMOVAL_MS = 20_000;

/** Limits the memory of a watch on a cluster whose services get new names all the time. */
const MAX_AWAITED = 1000;

export class NameMemory {
  /** The services that have gone or crashed, and have not answered since. */
  readonly #awaited = new Map<string, Name>();
  readonly #datacenters = new Map<
    string,
    {
      readonly at: number;
      readonly names: ReadonlyMap<string, Known>;
      readonly vanished: readonly Vanished[];
    }
  >();
  readonly #hosts = new Map<string, HostSurvey>();
  /** When each name that was down began to look healthy without its checks. */
  readonly #doubted = new WeakMap<Outage, number>();
  /** The entries of `mute` whose subjects have recovered, by their text. */
  #lapsed: ReadonlySet<string> = new Set();
  /** Since when the subject of each entry has seemed to have recovered. */
  #recovering: ReadonlyMap<string, number> = new Map();

  /** @param dismissedAt returns when the user last dismissed the service with a {@link serviceKey} */
  constructor(readonly dismissedAt: (key: string) => number | undefined = () => undefined) {}

  get #names(): Known[] {
    return [...this.#datacenters.values()].flatMap(({ names }) => [...names.values()]);
  }

  /** The services that must be read although their checks pass. */
  get followed(): Pick<Name, 'datacenter' | 'service'>[] {
    return this.#names.filter(({ state }) => state !== 'up');
  }

  /** The instances whose names stay down. */
  get #reaped(): AbsentInstance[] {
    const all = this.#names.flatMap((name) =>
      name.outage?.isReaped ? name.outage.atFault.map((one) => ({ ...one, ...name })) : [],
    );
    return [...groupBy(all, (one) => serviceKey(one) + instanceKey(one)).values()].map((names) => {
      const [{ datacenter, service, node, id }] = names;
      return {
        datacenter,
        service,
        node,
        id,
        tags: names.flatMap(({ tag }) => tag ?? []),
        standing: 'reaped',
      };
    });
  }

  /** Returns whether the names of a problem answered at the last reading; undefined if none was complete. */
  answers({ datacenter, service = '', tags = [] }: LiveProblem): boolean | undefined {
    const names = this.#datacenters.get(datacenter)?.names;
    const states = [undefined, ...tags].map((tag) => names?.get(keyOf({ datacenter, service, tag }))?.state);
    return names && states.every((state) => state === 'up' || state === 'degraded');
  }

  /**
   * Returns the evidence with the reaped instances and the lapsed mutes, and the events of the other names that have gone or returned.
   * @param now milliseconds since the epoch
   */
  next(
    read: Evidence,
    now: number,
  ): { readonly evidence: Evidence; readonly events: LiveEvent[]; readonly returns: LiveEvent[] } {
    const hosts = read.survey.hosts.map((host) => this.#withLastCrashes(host));
    const evidence = this.#withLapsed({ ...read, survey: { ...read.survey, hosts } }, now);
    const isOther = evidence.address?.identity?.match === 'other';
    const gone = isOther ? [] : evidence.datacenters.flatMap((seen) => this.#compare(evidence, seen, now));
    const at = new Date(now).toISOString();
    return {
      evidence: { ...evidence, reaped: this.#reaped },
      events: goneEvents(gone, at),
      returns: this.#returned(gone).map((name) => ({ at, kind: 'name-back', ...name })),
    };
  }

  /** Sets aside the entries whose subjects have recovered earlier and no longer show it, until the document drops them. */
  #withLapsed(evidence: Evidence, now: number): Evidence {
    const { mutes = [] } = evidence;
    const outdated = fatesOf(evidence).filter(isOutdated);
    const recovering = new Map<string, number>();
    const lapsed = new Set(mutes.map(muteText).filter((key) => this.#lapsed.has(key)));
    for (const { mute, fate } of outdated) {
      const key = muteText(mute);
      const since = this.#recovering.get(key) ?? now;
      recovering.set(key, since);
      if (fate === 'recovered' || now - since >= REMOVAL_MS) lapsed.add(key);
    }
    [this.#lapsed, this.#recovering] = [lapsed, recovering];
    const earlier = mutes.filter((mute) => lapsed.has(muteText(mute)) && !recovering.has(muteText(mute)));
    return earlier.length === 0
      ? evidence
      : { ...evidence, mutes: mutes.filter((mute) => !earlier.includes(mute)), lapsed: earlier };
  }

  /** Returns the services that answer again, and notes those that are now missing. */
  #returned(gone: readonly Name[]): Name[] {
    const returned: Name[] = [];
    for (const [key, name] of this.#awaited) {
      const { state, outage } = this.#datacenters.get(name.datacenter)?.names.get(key) ?? {};
      const answers = outage === undefined && (state === 'up' || state === 'degraded');
      if (answers) returned.push(name);
      if (answers || this.#awaited.size > MAX_AWAITED) this.#awaited.delete(key);
    }
    const crashed = this.#names.filter(({ outage }) =>
      outage?.atFault.some(({ standing }) => standing === 'crashed'),
    );
    for (const { datacenter, service, tag } of [...gone, ...crashed])
      if (tag === undefined) this.#awaited.set(keyOf({ datacenter, service }), { datacenter, service });
    return returned;
  }

  /** A failed read of a host's containers does not end their crashes. */
  #withLastCrashes(survey: HostSurvey): HostSurvey {
    const { host, failedContainers } = survey;
    if (failedContainers?.state === 'complete') this.#hosts.set(host, survey);
    const last = this.#hosts.get(host);
    if (failedContainers?.state !== 'unavailable' || last?.failedContainers === undefined) return survey;
    return {
      ...survey,
      failedContainers: following(last.failedContainers, failedContainers),
      startedInstances: last.startedInstances,
      crashedWorkers: last.crashedWorkers,
    };
  }

  /** Records the names of a datacenter, and returns those that have gone. */
  #compare(evidence: Evidence, seen: DatacenterEvidence, now: number): Name[] {
    const before = this.#datacenters.get(seen.name);
    const names = currentNames(evidence, seen, before?.at ?? 0);
    if (names === undefined) return [];
    const gone: Known[] = [];
    // The mute of a service covers its tags only if it has gone as a whole. Its own name comes before theirs.
    const isMuted = ({ outage, ...known }: Known): boolean => {
      const { mutes = [] } = evidence;
      const name = { ...known, state: 'down' };
      const own = { ...name, tag: undefined };
      return (names.has(keyOf(own)) ? [name] : [name, own]).some(
        (one) => isNameMuted(mutes, one) || outage?.atFault.every((at) => isInstanceMuted(mutes, one, at)),
      );
    };
    for (const [key, old] of before?.names ?? []) {
      const current = names.get(key);
      const kept = current
        ? this.#continued(old, current, seen, now)
        : this.#missing(old, evidence, seen, now);
      // An instance's checks can go a moment before it does.
      if (kept !== undefined && (current || !isMuted(old)))
        names.set(key, {
          ...kept,
          places: kept.places ?? old.places,
          // A container stops before its instance leaves the catalog.
          wasInContainers: kept.wasInContainers || old.wasInContainers,
        });
      else if (!old.outage?.isReaped) gone.push(old);
    }
    const vanished: Vanished[] = [];
    for (const one of [...(before?.vanished ?? []), ...gone.map((name) => ({ name, at: now }))]) {
      if (names.has(keyOf(one.name)) || now - one.at > SHUTDOWN_MS) continue;
      const lost = lostWithHost(one, evidence, seen);
      if (lost === undefined) vanished.push(one);
      else if (!isMuted(lost)) names.set(keyOf(lost), lost);
    }
    this.#datacenters.set(seen.name, { at: now, names, vanished });
    // A service that stays down stands for its tags.
    return gone.filter((name) => !names.get(keyOf({ ...name, tag: undefined }))?.outage?.isReaped);
  }

  #continued({ outage }: Known, current: Known, seen: DatacenterEvidence, now: number): Known {
    if (outage === undefined) return current;
    if (current.outage !== undefined) {
      const ofContainers = outage.ofContainers || current.outage.ofContainers;
      return { ...current, outage: { ...current.outage, since: outage.since, ofContainers } };
    }
    if (outage.isReaped || !hasNoChecks(outage, seen)) return current;
    const since = this.#doubted.get(outage) ?? now;
    this.#doubted.set(outage, since);
    return now - since < REMOVAL_MS ? { ...current, outage } : current;
  }

  /** Returns what is kept of a name that has no instance. The catalog does not say who removed one, so what Consul may have reaped stays down. */
  #missing(old: Known, evidence: Evidence, seen: DatacenterEvidence, now: number): Known | undefined {
    const { outage } = old;
    if (outage === undefined) return undefined;
    if (outage.ofContainers) {
      const read = containersIn(evidence, seen).filter((one) => one.failedContainers?.state === 'complete');
      const isUnread = ({ node }: Candidate) =>
        seen.planned?.some(({ name }) => name === node) && !read.some((one) => one.node === node);
      const isLostWithHost = outage.atFault.some(({ node }) => isNodeDown(evidence, seen, node));
      return outage.atFault.some(isUnread) && !isLostWithHost ? old : undefined;
    }
    if (old.wasInContainers && outage.atFault.every((one) => isRemoved(one, evidence, seen)))
      return undefined;
    const isDismissed = (this.dismissedAt(serviceKey(old)) ?? -1) >= outage.since;
    const isTooEarly = !outage.isReaped && now - outage.since < REAPED_AFTER_MS;
    if (isDismissed || isTooEarly) return undefined;
    return { ...old, state: 'down', outage: { ...outage, isReaped: true } };
  }
}
