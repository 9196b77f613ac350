/** Options that several commands have. */
import type { Command } from 'commander';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { App } from '../app.js';

/** Runs the selected command with its options. */
export type Act = <O extends object>(options: O, work: (app: App) => Promise<number>) => Promise<void>;

export const JSON_OPTION = ['--json', msg`print JSON for scripts`.template] as const;
export const JSON_LINES = ['--json', msg`print JSON for scripts, one event per line`.template] as const;
export const YES = [
  '-y, --yes',
  msg`answer yes to every question (needed without a terminal)`.template,
] as const;
export const VERBOSE = [
  '-v, --verbose',
  msg`show everything: all checks, whole commands, output of hosts`.template,
] as const;
export const BREAK_LOCK = [
  '--break-lock',
  msg`remove locks that another run left on the hosts`.template,
] as const;
export const ARCHIVE = [
  '--image-archive <tar>',
  msg`load the image from this docker save archive instead of pulling it`.template,
] as const;
export const WITHOUT_LEADER = [
  '--without-leader <name>',
  msg`name of the cluster: re-create its agents even without a leader; --yes does not cover this`.template,
] as const;
export const ADOPT = [
  '--adopt',
  msg`adopt existing Consul containers with the same names, which Raftyard did not create`.template,
] as const;
export const KEEP_DATA = [
  '--keep-data',
  msg`keep the data volumes of nodes that leave the cluster`.template,
] as const;
export const NO_SNAPSHOT = [
  '--no-snapshot',
  msg`save no snapshot before servers are upgraded or their data is deleted`.template,
] as const;
export const EXPOSE = [
  '--expose-api',
  msg`expose Consul’s API to the network without ACLs`.template,
] as const;
export const CONSUL = [
  '--consul <file...>',
  msg`Consul for the hosts: a Linux binary, or an archive from docker save; topologies use the first one`
    .template,
] as const;
export const CONSUL_IMAGE = [
  '--consul-image <reference...>',
  msg`Consul for the hosts, pulled from a registry`.template,
] as const;
export const FORCE = ['--force', msg`overwrite files of the same names`.template] as const;

/** Returns a parser for an integer option within bounds, for commander. @throws RaftyardError usage */
export function whole(option: string, min: number, max: number): (text: string) => number {
  return (text) => {
    const number = /^\d{1,6}$/.test(text) ? Number(text) : Number.NaN;
    if (!(number >= min && number <= max))
      throw new RaftyardError(
        'usage',
        msg`${option} is a whole number from ${min} to ${max}, not ${JSON.stringify(text)}`,
      );
    return number;
  };
}

/** Adds the vault options, for every command that may need secrets. */
export const vaultOptions = (command: Command): Command =>
  command
    .option(
      '--vault <file>',
      msg`vault file with the keys of clusters (default: in Raftyard’s own folder)`.template,
    )
    .option(
      '--vault-passphrase-file <file>',
      msg`file with the vault’s passphrase, readable by you only`.template,
    )
    .option(
      '--vault-passphrase-fd <n>',
      msg`file descriptor from which the vault’s passphrase is read`.template,
      whole('--vault-passphrase-fd', 0, 9999),
    );

/** Adds the options for the passphrase of a recovery kit. */
export const kitOptions = (command: Command): Command =>
  command
    .option(
      '--kit-passphrase-file <file>',
      msg`file with the recovery kit’s passphrase, readable by you only`.template,
    )
    .option(
      '--kit-passphrase-fd <n>',
      msg`file descriptor from which the recovery kit’s passphrase is read`.template,
      whole('--kit-passphrase-fd', 0, 9999),
    );
