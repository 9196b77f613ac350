/** Decides which of the program's options the help of a command lists. Every command accepts all of them. */
import type { Command, Option } from 'commander';
import { canRun, type Offers, operationOf } from '../../../shared/availability.js';

/** The commands that work only with the files and practice hosts of this computer. */
const LOCAL =
  /^(validate|new-id|export|fetch-image|lab|range .*|completion|man|secrets (kit|restore|share|merge|ca|supply|certificates))$/;
/** The commands that log in to hosts, but send no request to an agent. */
const ONLY_HOSTS = /^(init|pull|history|pin|snapshot (upload|download|inspect|verify|drill|delete))$/;
/** The commands that ask for the name of a production cluster although they lock no hosts. */
const SMALL_CHANGES = /^(consul|token|containers|snapshot delete)$/;

const ONLY_ADDRESS: Offers = { hosts: false, agent: false, agents: false, secrets: false };

/** Returns the global options that affect a command. @param name the command's words, such as `kv put` */
export function globalOptionsOf(command: Command, name: string): Option[] {
  const program = command.parent?.parent ?? command.parent;
  const has = (flag: string): boolean => command.options.some(({ long, hidden }) => long === flag && !hidden);
  const operation = operationOf(name);
  const connects = command.commands.length === 0 && !LOCAL.test(name);
  const asksAgents = connects && !ONLY_HOSTS.test(name);
  const worksByAddress = asksAgents && operation !== undefined && canRun(operation, ONLY_ADDRESS);
  const applies: Readonly<Record<string, boolean>> = {
    '--version': false,
    '--accept-new-host-keys': connects,
    '--ssh-client': connects,
    // A registry's password is a referenced secret too.
    '--allow-secret-references': connects || name === 'fetch-image',
    '--allow-unverified-agents': asksAgents,
    '--allow-plain-http': worksByAddress || has('--address'),
    '--accept-new-cluster': worksByAddress,
    // A snapshot is restored with --replace, which confirms the name of any cluster.
    '--production':
      (has('--break-lock') && !has('--replace')) ||
      (operation === 'kv' && has('--yes')) ||
      SMALL_CHANGES.test(name),
  };
  return program?.options.filter(({ long = '' }) => applies[long] ?? true) ?? [];
}
