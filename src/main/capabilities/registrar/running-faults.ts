/** Finds what is wrong with a container that runs, and has not crashed for good. Pure. */
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type { ContainerMapping } from '../../../shared/capabilities/registrar/labels/types.js';
import type { ListedContainer, RecentCrash } from '../../../shared/capabilities/registrar/live/containers.js';
import { type Message, msg, plural, type Text, utcText } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';
import { crashOf, isLabeled, isWorker, type Run, STOP_CODES } from './crashes.js';

/** A container that crashes less often than this counts as recovered in between. */
const RECENT_MS = 60 * 60_000;

export type RunningFaults = Pick<ListedContainer, 'unhealthy' | 'recentCrash'>;

/** Returns the code and time of a container's last exit if that was a crash within the last hour, by the host's clock. */
export function recentExit(id: string, status: RegistrarStatus | undefined) {
  const exit = status?.exits?.[id];
  if (status === undefined || exit?.code === undefined) return undefined;
  const isCrash = !exit.requested && exit.code !== 0;
  return isCrash && status.writtenAt - exit.at < RECENT_MS ? { code: exit.code, at: exit.at } : undefined;
}

/** A labeled container is never `unhealthy`, because its HEALTHCHECK is a check in Consul. */
export function runningFaults(
  mapping: ContainerMapping,
  run: Run,
  status: RegistrarStatus | undefined,
  agent: string,
): RunningFaults {
  const worker = isWorker(mapping, run, agent);
  const isJudged = run.State.Status === 'running' && (worker || isLabeled(mapping));
  if (!isJudged || crashOf(mapping, run, status, agent) !== undefined) return {};
  const exit = recentExit(mapping.id, status);
  const hasCrashed = exit !== undefined && !(worker && STOP_CODES.includes(exit.code));
  return defined({
    unhealthy: worker && run.State.Health?.Status === 'unhealthy' ? (true as const) : undefined,
    recentCrash: hasCrashed
      ? {
          // Docker's time stays the same when the container starts, so a watcher sees one crash.
          endedAt: Date.parse(run.State.FinishedAt) || exit.at,
          exitCode: exit.code,
          restarts: run.RestartCount,
        }
      : undefined,
  });
}

function recentCrashText(container: Text, { endedAt, exitCode, restarts }: RecentCrash): Message {
  const time = utcText(new Date(endedAt).toISOString());
  if (restarts === 0)
    return msg`${container} crashed at ${time} with exit code ${exitCode}, and was started again`;
  return plural(
    restarts,
    msg`${container} crashed at ${time} with exit code ${exitCode}, and Docker has restarted it once`,
    msg`${container} crashed at ${time} with exit code ${exitCode}, and Docker has restarted it ${restarts} times`,
  );
}

/** Returns the sentence of the worse fault; undefined if there is none. */
export function runningFaultText(
  container: Text,
  { unhealthy, recentCrash }: RunningFaults,
): Message | undefined {
  if (unhealthy) return msg`${container} fails its HEALTHCHECK`;
  return recentCrash && recentCrashText(container, recentCrash);
}
