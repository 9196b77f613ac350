/** Parses the command of a container that Raftyard did not start into a Consul subcommand and its options. */
import { shellWords } from '../values/shell-words.js';

/** Commands of the consul program that start no agent. Source: https://developer.hashicorp.com/consul/commands */
const OTHER_COMMANDS: ReadonlySet<string> = new Set(
  (
    'acl catalog config connect debug event exec force-leave info intention join keygen keyring kv leave license ' +
    'lock login logout maint members monitor operator peering reload resource rtt services snapshot tls ' +
    'troubleshoot validate version watch'
  ).split(' '),
);

export interface ConsulCommand {
  /** `agent` or another Consul subcommand; absent if it cannot be determined, as with a custom entrypoint. */
  readonly command?: string;
  /** The options and arguments after it. */
  readonly options: readonly string[];
}

/**
 * Returns the Consul command that a container runs, from its first process in `docker inspect` (`Path`, then `Args`). Unwraps `sh -c
 * "consul agent …"`. An entrypoint such as that of progrium/consul takes the agent's options directly.
 */
export function consulCommand(argv: readonly string[]): ConsulCommand {
  const line = argv.find(
    (word, index) => /^-[a-z]*c$/.test(argv[index - 1] ?? '') && /(^|[/\s])consul\s/.test(word),
  );
  return inWords(argv) ?? inWords(line === undefined ? [] : shellWords(line)) ?? { options: argv.slice(1) };
}

/** Returns the command after the program; undefined if there is none. */
function inWords(words: readonly string[]): ConsulCommand | undefined {
  const at = words.findIndex((word, index) => {
    const next = words[index + 1] ?? '';
    return (
      /(^|\/)(consul|docker-entrypoint\.sh)$/.test(word) && (next === 'agent' || OTHER_COMMANDS.has(next))
    );
  });
  const command = words[at + 1];
  return at < 0 || command === undefined ? undefined : { command, options: words.slice(at + 2) };
}
