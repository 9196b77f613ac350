/** The shell script that checks an agent's program, flags and configuration without starting it, and the meaning of its output. */

import { cleanField } from '../../../shared/clean.js';
import { type AgentOption, parseAgentCommand, versionOfProgram } from '../../../shared/consul/index.js';
import { withoutTokens } from '../../../shared/consul/log-tokens.js';
import { settingsOf } from '../../../shared/consul/option-keys.js';
import { quote } from '../../../shared/shell/quote.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { parseConsulFile } from '../../../shared/topology/agent-config/hcl.js';
import { type ConsulConfig, isMapping, mergeConfigs } from '../../../shared/topology/agent-config/values.js';
import { configPaths, valuesOf } from './options.js';

/** `invalid`: the agent would not start. `unknown`: the check itself could not run. `version` is that of the program on disk. */
export type AgentValidation =
  | { readonly state: 'valid'; readonly version: string }
  | { readonly state: 'invalid' | 'unknown'; readonly version?: string; readonly reason: Message };

const MAX_CHARACTERS = 600;
/** No Consul has this flag, so parsing fails here at the latest. It is passed twice, since the last real flag may take one as its value. */
const LAST_FLAG = '-raftyard-validate';

/** Returns the TLS files that an agent opens at its start. `consul validate` does not open them. */
export function tlsFiles(config: ConsulConfig): string[] {
  const { tls } = config;
  return [config, ...(isMapping(tls) ? Object.values(tls).filter(isMapping) : [])]
    .flatMap((block) => ['ca_file', 'ca_path', 'cert_file', 'key_file'].map((key) => block[key]))
    .filter((path): path is string => typeof path === 'string' && path !== '');
}

/** Returns the flags as configuration files, because `consul validate` accepts no agent flags. */
function flagFiles(options: readonly AgentOption[]): (readonly [name: string, text: string])[] {
  const settings = settingsOf(options).settings.map(
    ({ path: [key = '', inner], value }): ConsulConfig => ({
      [key]: inner === undefined ? value : { [inner]: value },
    }),
  );
  const keys = valuesOf(options, 'encrypt').map((encrypt) => ({ encrypt }));
  const onlyJson = valuesOf(options, 'config-format').at(-1) === 'json';
  return [
    ['flags.json', JSON.stringify(mergeConfigs([...settings, ...keys]))],
    ...valuesOf(options, 'hcl').map(
      (text, at) =>
        [`flag-${at}.hcl`, onlyJson ? JSON.stringify(parseConsulFile(text) ?? text) : text] as const,
    ),
  ];
}

/**
 * Returns a script for the agent's own user, directory and environment. It may contain secrets.
 * @param flags the arguments after `agent`
 * @param files must be readable
 */
export function validationScript(
  program: string,
  flags: readonly string[],
  files: readonly string[],
): string {
  const options = parseAgentCommand(flags);
  const written = flagFiles(options);
  const paths = [...configPaths(options).map(quote), ...written.map(([name]) => `"$scratch/${name}"`)];
  const format = valuesOf(options, 'config-format').map((name) => quote(`-config-format=${name}`));
  // Early versions ignore everything after a stray word, and would start.
  return `run() { ${quote(program)} "$@" </dev/null 2>&1; }
result() { printf '\\n@result %s\\n%s\\n' "$1" "$2"; exit 0; }
version=$(run version) || result program "$version"
printf '%s\\n' "$version"
case $version in
  *'Consul v0.'* | *'Consul v1.'[0-5].*) ;;
  *'Consul v'*)
    output=$(run agent ${flags.map(quote).join(' ')} ${LAST_FLAG} ${LAST_FLAG})
    case $output in *'not defined: ${LAST_FLAG}'*) ;; *) result flags "\${output##*==> }" ;; esac ;;
  *) result program "$version" ;;
esac
scratch=$(PATH=$PATH:/usr/bin:/bin mktemp -d /tmp/raftyard-validate.XXXXXX) || exit
trap 'PATH=$PATH:/usr/bin:/bin rm -rf "$scratch"' EXIT
trap exit HUP PIPE TERM
${written.map(([name, text]) => `printf %s ${quote(text)} >"$scratch/${name}" || exit`).join('\n')}
case $version in
  *'Consul v0.'[0-7].*) output=$(run configtest ${paths.map((path) => `-config-file=${path}`).join(' ')}) ;;
  *) output=$(run validate ${[...format, ...paths].join(' ')}) ;;
esac
case $? in 0) ;; 1) result config "$output" ;; *) exit 1 ;; esac
${files.map((file) => `[ -r ${quote(file)} ] || result file ${quote(file)}`).join('\n')}
result valid ''
`;
}

/** Interprets the output of {@link validationScript}. */
export function validationOf(program: string, output: string): AgentValidation {
  const [, result, text = output] = /^@result (\w+)$(.*)/ms.exec(output) ?? [];
  const version = versionOfProgram(output);
  if (result === 'valid' && version !== undefined) return { state: 'valid', version };
  const detail = cleanField(
    withoutTokens(text)
      .replace(/^Config validation failed: /m, '')
      .replace(/\/tmp\/raftyard-validate\.\w+\//g, '')
      .replaceAll(` ${LAST_FLAG}`, '')
      .replace(/\s+/g, ' ')
      .trim(),
    MAX_CHARACTERS,
  );
  const reason = new Map([
    ['program', msg`${program} cannot be run: ${detail}`],
    ['flags', msg`${program} rejects its flags: ${detail}`],
    ['config', msg`${program} rejects its configuration: ${detail}`],
    ['file', msg`the agent’s user cannot read ${detail}`],
  ]).get(result ?? '');
  return {
    state: reason === undefined ? 'unknown' : 'invalid',
    ...(version === undefined ? {} : { version }),
    reason: reason ?? msg`consul validate could not be run: ${detail}`,
  };
}
