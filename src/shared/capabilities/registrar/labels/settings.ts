/** The registrar's settings file, which Raftyard writes and the registrar reads again on every pass. */
import type { MappingOptions } from './types.js';

/** The file's content, as JSON. Registrars ignore keys that they do not know. */
export interface RegistrarSettings extends MappingOptions {
  /** The agent's HTTP API, such as `http://127.0.0.1:8500`. */
  readonly agent: string;
  /** Absent without ACLs. */
  readonly token?: string;
  /** The hosts of the nodes that are named differently. They come from {@link HOSTS_OPTION}, and not from the file. */
  readonly hosts?: Readonly<Record<string, string>> | undefined;
  /** Path of the engine's socket, as the registrar sees it. */
  readonly dockerSocket: string;
  /** Path of the status file, as the registrar sees it. It is replaced by renaming, so its folder must be writable. */
  readonly statusFile: string;
}

/** Begins the registrar's last argument, whose value is JSON. */
export const HOSTS_OPTION = '--hosts=';

/** Returns the name by which a user knows a node. */
export const hostOf = ({ hosts = {} }: Pick<RegistrarSettings, 'hosts'>, node: string): string =>
  (Object.hasOwn(hosts, node) ? hosts[node] : undefined) ?? node;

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
