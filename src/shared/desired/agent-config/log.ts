/** The limit of a container's log. Source: https://docs.docker.com/engine/logging/drivers/json-file/ */
import { megabytesOf } from '../../topology/agent-config/keys.js';

/** The `logLimit` that a container was created with. */
export const LOG_LABEL = 'raftyard.log';

/** Log drivers that write to the host's disk and support a limit. Docker rejects these options for other drivers. */
export const FILE_LOG_DRIVERS: readonly string[] = ['json-file', 'local'];

/** Rotation drops the oldest file: with five, most of the log is kept. */
const FILES = 5;

/** Returns Docker's log options for a `logLimit`. */
export const logOptions = (limit: string): Readonly<Record<string, string>> => ({
  'max-size': `${Math.floor(megabytesOf(limit) / FILES)}m`,
  'max-file': String(FILES),
});

/** Returns the same as arguments of `docker run`; none without a limit. */
export const logArguments = (options: Readonly<Record<string, string>> = {}): string[] =>
  Object.entries(options).flatMap(([name, value]) => ['--log-opt', `${name}=${value}`]);

/** `unlimited`: a container's log grows until the disk is full; `external`: its log driver keeps no files that Docker could limit. */
export type LogState = 'unlimited' | 'external';

/** Returns the state of a container's log as a key, from the `LogConfig` of `docker inspect`, which includes the engine's defaults. */
export function logStateOf({
  Type: driver = '',
  Config: options,
}: {
  readonly Type?: string;
  readonly Config?: unknown;
} = {}): { readonly log?: LogState } {
  if (driver === '') return {};
  if (!FILE_LOG_DRIVERS.includes(driver)) return { log: 'external' };
  // The local driver has a limit by default.
  const limited = driver === 'local' || Object.keys(options ?? {}).includes('max-size');
  return limited ? {} : { log: 'unlimited' };
}
