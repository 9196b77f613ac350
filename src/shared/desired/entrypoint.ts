/**
 * The entrypoint of an agent with secrets. It checks the secret file at every start, including those by Docker or a service
 * manager: Consul takes an empty file, or a directory without one, for no settings, and starts unencrypted and open to everyone.
 *
 * It is a file in the directory that the container already mounts. The container therefore keeps the command and the mounts that a plan
 * compares, and does not start if the whole directory is lost.
 */
import { imageFamily } from '../consul/index.js';
import { flushFile } from '../shell/flush.js';
import { commandLine, quote } from '../shell/quote.js';
import { parent, secretDirectory } from './paths.js';
import { testSecret } from './script-secrets.js';
import type { SecretFile } from './types.js';

/** The first is the name by which `hasOfficialEntrypoint` recognizes a container of the official image. */
const [OFFICIAL, OTHER] = ['docker-entrypoint.sh', 'entrypoint.sh'];

/** The argument with which the entrypoint only checks. */
export const CHECK_ONLY = '--check-secrets';

/** Returns the paths at which a host may have an entrypoint. */
export const entrypointPaths = (workdir: string): string[] =>
  [OFFICIAL, OTHER].map((name) => `${secretDirectory(workdir)}/${name}`);

/** Returns whether a container's entrypoint is one of those, in any working directory. */
export const isSecretCheck = (entrypoint = ''): boolean =>
  entrypointPaths('').some((path) => entrypoint.endsWith(path));

/** @param image absent for an agent without a container */
export const entrypointPath = ({ path }: Pick<SecretFile, 'path'>, image?: string): string =>
  `${parent(path)}/${image !== undefined && imageFamily(image).family === 'hashicorp' ? OFFICIAL : OTHER}`;

function checkLines(secret: Pick<SecretFile, 'path' | 'parts'>): string[] {
  const refusal = `${secret.path} is missing or incomplete. The agent is not started, because it would run unsecured.`;
  return [
    '#!/bin/sh',
    '# Starts the agent only if its secret file is complete. Written by Raftyard.',
    `${testSecret(secret)} || { echo ${quote(refusal)} >&2; exit 1; }`,
    `[ "$1" != ${CHECK_ONLY} ] || exit 0`,
  ];
}

/**
 * Returns the entrypoint that apply writes. It requires a whole file, but no particular setting in it: a container that is rolled back
 * starts with the same entrypoint and its earlier settings.
 * @param path of the secret file
 * @param ofImage the image's own entrypoint
 */
export const entrypointText = (path: string, ofImage: readonly string[]): string =>
  [...checkLines({ path, parts: [] }), `${commandLine(['exec', ...ofImage])} "$@"`, ''].join('\n');

/**
 * Returns commands that write the entrypoint, which passes its arguments to that of the image. They need `set -e`.
 * @param image present on the host; absent: the arguments are the whole command
 */
export function writeEntrypoint(secret: SecretFile, image?: string): string[] {
  const path = entrypointPath(secret, image);
  const temporary = quote(`${path}.new`);
  const format = '{{ range .Config.Entrypoint }}{{ println . }}{{ end }}';
  return [
    // A quoted here-document expands nothing, and no line of it can be its delimiter: paths have no line breaks.
    `cat >${temporary} <<'SCRIPT'`,
    ...checkLines(secret),
    'SCRIPT',
    ...(image === undefined
      ? [`echo 'exec "$@"' >>${temporary}`]
      : [
          `words=$(${commandLine(['docker', 'image', 'inspect', '--format', format, image])})`,
          `words=$(printf '%s' "$words" | sed 's/[^A-Za-z0-9/._-]/\\\\&/g' | tr '\\n' ' ')`,
          `printf 'exec %s "$@"\\n' "$words" >>${temporary}`,
        ]),
    `chmod 555 ${temporary}`,
    flushFile(temporary),
    `mv -f ${temporary} ${quote(path)}`,
  ];
}
