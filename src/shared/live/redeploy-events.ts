/** Turns each redeploy into one event, from its claim in the catalog and the containers of its host before and after. Pure. */

import { groupBy } from '../group-by.js';
import { visibleIn } from '../reading.js';
import { isClaimId } from '../values/claims.js';
import { defined } from '../values/defined.js';
import { type DatacenterEvidence, type Evidence, isPending } from './evidence.js';
import { versionsOf } from './image-versions.js';
import { SERF } from './lookup.js';
import { isMaintenanceCheck } from './maintenance.js';
import type { ObservedCheck } from './observations.js';
import type { HostSurvey } from './survey.js';
import type { LiveEvent, LiveEventKind } from './types.js';

/** A failure is reported without images if its host has not been read by then. */
const FAILURE_WAITS_MS = 15_000;
/** The readings of a host and the catalog lag, so a step of a redeploy may be noticed this long after its end. */
const AFTERMATH_MS = 20_000;

const FAILING_STEPS: readonly LiveEventKind[] = ['check-critical', 'service-crashed', 'name-gone'];
const RECOVERING_STEPS: readonly LiveEventKind[] = ['check-passing', 'name-back'];

interface Place {
  readonly datacenter: string;
  readonly node: string;
  readonly service: string;
}

/** The running containers of one service on one host. */
type Release = NonNullable<HostSurvey['startedInstances']>;

interface Turn {
  readonly place: Place;
  /** The containers of its host that had crashed before it. */
  readonly earlierCrashes: readonly string[];
  /** The first containers that were read during it. They stand in for a release that had not been read before. */
  firstSeen?: Release;
  isClaimed: boolean;
  end?: { readonly at: number; readonly hasFailed: boolean };
  isReported?: true;
}

const keyOf = ({ datacenter, node, service }: Place): string =>
  JSON.stringify([datacenter, node, service.toLowerCase()]);

const imagesOf = (containers: readonly { readonly image?: string }[]): string[] => [
  ...new Set(containers.flatMap(({ image }) => image ?? [])),
];

/** Returns the versions as the table shows them. The old one is left out unless there is a different new one. */
function changeOf(before: readonly string[], after: readonly string[]): Pick<LiveEvent, 'from' | 'to'> {
  const { labels } = versionsOf([...before, ...after].map((image) => ({ image })));
  const [from, to] = [labels.slice(0, before.length).join(', '), labels.slice(before.length).join(', ')];
  const isChange = from !== '' && to !== '' && from !== to;
  return defined({ from: isChange ? from : undefined, to: to || undefined });
}

const crashesOn = (host: HostSurvey | undefined) =>
  (host?.failedContainers && visibleIn(host.failedContainers)) ?? [];

const isNodeDown = ({ node }: Place, checks: readonly ObservedCheck[]): boolean =>
  checks.some((check) => check.node === node && check.id === SERF && check.status === 'critical');

/** A claim says `failed` only for a moment, which a watch can miss. But no redeploy succeeds before its instances pass. */
const leavesFailure = ({ node, service }: Place, checks: readonly ObservedCheck[]): boolean =>
  checks.some((check) => {
    const isOwn = check.node === node && check.service.toLowerCase() === service.toLowerCase();
    return isOwn && check.status === 'critical' && !isMaintenanceCheck(check.id);
  });

export class RedeployEvents {
  /** By the ID of their claims. */
  readonly #turns = new Map<string, Turn>();
  /** What each service last ran on each host, outside of a redeploy. */
  readonly #releases = new Map<string, Release>();
  /** When each datacenter's checks and each host's containers were last read. A watch that was paused resumes with older readings. */
  readonly #readAt = new Map<string, number>();

  /** Returns the events since the last call. @param now milliseconds since the epoch */
  next({ datacenters, survey }: Evidence, now: number): LiveEvent[] {
    const surveys = new Map(survey.hosts.map((host) => [host.host, host]));
    const events = datacenters.flatMap((seen) => {
      const hosts = new Map(seen.planned?.map(({ name, host }) => [name, surveys.get(host)]));
      this.#followClaims(seen, hosts);
      const turns = [...this.#turns.values()].filter(({ place }) => place.datacenter === seen.name);
      return [
        ...turns.flatMap((turn) => this.#report(turn, hosts.get(turn.place.node), now)),
        ...[...hosts].flatMap(([node, host]) => this.#replacements(seen.name, node, host)),
      ];
    });
    for (const [id, { isClaimed, isReported, end }] of this.#turns) {
      const isOver = isReported && !isClaimed && end !== undefined && now - end.at > AFTERMATH_MS;
      if (isOver) this.#turns.delete(id);
    }
    return events;
  }

  /** Returns whether an event is only a step of a redeploy. A failure after a successful one is news. */
  isStep({ kind, datacenter, node, service = '' }: LiveEvent, now: number): boolean {
    const isFailing = FAILING_STEPS.includes(kind);
    if (!isFailing && !RECOVERING_STEPS.includes(kind)) return false;
    return [...this.#turns.values()].some(({ place, end }) => {
      // The events of a name have no node.
      if (keyOf(place) !== keyOf({ datacenter, node: node ?? place.node, service })) return false;
      return end === undefined || (now - end.at <= AFTERMATH_MS && end.hasFailed === isFailing);
    });
  }

  #isOutdated(subject: string, at: number): boolean {
    const isOutdated = at < (this.#readAt.get(subject) ?? 0);
    if (!isOutdated) this.#readAt.set(subject, at);
    return isOutdated;
  }

  #followClaims(seen: DatacenterEvidence, hosts: ReadonlyMap<string, HostSurvey | undefined>): void {
    const { name: datacenter, checks: reading } = seen;
    const checks = visibleIn(reading);
    if (checks === undefined || this.#isOutdated(`checks ${datacenter}`, reading.at)) return;
    const claims = checks.filter(({ serviceId, output }) => isClaimId(serviceId) && output !== 'waiting');
    for (const { serviceId, node, service } of claims) {
      if (this.#turns.has(serviceId)) continue;
      const earlierCrashes = crashesOn(hosts.get(node)).flatMap(({ id }) => id ?? []);
      this.#turns.set(serviceId, { place: { datacenter, node, service }, earlierCrashes, isClaimed: true });
    }
    for (const [id, turn] of this.#turns) {
      if (turn.place.datacenter !== datacenter) continue;
      const phase = claims.find(({ serviceId }) => serviceId === id)?.output;
      turn.isClaimed = phase !== undefined;
      if (phase === 'failed' || isNodeDown(turn.place, checks))
        turn.end ??= { at: reading.at, hasFailed: true };
      if (!turn.isClaimed) turn.end ??= { at: reading.at, hasFailed: leavesFailure(turn.place, checks) };
    }
  }

  /** Returns the event of a turn that has ended, once its host has been read again. */
  #report(turn: Turn, host: HostSurvey | undefined, now: number): LiveEvent[] {
    const { place, end, earlierCrashes } = turn;
    const key = keyOf(place);
    const isOwn = (service: string): boolean => keyOf({ ...place, service }) === key;
    const after = host?.startedInstances?.filter(({ service }) => isOwn(service)) ?? [];
    if (after.length > 0) turn.firstSeen ??= after;
    if (end === undefined || turn.isReported) return [];
    const reading = host?.failedContainers;
    const isReadSince = reading !== undefined && !isPending(reading) && reading.at >= end.at;
    const isOverdue = end.hasFailed && now - end.at > FAILURE_WAITS_MS;
    if (!isReadSince && !isOverdue) return [];
    turn.isReported = true;

    const event = { at: new Date(end.at).toISOString(), ...place };
    if (!isReadSince || reading.state !== 'complete') {
      this.#releases.delete(key);
      return [{ ...event, kind: end.hasFailed ? 'redeploy-failed' : 'redeployed' }];
    }

    const hasEnded = ({ at }: Release[number]): boolean => !after.some((running) => running.at === at);
    const before = this.#releases.get(key) ?? turn.firstSeen?.filter(hasEnded) ?? [];
    this.#releases.set(key, after);
    const started = after.filter(({ at }) => !before.some((old) => old.at === at));
    const crashed = crashesOn(host).filter(
      ({ id, services }) => id !== undefined && !earlierCrashes.includes(id) && services.some(isOwn),
    );
    const hasLostService = after.length === 0 && before.length + crashed.length > 0;
    if (end.hasFailed || hasLostService) {
      const attempted = imagesOf([...started, ...crashed]);
      return [{ ...event, kind: 'redeploy-failed', ...changeOf(imagesOf(before), attempted) }];
    }
    // One command may name the services of all hosts.
    if (after.length === 0) return [];
    if (started.length === 0) return [{ ...event, kind: 'redeploy-idle' }];
    return [{ ...event, kind: 'redeployed', ...changeOf(imagesOf(before), imagesOf(after)) }];
  }

  /** Records what runs on a host. Returns the images that were replaced without a claim, or while no claim was watched. */
  #replacements(datacenter: string, node: string, host: HostSurvey | undefined): LiveEvent[] {
    const reading = host?.failedContainers;
    if (reading?.state !== 'complete') return [];
    const subject = `containers ${datacenter}/${node}`;
    const isKnown = this.#readAt.get(subject) === reading.at;
    if (isKnown || this.#isOutdated(subject, reading.at)) return [];
    const inTurn = [...this.#turns.values()].flatMap(({ place, isReported }) =>
      isReported ? [] : keyOf(place),
    );
    const releases = groupBy(host?.startedInstances ?? [], ({ service }) =>
      keyOf({ datacenter, node, service }),
    );
    return [...releases].flatMap(([key, release]): LiveEvent[] => {
      if (inTurn.includes(key)) return [];
      const [before, after] = [imagesOf(this.#releases.get(key) ?? []), imagesOf(release)];
      const hasNewImage = after.some((image) => !before.includes(image));
      const hasLostImage = before.some((image) => !after.includes(image));
      // A new container may start before the old one stops.
      const isOverlap = before.length > 0 && hasNewImage && !hasLostImage;
      if (!isOverlap) this.#releases.set(key, release);
      if (!hasNewImage || !hasLostImage) return [];
      const [{ service }] = release;
      const at = new Date(reading.at).toISOString();
      return [{ at, kind: 'redeployed', datacenter, node, service, ...changeOf(before, after) }];
    });
  }
}
