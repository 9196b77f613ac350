/** Lists the hosts in ~/.ssh/config for selection. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { SshConfigHost } from '../../../shared/ipc/index.js';
import type { Text } from '../../../shared/text/index.js';
import { defined } from '../../../shared/values/defined.js';
import { blockFinder } from '../../../shared/values/ssh-patterns.js';
import { type Evaluated, evaluate, expandTokens, wantsFinalPass } from './evaluate.js';
import type { Section } from './match.js';
import { type Block, readBlocks } from './read.js';

export interface SshConfigRead {
  readonly hosts: readonly SshConfigHost[];
  /** Settings in the file that are not imported, one sentence each. */
  readonly notes: readonly Text[];
}

const isWildcard = (pattern: string): boolean => /[*?!]/.test(pattern);

/** Returns the host names without wildcards in a block's conditions. */
const namesOf = ({ sections }: Block): string[] =>
  sections.flatMap(({ condition }) =>
    'patterns' in condition ? condition.patterns.filter((pattern) => !isWildcard(pattern)) : [],
  );

const isPlain = ({ condition }: Section): boolean =>
  'patterns' in condition && !condition.patterns.some(isWildcard);

/** Returns patterns of which a name must match one for a block to matter. */
function patternsOf(block: Block): readonly string[] {
  const host = block.sections
    .map(({ condition }) => condition)
    .findLast((condition) => 'patterns' in condition);
  return host === undefined || wantsFinalPass(block) ? ['*'] : host.patterns;
}

/** @param general the blocks with patterns that may apply to the host's address */
function hostOf(alias: string, found: Evaluated, general: readonly Block[]): SshConfigHost {
  const { address, user, port } = found;
  const expand = (text: string): string =>
    expandTokens(text, { name: alias, address, user: user ?? 'root', port: port ?? 22 });
  // Without a user of their own, the host and its jump host both get the document's.
  const jump = found.jump.map((hop) => expand(user === undefined ? hop.replace(/^%r@/, '') : hop));
  const identity = found.identities?.[0]?.replace(/%./g, expand);
  return {
    alias,
    // Connecting applies the configuration to the address, and `Host 1*` with `HostName 10.0.0.%h` would complete it twice.
    address: evaluate(general, address).address === address ? address : alias,
    ...defined({ user, port, identity }),
    ...(jump.length === 0 ? {} : { jump }),
  };
}

/**
 * Returns every host named in the configuration; patterns are not hosts, but their settings apply to matching hosts.
 * @param path default `~/.ssh/config`; a missing file has no hosts
 */
export function readSshConfig(path = join(homedir(), '.ssh', 'config')): SshConfigRead {
  const { blocks, notes } = readBlocks([path]);
  const blocksFor = blockFinder(blocks, patternsOf);
  const hosts = [...new Set(blocks.flatMap(namesOf))].map((alias) => {
    // In ssh's final pass, Host patterns are matched against the address.
    const { address } = evaluate(blocksFor(alias), alias);
    const general = blocksFor(address).filter((block) => !block.sections.some(isPlain));
    return hostOf(alias, evaluate(blocksFor(alias, address), alias), general);
  });
  return { hosts, notes };
}
