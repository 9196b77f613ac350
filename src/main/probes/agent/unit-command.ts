/**
 * Derives from a unit's files the command with which it would start its agent.
 * Source: https://www.freedesktop.org/software/systemd/man/latest/systemd.service.html#Command%20lines
 */
import { posix } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { SYSTEMD_LIST } from '../../../shared/shell/systemd.js';
import { msg } from '../../../shared/text/index.js';
import { shellWords, unquoted } from '../../../shared/values/shell-words.js';
import type { HostConnection } from '../../host/types.js';
import { variablesOf } from './processes.js';
import type { HostCommand } from './validate-agent.js';

type Connection = Pick<HostConnection, 'script' | 'host'>;

/** Arguments: the unit, and the name of a drop-in to leave out. The first line is the host name. */
const UNIT_FILES = `set -e
${SYSTEMD_LIST}
uname -n
fragment=$(systemctl show -p FragmentPath -- "$1")
dropins=$(systemd_list DropInPaths "$1")
printf '%s\\n' "\${fragment#*=}" "$dropins" | while read -r file; do
  [ "\${file##*/}" = "$2" ] || [ ! -e "$file" ] || { cat -- "$file"; echo; }
done`;

/** Arguments: patterns, optional if they begin with a dash. */
const ENVIRONMENT_FILES = `set -e; IFS=
for pattern; do
  for file in \${pattern#-}; do [ "$pattern" != "\${pattern#-}" ] && [ ! -e "$file" ] || { cat -- "$file"; echo; }; done
done`;

const IS_SCRIPT = `[ "$(head -c 2 -- "$(command -v "$1")" 2>/dev/null)" != '#!' ] || echo script`;

const withoutComments = (text: string): string => text.replace(/^[ \t]*[#;].*\n/gm, '');

/** Returns the values of each key of `[Service]`. An empty value drops the earlier ones. */
function serviceSettings(text: string): Map<string, string[]> {
  const settings = new Map<string, string[]>();
  let section = '';
  for (const line of withoutComments(text).replaceAll('\\\n', ' ').split('\n')) {
    section = /^\s*\[(.+)\]\s*$/.exec(line)?.[1] ?? section;
    const [, key, value = ''] = /^\s*(\w+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (section === 'Service' && key !== undefined)
      settings.set(key, value === '' ? [] : [...(settings.get(key) ?? []), value]);
  }
  return settings;
}

/** Quotes count only at the start of a value. */
function assignmentsIn(text: string): string[] {
  const lines = withoutComments(text)
    .replaceAll('\\\n', '')
    .matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*("(?:\\.|[^"\\])*"|'[^']*')?(.*)$/gm);
  return [...lines].map(
    ([, name, quoted = '', rest = '']) => `${name}=${unquoted(quoted)}${rest.trim().replace(/\\(.)/g, '$1')}`,
  );
}

const expanded = (word: string, env: HostCommand['env']): string[] =>
  /^\$\w+$/.test(word)
    ? shellWords(env[word.slice(1)] ?? '')
    : [word.replace(/\$\$|\$\{(\w+)\}/g, (_all, name?: string) => (name ? (env[name] ?? '') : '$'))];

function specifiersOf(unit: string, hostname: string): Readonly<Record<string, string>> {
  const name = unit.replace(/\.service$/, '');
  const [p = '', i = ''] = name.split('@');
  const folders = { t: '/run', S: '/var/lib', E: '/etc', L: '/var/log', C: '/var/cache' };
  return { ...folders, n: unit, N: name, p, i, H: hostname, l: hostname.replace(/\..*/, ''), '%': '%' };
}

/** With these, the agent has a user or files that exist only while its unit runs. */
const PRIVATE = /^(DynamicUser|Root(Directory|Image)|Bind(ReadOnly)?Paths|(Load|Set|Import)Credential.*)$/;
/** Variables that systemd sets. */
const IMPLICIT = /\$\{?(\w+_DIRECTORY|HOME|USER)\b/;

/**
 * @param without the name of a drop-in to ignore
 * @returns undefined if the files do not tell, for example because a script starts the agent
 * @throws RaftyardError command-failed if a file that the unit needs cannot be read
 */
export async function unitCommand(
  connection: Connection,
  unit: string,
  without = '',
): Promise<HostCommand | undefined> {
  const read = async (script: string, args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr, truncated } = await connection.script(script, args, { root: true });
    if (code === 0 && !truncated) return stdout;
    throw new RaftyardError('command-failed', msg`cannot read the files of ${unit}: ${stderr.trim()}`, {
      host: connection.host.name,
    });
  };
  const text = await read(UNIT_FILES, [unit, without]);
  const specifiers = specifiersOf(unit, text.split('\n', 1)[0] ?? '');
  const settings = serviceSettings(text);
  let isKnown = ![...settings].some(([key, values]) => PRIVATE.test(key) && values.length > 0);
  const all = (key: string): string[] =>
    (settings.get(key) ?? []).map((value) =>
      value.replace(/%([a-z%])/gi, (whole, letter: string) => {
        isKnown &&= letter in specifiers;
        return specifiers[letter] ?? whole;
      }),
    );
  const [, prefix = '', line = ''] = /^([-@:+!]*)(.*)/.exec(all('ExecStart')[0] ?? '') ?? [];
  const [program = '', ...words] = shellWords(line);
  const [files, assigned] = [all('EnvironmentFile'), all('Environment').flatMap(shellWords)];
  const cwd = all('WorkingDirectory').at(-1)?.replace(/^-/, '') ?? '/';
  const groups = all('SupplementaryGroups').flatMap(shellWords);
  const user = { uid: all('User').at(-1) ?? 0, gid: all('Group').at(-1), groups };
  if (!isKnown || cwd === '~' || IMPLICIT.test(line) || !posix.basename(program).includes('consul'))
    return undefined;
  const env = variablesOf([
    ...assigned,
    ...(files.length === 0 ? [] : assignmentsIn(await read(ENVIRONMENT_FILES, files))),
  ]);
  const args = words
    .slice(prefix.includes('@') ? 1 : 0)
    .flatMap((word) => (prefix.includes(':') ? word : expanded(word, env)));
  if (args[0] !== 'agent' || (await read(IS_SCRIPT, [program])) !== '') return undefined;
  return { program, argv: [program, ...args], env, cwd, user: /[+!]/.test(prefix) ? { uid: 0 } : user };
}
