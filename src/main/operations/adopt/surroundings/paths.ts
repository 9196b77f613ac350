/** Finds what a container must mount to read a path of its host. */

import { RaftyardError } from '../../../../shared/errors.js';
import type { Loss } from '../../../../shared/operations/adopt/losses.js';
import { msg } from '../../../../shared/text/index.js';
import { type HostRuntime, isValidRuntime } from '../../../../shared/topology/runtime.js';
import { sections } from '../../../host/script-sections.js';
import type { HostConnection } from '../../../host/types.js';
import { CERTIFICATE_LINES } from '../../../probes/certificates/pem.js';

/** One thing that an agent takes from its host. */
export interface Carried {
  readonly runtime?: HostRuntime;
  readonly losses?: readonly Loss[];
  /** Options of the old container that this keeps. */
  readonly kept?: readonly string[];
}

export type Scripts = Pick<HostConnection, 'script' | 'host'>;

/** Prints a block for each path, following it one name at a time. */
const RESOLVE = `for path do
  echo '#path'
  [ -e "$path" ] || continue
  rest=$path/ at=
  while [ -n "$rest" ]; do
    name=\${rest%%/*} rest=\${rest#*/}
    case $name in '' | .) continue ;; ..) at=\${at%/*}; continue ;; esac
    if [ ! -L "$at/$name" ]; then at=$at/$name; continue; fi
    echo "link=$at/$name"
    [ ! -d "$at/$name" ] || echo "linked=$(readlink -f "$at/$name")"
    target=$(readlink "$at/$name")
    case $target in /*) at= ;; esac
    rest=$target/$rest
  done
  echo "real=$at"
  if [ -d "$at" ]; then
    echo directory=yes
    find "$at" -mindepth 1 -maxdepth 1 -type l -exec readlink -e {} + | sed 's|\\(.*\\)/.*|entries=\\1|' | sort -u
    find "$at" -prune ! -perm -005
  else
    sed -n '${CERTIFICATE_LINES}s/^/pem=/p; /-END CERTIFICATE-/q' "$at"
    find "$at" -prune ! -perm -004
    find "\${at%/*}/" -prune ! -perm -001
  fi | sed 's|^/|private=/|'
done`;

export interface HostPath {
  /** Without links. */
  readonly real: string;
  readonly isDirectory: boolean;
  /** Not every user may read it. */
  readonly isPrivate: boolean;
  /** The links on the way to it, and the directories that some of them point to. */
  readonly links: readonly string[];
  readonly linked: readonly string[];
  /** For a directory: the directories that its links point into. */
  readonly entries: readonly string[];
  /** The file's first certificate; empty if it has none. */
  readonly pem: string;
}

/** Returns undefined for each path that does not exist. @throws RaftyardError command-failed */
export async function resolvePaths(
  connection: Scripts,
  paths: readonly string[],
): Promise<(HostPath | undefined)[]> {
  if (paths.length === 0) return [];
  const { code, stdout, truncated } = await connection.script(RESOLVE, paths, { root: true });
  const blocks = stdout.split(/^#path$/m).slice(1);
  if (code !== 0 || truncated || blocks.length !== paths.length)
    throw new RaftyardError('command-failed', msg`cannot read ${paths}`, { host: connection.host.name });
  return blocks.map(sections).map((all) => {
    const real = all.get('real')?.[0];
    if (real === undefined) return undefined;
    return {
      real,
      isDirectory: all.has('directory'),
      isPrivate: all.has('private'),
      links: all.get('link') ?? [],
      linked: all.get('linked') ?? [],
      entries: all.get('entries') ?? [],
      pem: (all.get('pem') ?? []).join('\n'),
    };
  });
}

export const isMountable = (mount: string): boolean => isValidRuntime({ mounts: [mount] });
