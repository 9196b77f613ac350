/** The registrar's settings file, which Raftyard writes and the registrar reads again on every pass. */
import type { MappingOptions } from './types.js';

/** The file's content, as JSON. Registrars ignore keys that they do not know. */
export interface RegistrarSettings extends MappingOptions {
  /** The agent's HTTP API, such as `http://127.0.0.1:8500`. */
  readonly agent: string;
  /** Absent without ACLs. */
  readonly token?: string;
  /** Path of the engine's socket, as the registrar sees it. */
  readonly dockerSocket: string;
  /** Path of the status file, as the registrar sees it. It is replaced by renaming, so its folder must be writable. */
  readonly statusFile: string;
}

/**
 * Returns the command that runs the registrar. The flags keep its memory small.
 * @param program path of the bundle, which must end in `.cjs`
 */
export const registrarCommand = (program: string, settingsFile: string): string[] => [
  'node',
  '--max-semi-space-size=1',
  '--no-opt',
  program,
  settingsFile,
];
