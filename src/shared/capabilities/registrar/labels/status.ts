/** The registrar's status file, which exposes its health and errors without a listening port or a write to Consul. */
import type { ContainerExits } from './exits.js';
import type { RuntimeReason } from './types.js';

/** The registrar compares everything and rewrites its status file at least this often. */
export const PASS_INTERVAL_MS = 15_000;

/** Failures that stop a registrar from working at all. */
export const FAILURE_CODES = [
  'settings-invalid',
  'engine-unreachable',
  'agent-unreachable',
  'token-refused',
] as const;

export interface RegistrarFailure {
  readonly code: (typeof FAILURE_CODES)[number];
  readonly detail: string;
}

/** The file's content, as JSON. Times are milliseconds since 1970 by the host's clock. */
export interface RegistrarStatus {
  readonly startedAt: number;
  /** When the file was written. */
  readonly writtenAt: number;
  /** When a pass last ran to its end; absent before the first. */
  readonly syncedAt?: number;
  /** Why the last pass failed. */
  readonly failure?: RegistrarFailure;
  /** Number of services that it keeps registered. */
  readonly services: number;
  /** By full container ID: reasons known only at run time. A removed container appears if its service could not be deregistered. */
  readonly containers: Readonly<Record<string, readonly RuntimeReason[]>>;
  /** Absent in the files of earlier registrars. */
  readonly exits?: ContainerExits;
  /** The IDs of the containers that were asked to stop, and still run; absent if there are none. */
  readonly stopping?: readonly string[];
  /** Number of instances that left DNS for a shutdown, once all have. The shutdown waits for this key. */
  readonly drained?: number | undefined;
}
