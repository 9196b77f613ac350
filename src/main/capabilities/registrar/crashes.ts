/** Decides whether a container has failed, and how, from Docker's state and the exits that its registrar saw. Pure. */
import type Docker from 'dockerode';
import { crashIn } from '../../../shared/capabilities/registrar/labels/exits.js';
import {
  isSwarmTask,
  lostNetwork,
  networkOwner,
  sharedNetwork,
} from '../../../shared/capabilities/registrar/labels/ports.js';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type {
  ContainerMapping,
  InspectedContainer,
  Reason,
} from '../../../shared/capabilities/registrar/labels/types.js';
import type {
  ContainerCrash,
  ListedContainer,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { oneLine } from '../../../shared/clean.js';
import { mayBeWorker } from '../../../shared/desired/workers.js';
import { type FailureState, stillRuns } from '../../../shared/live/failure.js';
import { type Message, msg, plural, type Text, utcText } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';

const LOOP_EXITS = 3;
/** A restart loop has ended once the container has run for this long. */
const LOOP_ENDS_MS = 60_000;
/** A container that crashes less often than this counts as recovered in between. */
const RECENT_MS = 60 * 60_000;
/** After a shutdown, Docker and the host's own units have this long to start a container again. */
const RETURN_MS = 60_000;
/** SIGINT and SIGTERM, which ask a program to stop. */
const STOP_CODES = [130, 143];
const SHELL = /(^|\/)(a|ba|da|z)?sh$/;

const NO_SERVICE: ReadonlySet<Reason['code']> = new Set([
  'not-labelled',
  'swarm-not-labelled',
  'ignored',
  'one-off',
  'swarm-job',
]);

type Labels = Readonly<Record<string, string>> | undefined;

export type Run = Pick<Docker.ContainerInspectInfo, 'RestartCount' | 'State'> &
  Partial<Pick<Docker.ContainerInspectInfo, 'Created' | 'Path' | 'Args' | 'HostConfig'>> & {
    readonly Config?: {
      readonly Labels?: Labels;
      readonly OpenStdin?: boolean;
      readonly StdinOnce?: boolean;
    };
  };

/** What a container is judged by, beside its own inspection. */
export interface HostFacts {
  readonly status: RegistrarStatus | undefined;
  /** The name of the agent's container. */
  readonly agent: string;
  /** They include every container whose network another one shares. */
  readonly inspected: readonly InspectedContainer[];
}

export interface Failure extends Omit<ContainerCrash, 'cause'> {
  readonly state: FailureState;
  /** Absent if it is unhealthy, and has not crashed lately. */
  readonly cause?: ContainerCrash['cause'];
  /** When it last crashed, by its host's clock; absent if that is unknown. */
  readonly endedAt?: number;
  /** For one that runs again: how often Docker has restarted it. */
  readonly restarts?: number;
}

export { mayBeWorker };

/** Returns true for `docker run -it`, and for a shell that waits for `docker attach`. Its exit code is that of the last command typed. */
function isInteractive({ Config, Path = '', Args = [] }: Run): boolean {
  const isWaitingShell = Config?.OpenStdin === true && SHELL.test(Path) && Args.length === 0;
  return Config?.StdinOnce === true || isWaitingShell;
}

const isLabeled = ({ services, reasons }: ContainerMapping): boolean =>
  services.length > 0 || reasons.some(({ code }) => !NO_SERVICE.has(code));

/**
 * Returns whether a container is an application's that has no label. Swarm's tasks do not count, because Swarm replaces them.
 * @param agent the name of the agent's container, which lacks Raftyard's labels if another tool created it
 */
export const isWorker = ({ name, reasons }: ContainerMapping, run: Run, agent: string): boolean =>
  name !== agent &&
  reasons.some(({ code }) => code === 'not-labelled') &&
  mayBeWorker(run.Config?.Labels) &&
  !isInteractive(run);

/** Returns the Compose project and service of a container. An image that Compose built passes on their labels, but not `oneoff`. */
export function composeNames({ Config }: Run): Pick<ListedContainer, 'project' | 'composeService'> {
  const labels = Config?.Labels ?? {};
  if (labels['com.docker.compose.oneoff'] === undefined) return {};
  return defined({
    project: labels['com.docker.compose.project'],
    composeService: labels['com.docker.compose.service'],
  });
}

/** Returns whether a running service has no restart policy. Swarm starts its own tasks, and `--rm` means that another program does. */
export function staysDown(mapping: ContainerMapping, run: Run, agent: string): boolean {
  const { RestartPolicy, AutoRemove } = run.HostConfig ?? {};
  const isComposeWorker = isWorker(mapping, run, agent) && composeNames(run).composeService !== undefined;
  const isService = mapping.services.length > 0 || isComposeWorker;
  const isStartedByOthers =
    AutoRemove === true || run.Config?.Labels?.['com.docker.swarm.task.id'] !== undefined;
  return run.State.Running && isService && !isStartedByOthers && (RestartPolicy?.Name || 'no') === 'no';
}

/** Returns how long a running container had run when the registrar last reported, by the host's clock. */
export const uptimeMs = ({ State }: Run, status: RegistrarStatus | undefined): number =>
  (status?.writtenAt ?? 0) - Date.parse(State.StartedAt);

/** Docker keeps the error of a failed start until a start succeeds. The IDs in it tell a reader nothing. */
function startError({ Status, Error: error = '' }: Run['State']): string {
  const isStopped = Status === 'created' || Status === 'exited';
  return isStopped ? oneLine(error.replace(/ \([\da-f]{64}\)/g, ''), 400) : '';
}

/** Returns a container's last crash if that was within the last hour, by the host's clock. */
export function recentCrash(id: string, status: RegistrarStatus | undefined) {
  const crash = crashIn(status?.exits?.[id]);
  return crash !== undefined && (status?.writtenAt ?? 0) - crash.at < RECENT_MS ? crash : undefined;
}

/** Returns how a container has ended, unless it runs without a loop, was stopped on purpose, or has finished. */
function exitOf(id: string, run: Run, status: RegistrarStatus | undefined): Failure | undefined {
  const { Status, OOMKilled, StartedAt, FinishedAt, ExitCode: exitCode } = run.State;
  const timeOf = (date = '') => (Date.parse(date) > 0 ? { endedAt: Date.parse(date) } : {});
  const error = startError(run.State);
  // This comes first, because the last exit may have been a requested one. Docker records the time only of a first start that failed.
  if (error !== '')
    return {
      state: 'not-started',
      cause: 'start-failed',
      exitCode,
      error,
      ...timeOf(Status === 'created' ? run.Created : ''),
    };
  const ended = (cause: ContainerCrash['cause'], code = exitCode): Failure => ({
    state: Status === 'running' || Status === 'restarting' ? 'looping' : 'down',
    cause,
    exitCode: code,
    ...timeOf(FinishedAt),
  });
  const last = status?.exits?.[id];
  const loops = Math.min(run.RestartCount, last?.streak ?? run.RestartCount) >= LOOP_EXITS;
  // Docker forgets the exit code at each start.
  if (Status === 'running')
    return loops && last?.code !== undefined && uptimeMs(run, status) < LOOP_ENDS_MS
      ? ended('restart-loop', last.code)
      : undefined;
  const seen = last !== undefined && last.at >= Date.parse(StartedAt) ? last : undefined;
  const isOverdue = seen?.backAt !== undefined && (status?.writtenAt ?? 0) - seen.backAt >= RETURN_MS;
  if (isOverdue && Status === 'exited') return { ...ended('not-returned'), state: 'not-started' };
  if (seen?.requested || Status === 'removing') return undefined;
  if (Status === 'restarting' && loops && !OOMKilled) return ended('restart-loop');
  if (exitCode === 0) return undefined;
  if (OOMKilled) return ended('out-of-memory');
  // Docker restarts no container that was asked to stop.
  if (seen !== undefined || Status === 'restarting') return ended('failed');
  return STOP_CODES.includes(exitCode) ? undefined : ended('unknown');
}

/** Nothing says that a worker should be running, so only proof counts. A signal to stop is a request, even if Docker did not send it. */
function countsForWorker({ cause, exitCode }: Failure, { HostConfig }: Run): boolean {
  if (cause === 'not-returned') return (HostConfig?.RestartPolicy?.Name || 'no') !== 'no';
  return cause !== 'unknown' && !(cause === 'failed' && STOP_CODES.includes(exitCode));
}

function cutOff(
  container: InspectedContainer | undefined,
  { inspected, status }: HostFacts,
): Failure | undefined {
  if (container?.State?.Running !== true || sharedNetwork(container) === undefined) return undefined;
  // Compose restarts or replaces the owner first, and then stops this one.
  if (status?.stopping?.includes(container.Id)) return undefined;
  // The host's network outlasts the container through which another one has joined it.
  if (networkOwner(container, inspected)?.HostConfig?.NetworkMode === 'host') return undefined;
  const lost = lostNetwork(container, inspected);
  if (lost?.code !== 'network-lost') return undefined;
  return { state: 'cut-off', cause: 'network-lost', exitCode: 0, owner: lost.container };
}

function restartOf(id: string, run: Run, status: RegistrarStatus | undefined): Failure | undefined {
  const crash = recentCrash(id, status);
  if (crash === undefined || !['running', 'restarting'].includes(run.State.Status)) return undefined;
  // The registrar's file is read after the inspection, and may already have the end of this very run.
  const isInspectionOlder = run.State.Status === 'running' && crash.at > Date.parse(run.State.StartedAt);
  if (isInspectionOlder) return undefined;
  // Docker's time stays the same when the container starts, but a later exit replaces it.
  const endedAt = Math.min(Date.parse(run.State.FinishedAt) || crash.at, crash.at);
  return { state: 'restarted', cause: 'failed', exitCode: crash.code, endedAt, restarts: run.RestartCount };
}

/** Returns the worst failure of a service or a worker; undefined if it has none, and for any other container. */
export function failureOf(mapping: ContainerMapping, run: Run, host: HostFacts): Failure | undefined {
  const worker = isWorker(mapping, run, host.agent);
  if (!worker && !isLabeled(mapping)) return undefined;
  const container = host.inspected.find(({ Id }) => Id === mapping.id);
  const counts = (failure: Failure | undefined): boolean => {
    if (failure === undefined) return false;
    const isReplacedBySwarm =
      failure.cause === 'not-returned' && container !== undefined && isSwarmTask(container);
    return worker ? countsForWorker(failure, run) : !isReplacedBySwarm;
  };
  const failure = [
    exitOf(mapping.id, run, host.status),
    cutOff(container, host),
    restartOf(mapping.id, run, host.status),
  ].find(counts);
  // The HEALTHCHECK of a labeled container is a check in Consul.
  const isUnhealthy = worker && run.State.Status === 'running' && run.State.Health?.Status === 'unhealthy';
  const isWorst = failure === undefined || failure.state === 'restarted';
  return isUnhealthy && isWorst ? { exitCode: 0, ...failure, state: 'unhealthy' } : failure;
}

/** Returns a failure in the fields of `containers --json`. */
export function listedFailure(
  failure: Failure,
): Pick<ListedContainer, 'crash' | 'recentCrash' | 'unhealthy'> {
  const { state, cause, exitCode, error, owner, endedAt = 0, restarts = 0 } = failure;
  if (!stillRuns(state))
    return cause === undefined ? {} : { crash: { cause, exitCode, ...defined({ error, owner }) } };
  return {
    ...(cause !== undefined && { recentCrash: { endedAt, exitCode, restarts } }),
    ...(state === 'unhealthy' && { unhealthy: true }),
  };
}

export function crashText(
  container: Text,
  { cause, exitCode, error = '', owner = '' }: ContainerCrash,
): Message {
  switch (cause) {
    case 'start-failed':
      return msg`Docker could not start ${container}: ${error}`;
    case 'not-returned':
      return msg`${container} did not start again after a reboot or a restart of Docker`;
    case 'network-lost':
      return msg`${container} lost its network when ${owner} stopped`;
    case 'out-of-memory':
      return msg`${container} ran out of memory (exit code ${exitCode})`;
    case 'restart-loop':
      return msg`${container} keeps restarting (exit code ${exitCode})`;
    case 'failed':
      return msg`${container} crashed with exit code ${exitCode}`;
    case 'unknown':
      return msg`${container} ended with exit code ${exitCode}, and may have crashed`;
  }
}

export function failureText(container: Text, failure: Failure): Message {
  const { state, cause, exitCode, endedAt = 0, restarts = 0 } = failure;
  if (state === 'unhealthy' || cause === undefined) return msg`${container} fails its HEALTHCHECK`;
  if (state !== 'restarted') return crashText(container, { ...failure, cause });
  const time = utcText(new Date(endedAt).toISOString());
  if (restarts === 0)
    return msg`${container} crashed at ${time} with exit code ${exitCode}, and was started again`;
  return plural(
    restarts,
    msg`${container} crashed at ${time} with exit code ${exitCode}, and Docker has restarted it once`,
    msg`${container} crashed at ${time} with exit code ${exitCode}, and Docker has restarted it ${restarts} times`,
  );
}
