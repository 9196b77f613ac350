/** Waits until a cluster has settled after a change. It reads the cluster as `status` does. */

import { isDeepStrictEqual } from 'node:util';
import { errorText, RaftyardError } from '../../../shared/errors.js';
import { type Evidence, failureOf } from '../../../shared/live/evidence.js';
import type { Expectation, Pending } from '../../../shared/settled/pending.js';
import { stillPending, type Unmet, unmetIn } from '../../../shared/settled/unmet.js';
import { msg } from '../../../shared/text/index.js';
import type { HostConnector } from '../../host/types.js';
import { pollUntil, stopIfAborted } from '../../lib/wait.js';
import { openCluster } from '../access/index.js';
import { observe } from '../observe/index.js';
import { withReadToken } from '../secrets/tokens.js';
import type { Site } from '../types.js';
import { compareServices } from './services.js';

const PAUSE_MS = 1_000;
/** A shorter wait is not announced. */
const NOTICE_MS = 2_000;
/** How long the last reading may continue after the time of the wait has run out. */
const LAST_READING_MS = 30_000;

/** Returns a connector that fails at once for some hosts. Otherwise each reading would wait for their timeout. */
const without = (connector: HostConnector, away: readonly string[]): HostConnector => ({
  close: () => connector.close(),
  connect: (host, signal) =>
    away.includes(host.name)
      ? Promise.reject(new RaftyardError('host-unreachable', msg`no host login`, { host: host.name }))
      : connector.connect(host, signal),
});

async function read(
  { topology, context, secrets }: Site,
  expectation: Expectation,
  signal: AbortSignal,
  skipsHosts = false,
): Promise<{ readonly evidence: Evidence; readonly unmet: readonly Unmet[] }> {
  const { away = [] } = expectation;
  const connector = away.length === 0 ? context.connector : without(context.connector, away);
  const access = openCluster(topology, withReadToken({ connector, signal }, secrets));
  const evidence = await observe(access, { skipsLabeled: true, skipsHosts });
  const services = await compareServices(access, evidence, expectation, signal);
  return { evidence, unmet: unmetIn(evidence, services) };
}

/** Returns what is pending if the cluster could not be read at all. */
const unknown = ({ datacenters }: Expectation, error: unknown): Pending[] =>
  datacenters.map((datacenter) => ({
    condition: 'leader',
    datacenter,
    message: msg`the state of ${datacenter} is unknown: ${errorText(error)}`,
  }));

/** The change has been made, so this never throws: a wait that is cancelled or runs out returns what it last saw. */
async function wait(
  site: Site,
  expectation: Expectation,
  before: readonly Unmet[],
): Promise<readonly Pending[]> {
  const { withinMs, onWait } = expectation;
  const signal = AbortSignal.any([site.context.signal, AbortSignal.timeout(withinMs + LAST_READING_MS)]);
  const noticeAt = performance.now() + NOTICE_MS;
  let isLong = false;
  let last: readonly Pending[] | undefined;
  const judge = async (skipsHosts: boolean) =>
    stillPending((await read(site, expectation, signal, skipsHosts)).unmet, expectation, before);
  const isOver = async (): Promise<boolean> => {
    // A long wait leaves the hosts alone while Consul shows no change. Only a whole reading can end it.
    if (isLong && isDeepStrictEqual(await judge(true), { pending: last, isOver: false })) return false;
    const now = await judge(false);
    if (!now.isOver && !isLong && performance.now() > noticeAt) {
      isLong = true;
      onWait?.();
    }
    last = now.pending;
    return now.isOver;
  };
  try {
    await pollUntil({ everyMs: PAUSE_MS, withinMs, signal }, isOver, Boolean);
  } catch (error) {
    last ??= unknown(expectation, error);
  }
  return last ?? [];
}

/**
 * Notes the state before a change, and returns the function that waits after it and returns what is still pending.
 * @throws RaftyardError cancelled
 */
export async function expectSettled(
  site: Site,
  expectation: Expectation,
): Promise<() => Promise<readonly Pending[]>> {
  if (expectation.nodes !== undefined) return () => wait(site, expectation, []);
  // If the cluster cannot be read, the operation reports that itself.
  const before = await read(site, expectation, site.context.signal).catch(() => undefined);
  stopIfAborted(site.context);
  const away = before?.evidence.hosts.flatMap(({ name, login }) => (failureOf(login) ? name : [])) ?? [];
  return () => wait(site, { ...expectation, away }, before?.unmet ?? []);
}
