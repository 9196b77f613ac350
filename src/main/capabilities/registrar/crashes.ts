/** Decides whether a container has crashed, from Docker's state and the exits that its registrar saw. Pure. */
import type Docker from 'dockerode';
import type { RegistrarStatus } from '../../../shared/capabilities/registrar/labels/status.js';
import type { ContainerMapping, Reason } from '../../../shared/capabilities/registrar/labels/types.js';
import type {
  ContainerCrash,
  ListedContainer,
} from '../../../shared/capabilities/registrar/live/containers.js';
import { oneLine } from '../../../shared/clean.js';
import { OWN_LABELS } from '../../../shared/desired/own-containers.js';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';

const LOOP_EXITS = 3;
/** A restart loop has ended once the container has run for this long. */
const LOOP_ENDS_MS = 60_000;
/** SIGINT and SIGTERM, which ask a program to stop. */
export const STOP_CODES = [130, 143];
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
  Partial<Pick<Docker.ContainerInspectInfo, 'Path' | 'Args' | 'HostConfig'>> & {
    readonly Config?: {
      readonly Labels?: Labels;
      readonly OpenStdin?: boolean;
      readonly StdinOnce?: boolean;
    };
  };

/** Returns false for Raftyard's own containers, and for those of `docker compose run`. */
export function mayBeWorker(labels: Labels): boolean {
  const isOwn = Object.keys(labels ?? {}).some((key) => OWN_LABELS.includes(key));
  const isOneOff = labels?.['com.docker.compose.oneoff']?.toLowerCase() === 'true';
  return !isOwn && !isOneOff;
}

/** Returns true for `docker run -it`, and for a shell that waits for `docker attach`. Its exit code is that of the last command typed. */
function isInteractive({ Config, Path = '', Args = [] }: Run): boolean {
  const isWaitingShell = Config?.OpenStdin === true && SHELL.test(Path) && Args.length === 0;
  return Config?.StdinOnce === true || isWaitingShell;
}

export const isLabeled = ({ services, reasons }: ContainerMapping): boolean =>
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

/** Returns undefined if a container runs, was stopped on purpose, has finished, or is neither a service nor a worker. */
export function crashOf(
  mapping: ContainerMapping,
  run: Run,
  status: RegistrarStatus | undefined,
  agent: string,
): ContainerCrash | undefined {
  const crash = faultOf(mapping.id, run, status);
  if (isLabeled(mapping) || crash === undefined) return crash;
  // Nothing says that a worker should be running, so only proof counts. A signal to stop is a request, even if Docker did not send it.
  const wasSignaled = crash.cause === 'failed' && STOP_CODES.includes(crash.exitCode);
  const isProven = crash.cause !== 'unknown' && !wasSignaled;
  return isProven && isWorker(mapping, run, agent) ? crash : undefined;
}

function faultOf(id: string, run: Run, status: RegistrarStatus | undefined): ContainerCrash | undefined {
  const { Status, OOMKilled, StartedAt, ExitCode: exitCode } = run.State;
  const error = startError(run.State);
  // This comes first, because the last exit may have been a requested one, as before a reboot.
  if (error !== '') return { cause: 'start-failed', exitCode, error };
  const last = status?.exits?.[id];
  const loops = Math.min(run.RestartCount, last?.streak ?? run.RestartCount) >= LOOP_EXITS;
  // Docker forgets the exit code at each start.
  if (Status === 'running')
    return loops && last?.code !== undefined && uptimeMs(run, status) < LOOP_ENDS_MS
      ? { cause: 'restart-loop', exitCode: last.code }
      : undefined;
  const seen = last !== undefined && last.at >= Date.parse(StartedAt) ? last : undefined;
  if (seen?.requested || Status === 'removing') return undefined;
  if (Status === 'restarting' && loops && !OOMKilled) return { cause: 'restart-loop', exitCode };
  if (exitCode === 0) return undefined;
  if (OOMKilled) return { cause: 'out-of-memory', exitCode };
  // Docker restarts no container that was asked to stop.
  if (seen !== undefined || Status === 'restarting') return { cause: 'failed', exitCode };
  return STOP_CODES.includes(exitCode) ? undefined : { cause: 'unknown', exitCode };
}

export function crashText(container: Text, { cause, exitCode, error = '' }: ContainerCrash): Message {
  switch (cause) {
    case 'start-failed':
      return msg`Docker could not start ${container}: ${error}`;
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
