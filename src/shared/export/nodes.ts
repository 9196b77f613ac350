/** The input of every format, and the names of its folders and files. */

import { API_PORT } from '../consul/index.js';
import { bootstrapServer, type DesiredFile, type DesiredNode } from '../desired/index.js';
import { apiVariable } from '../desired/listeners.js';
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { show } from '../topology/text.js';
import type { Topology } from '../topology/types.js';
import type { ExportedFile, ExportFormat, ExportLogins, Omission } from './types.js';

export interface ExportInput {
  /** With the chosen bootstrap style, and the users and ports of `logins`. */
  readonly topology: Topology;
  readonly logins: ExportLogins;
  /** In start order. */
  readonly nodes: readonly DesiredNode[];
  readonly format: ExportFormat;
  /** Whether the export has the set-up scripts. */
  readonly setup: boolean;
  readonly registrarProgram: string;
  readonly omissions: readonly Omission[];
}

/** Returns a host's name as a folder name: it must be a single folder, below the export's own. */
export function folder(host: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(host)) {
    throw new RaftyardError('invalid-topology', msg`"${show(host)}" is not a valid directory name`, {
      hint: msg`Name hosts with letters, digits, dots, dashes and underscores.`,
    });
  }
  return host;
}

/** Returns the hosts whose servers the others join: one of each datacenter in the classic style, none in the robust one. */
export function firstToStart(topology: Topology): ReadonlySet<string> {
  if (topology.bootstrap !== 'classic') return new Set();
  return new Set(
    topology.datacenters.flatMap((datacenter) => {
      const first = bootstrapServer(datacenter);
      return first === undefined ? [] : [first.host];
    }),
  );
}

/** Returns the start script and the container's configuration files separately. */
export function filesOf(node: DesiredNode): {
  readonly script: DesiredFile;
  readonly configuration: readonly DesiredFile[];
} {
  const [script, ...configuration] = node.files;
  if (script === undefined) throw new RaftyardError('internal', msg`${node.node} has no start script`);
  return { script, configuration };
}

const USUAL_API = `127.0.0.1:${API_PORT}`;

/** Returns the loopback address of an exported agent's HTTP API: `listen.http` moves it, and a host's `httpApi` does not. */
export const apiOf = ({ httpApi, container }: DesiredNode): string =>
  httpApi !== undefined && container.env.includes(apiVariable(httpApi)) ? httpApi : USUAL_API;

/** Returns whether an exported agent's HTTP API has another port than 8500. */
export const isApiMoved = (node: DesiredNode): boolean => apiOf(node) !== USUAL_API;

/** Returns a file's path below the working directory: `config/raftyard.json`. */
export function belowWorkdir(node: DesiredNode, path: string): string {
  const root = `${node.workdir}/`;
  const rest = path.startsWith(root) ? path.slice(root.length) : '';
  if (rest === '' || rest.split('/').some((part) => part === '' || part === '.' || part === '..')) {
    throw new RaftyardError(
      'invalid-topology',
      msg`"${show(path)}" is not inside the working directory ${node.workdir}`,
    );
  }
  return rest;
}

/** Returns a mode as `chmod` and YAML files write it: `0644`. */
export const octal = (mode: number): string => `0${mode.toString(8)}`;

/**
 * Returns a text file that is composed only when it is read. For files with firewall rules: each host has rules for every other one,
 * nearly a gigabyte for 1,000 hosts, of which a preview shows one file.
 */
export const onDemand = (path: string, compose: () => string, mode = 0o644): ExportedFile => ({
  path,
  mode,
  get content() {
    return compose();
  },
});

/** Returns files below a directory, without composing them. */
export const below = (directory: string, files: readonly ExportedFile[]): ExportedFile[] =>
  files.map((file) => onDemand(`${directory}/${file.path}`, () => file.content, file.mode));
