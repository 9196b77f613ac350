/** Reads and evaluates the logs of the containers that call the service. */
import type { Machine } from '../../lifecycle/machine.js';
import { type Lookup, parseLookups } from '../../lookups/programs.mjs';
import { OUTSIDE_NAME } from '../../lookups/upstream.mjs';

/** Each host has one calling container for each of these C libraries. */
export const CALLERS = ['glibc', 'musl'] as const;
export const LOGS = '/var/log/callers';
export const CLEAR_LOGS = `cd ${LOGS} && truncate -s 0 ${CALLERS.join(' ')}`;

/** An attempt that takes this long has failed, whatever its outcome. */
const PATIENCE_MS = 5000;
const INSTANCES = 2;

/** One container's requests to the service, or its lookups of the external name, up to the first whose outcome is still open. */
export interface Stream {
  readonly host: string;
  readonly isExternal: boolean;
  readonly attempts: readonly Lookup[];
}

export const hasFailed = ({ outcome, ms }: Lookup): boolean => outcome !== 'found' || ms >= PATIENCE_MS;

/** Also true if the answer lacks an instance of the service. */
export const isImperfect = (attempt: Lookup): boolean =>
  hasFailed(attempt) || (attempt.name !== OUTSIDE_NAME && new Set(attempt.answers).size < INSTANCES);

/** Returns the two streams in a container's log. */
export function streamsIn(host: string, log: string, readAt: number): Stream[] {
  const lines = parseLookups(log);
  return [false, true].map((isExternal) => {
    const own = lines.filter(({ name }) => (name === OUTSIDE_NAME) === isExternal);
    const all = [...new Map(own.map((line) => [line.at, line])).values()].sort((a, b) => a.at - b.at);
    const open = all.findIndex(({ at, outcome }) => outcome === 'pending' && readAt - at < PATIENCE_MS);
    return { host, isExternal, attempts: open < 0 ? all : all.slice(0, open) };
  });
}

/** Returns the streams of the hosts that have power. */
export async function readStreams(machines: readonly Machine[]): Promise<Stream[]> {
  const readAt = Date.now();
  const script = CALLERS.map((library) => `cat ${LOGS}/${library}`).join(' && echo = && ');
  const streams = machines
    .filter(({ isReachable }) => isReachable)
    .map(async (machine) =>
      (await machine.run(script)).split('=').flatMap((log) => streamsIn(machine.name, log, readAt)),
    );
  return (await Promise.all(streams)).flat();
}

/** Returns when the last bad attempt began; `since` if there was none later. */
export const lastBadAt = (streams: readonly Stream[], isBad: typeof hasFailed, since: number): number =>
  Math.max(since, ...streams.map(({ attempts }) => attempts.findLast(isBad)?.at ?? since));

/** Returns the time up to which every stream is known. A container that has stopped calling holds it back. */
export const knownUntil = (streams: readonly Stream[]): number =>
  Math.min(...streams.map(({ attempts }) => attempts.at(-1)?.at ?? 0));

/** Returns whether one container could not resolve a name at all during a period. */
export const keptFailing = (streams: readonly Stream[], from: number, to: number): boolean =>
  streams.some(({ attempts }) => {
    const within = attempts.filter(({ at }) => at >= from && at <= to);
    return within.length > 0 && within.every(({ answers }) => answers.length === 0);
  });
