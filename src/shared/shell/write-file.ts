/**
 * Commands that write a file. They avoid two faults of the `install` of uutils, which Ubuntu has since 25.10: it cannot replace an existing
 * file from a pipe (uutils/coreutils#12407), and with -D, version 0.8.0 replaces a linked directory by an empty one (#11469).
 */
import { commandLine, quote } from './quote.js';

/** Returns the command that creates the directory of an absolute path. */
export const makeParent = (path: string): string =>
  commandLine(['mkdir', '-p', path.slice(0, path.lastIndexOf('/')) || '/']);

/** Returns the path at which {@link replaceFile} prepares a file. An interruption can leave it behind. */
export const preparedPath = (path: string): string => `${path}.new`;

/**
 * Returns the lines that replace a file atomically, for a shell with `set -e`. Secret content needs a private directory.
 * @param print a command that prints the content
 */
export function replaceFile(print: string, path: string, mode: number): string[] {
  const prepared = preparedPath(path);
  return [
    commandLine(['rm', '-f', prepared]),
    `${print} >${quote(prepared)}`,
    commandLine(['chmod', mode.toString(8), prepared]),
    commandLine(['mv', '-f', prepared, path]),
  ];
}

/** Returns the command that a plan shows for writing a file. It sets the permissions first, and then reads the content from its input. */
export function shownWrite(path: string, mode: number, group?: string): string {
  const owner = group === undefined ? [] : ['-g', group];
  const create = commandLine(['install', '-m', mode.toString(8), ...owner, '/dev/null', path]);
  return `${create} && cat >${quote(path)}`;
}
