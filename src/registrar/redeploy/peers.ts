/**
 * Confirms that another host's instance answers, because a hung one counts as passing until its check has failed several times.
 *
 * The catalog's entries are claims of other hosts. So the request is that of this host's own check, and goes only to a node's own address.
 * It may fail for a harmless reason, such as a firewall or another version's path. An instance that does not answer is therefore trusted
 * once it has kept passing for longer than its own agent needs to notice a hang.
 */

import { BlockList, isIP, isIPv6 } from 'node:net';
import { hostOf } from '../../shared/capabilities/registrar/labels/settings.js';
import { durationMs } from '../../shared/values/duration.js';
import type { HealthEntry } from '../agent.js';
import { resolveCheck } from '../follow-redirects.js';
import { httpCheckOf } from './check-advice.js';
import { type HttpCheck, RESPONSE_MS } from './check-request.js';
import type { Run } from './host.js';
import { Failure } from './reader.js';
import { seconds } from './request.js';
import { healthyElsewhere, type Survey } from './survey.js';

/** How many instances of a service are asked. One answer is enough. */
const MOST_ASKED = 5;
const REPEAT_MS = 1000;
const DEFAULT_FAILURES = 3;
const DEFAULT_INTERVAL_MS = 10_000;
/** For the agent to tell the catalog. */
const SYNC_MARGIN_MS = 5000;

/** Addresses that lead to this host itself, or to a cloud's metadata service. */
const NOT_OF_A_PEER = new BlockList();
NOT_OF_A_PEER.addSubnet('0.0.0.0', 8);
NOT_OF_A_PEER.addSubnet('127.0.0.0', 8);
NOT_OF_A_PEER.addSubnet('169.254.0.0', 16);
NOT_OF_A_PEER.addAddress('100.100.100.200');
NOT_OF_A_PEER.addSubnet('::', 127, 'ipv6');
NOT_OF_A_PEER.addSubnet('fe80::', 10, 'ipv6');
NOT_OF_A_PEER.addAddress('fd00:ec2::254', 'ipv6');

/** What is known about one instance. */
interface Peer {
  readonly node: string;
  state: 'unasked' | 'answers' | 'silent';
  isAsking: boolean;
  /** When the present state was first found, and when it was last. */
  since: number;
  askedAt: number;
}

/** `asking`: an answer may still come. `silent`: no instance answers. */
type Standing = 'reliable' | 'asking' | 'silent';

const hasHttpCheck = ({ Service, Checks }: HealthEntry): boolean =>
  Checks.some(({ ServiceID, Type }) => ServiceID === Service.ID && Type === 'http');

const ownCheckIn = ({ instances }: Survey): HttpCheck | undefined =>
  instances.map(({ service }) => httpCheckOf(service)).find((check) => check !== undefined);

/** Returns how long a hung instance with such a check can go on passing. */
function noticeMsOf(check: HttpCheck | undefined): number {
  const intervalMs = durationMs(check?.Interval ?? '') ?? DEFAULT_INTERVAL_MS;
  const timeoutMs = durationMs(check?.Timeout ?? '') ?? RESPONSE_MS;
  return (check?.FailuresBeforeCritical ?? DEFAULT_FAILURES) * (intervalMs + timeoutMs) + SYNC_MARGIN_MS;
}

/** Returns this host's check, aimed at another host's instance; undefined if that must not be asked. */
function aimedAt(own: HttpCheck, { Node, Service }: HealthEntry, ownAddress: string): HttpCheck | undefined {
  const address = Service.Address || (Node.Address ?? '');
  const isNodeAddress = address === Node.Address && address !== ownAddress && isIP(address) !== 0;
  if (!isNodeAddress || NOT_OF_A_PEER.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')) return undefined;
  const { protocol, pathname, search } = new URL(own.HTTP);
  const host = isIPv6(address) ? `[${address}]` : address;
  return { ...own, HTTP: `${protocol}//${host}:${Number(Service.Port)}${pathname}${search}` };
}

export class Peers {
  /** By service, and then by instance. */
  readonly #known = new Map<string, Map<string, Peer>>();

  constructor(private readonly run: Run) {}

  /**
   * Returns whether each service can rely on another host, and otherwise tells the user what the run waits for.
   * @throws Failure if that would take longer than the timeout
   */
  areReliable(surveys: readonly Survey[]): boolean {
    const standings = surveys.map((survey) => {
      const standing = this.standingOf(survey);
      return standing === 'silent' ? this.#waitFor(survey) : standing;
    });
    return standings.every((standing) => standing === 'reliable');
  }

  /** Forgets the answers so far, so that the instances are asked again. */
  askAgain(): void {
    for (const peers of this.#known.values())
      for (const peer of peers.values()) if (peer.state === 'answers') peer.state = 'unasked';
  }

  /** Sends the requests that are due, and says what the earlier ones have shown. */
  standingOf(survey: Survey): Standing {
    const healthy = healthyElsewhere(survey);
    // Of any other check, only the catalog knows the result.
    if (!healthy.every(hasHttpCheck)) return 'reliable';
    const peers = this.#follow(survey, healthy.slice(0, MOST_ASKED));
    const noticeMs = noticeMsOf(ownCheckIn(survey));
    const hasKeptPassing = ({ state, since }: Peer): boolean =>
      state === 'silent' && performance.now() - since >= noticeMs;
    if (peers.some((peer) => peer.state === 'answers' || hasKeptPassing(peer))) return 'reliable';
    return peers.some(({ state }) => state === 'unasked') ? 'asking' : 'silent';
  }

  /** An instance that stops passing is forgotten, so its time begins again when it returns. */
  #follow(survey: Survey, entries: readonly HealthEntry[]): Peer[] {
    const earlier = this.#known.get(survey.name);
    const peers = new Map<string, Peer>();
    const own = ownCheckIn(survey);
    for (const entry of entries) {
      const node = entry.Node.Node;
      const key = `${node} ${entry.Service.ID} ${entry.Service.CreateIndex}`;
      const peer = earlier?.get(key) ?? { node, state: 'unasked', isAsking: false, since: 0, askedAt: 0 };
      peers.set(key, peer);
      const isRepeatDue = peer.state === 'silent' && performance.now() - peer.askedAt >= REPEAT_MS;
      if (!peer.isAsking && (peer.state === 'unasked' || isRepeatDue))
        void this.#ask(peer, own && aimedAt(own, entry, this.run.host.settings().address));
    }
    this.#known.set(survey.name, peers);
    return [...peers.values()];
  }

  async #ask(peer: Peer, check: HttpCheck | undefined): Promise<void> {
    const began = performance.now();
    peer.isAsking = true;
    const resolution = check && (await resolveCheck(check, this.run.host.requestCheck));
    // Another release may have other pages, so an instance that redirects is not taken for broken.
    const state = resolution === undefined || resolution.outcome === 'fails' ? 'silent' : 'answers';
    if (state !== peer.state) peer.since = began;
    peer.state = state;
    peer.isAsking = false;
    peer.askedAt = performance.now();
  }

  #waitFor(survey: Survey): Standing {
    const { blockage, request, hold } = this.run;
    const peers = [...(this.#known.get(survey.name)?.values() ?? [])];
    const nodes = [...new Set(peers.map(({ node }) => hostOf(survey, node)))].join(', ');
    const doubt = `${survey.name} on ${nodes} counts as passing, but this host cannot confirm that it answers.`;
    const noticeMs = noticeMsOf(ownCheckIn(survey));
    blockage.sayOnce(doubt, `${doubt} Waiting up to ${seconds(noticeMs)} to see that it keeps passing.`);
    hold.moved();
    const hasTimeLeft = peers.some(({ since }) => performance.now() - since < request.timeoutMs);
    if (hasTimeLeft) return 'silent';
    if (request.last) return 'reliable';
    throw new Failure(doubt, 'Repair it, raise --timeout, or pass --last to accept an interruption.');
  }
}
