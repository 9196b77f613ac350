/** The part of preflight that finds what would keep Raftyard from writing its files. It writes nothing itself. */

import { cleanField } from '../../../shared/clean.js';
import type { Obstacle, ObstacleFacts } from '../../../shared/plan/obstacle-facts.js';
import { isDiskFull } from '../../../shared/probes/disk.js';
import type { Sections } from '../../host/script-sections.js';
import { parseSpace, printSpace } from '../../probes/disks.js';

/** Programs that write and verify files. Without `sed` or `cat`, preflight itself cannot run. */
const PROGRAMS = 'base64 chmod head mkdir mktemp mv rm rmdir sha256sum stat tr wc';

/**
 * Shell function that checks files. Arguments: how many of the following ones are files, then those. Each is judged by the nearest directory above it that exists. Only root gets an
 * answer: `test -w` then fails just for read-only file systems and immutable directories, and the reserved blocks count as free.
 */
export const OBSTACLES_FUNCTION = `look_at_obstacles() (
  for program in ${PROGRAMS}; do command -v "$program" >/dev/null 2>&1 || echo "missing-program=$program"; done
  [ "\${own_uid:-$(id -u)}" = 0 ] || exit 0
  report() { printf 'obstacle=%s\\t%s\\t%s\\n' "$1" "$file" "$2"; }
  left=$1; shift; count=$#
  for file do
    [ "$left" -gt 0 ] || break
    left=$((left - 1))
    at=\${file%/*}
    while [ -n "$at" ] && [ ! -e "$at" ] && [ ! -L "$at" ]; do at=\${at%/*}; done
    at=\${at:-/}
    if [ -d "$file" ]; then report directory "$file"
    elif [ ! -d "$at" ]; then report not-a-directory "$at"
    elif [ ! -w "$at" ]; then report read-only "$at"
    elif [ -f "$file" ] && [ ! -w "$file" ]; then report read-only "$file"
    else report space "$at"; set -- "$@" "$at"
    fi
  done
  shift "$count"
  [ $# = 0 ] || ${printSpace('space', '"$@"')}
)
`;

const PROBLEMS: readonly Obstacle['problem'][] = ['directory', 'not-a-directory', 'read-only'];

/** Parses the output of {@link OBSTACLES_FUNCTION}; a host without problems has neither field. */
export function obstacleFacts(all: Sections): ObstacleFacts {
  const full = new Set(
    parseSpace(all.get('space'), 'root')
      .filter(isDiskFull)
      .map(({ path }) => path),
  );
  const obstacles = (all.get('obstacle') ?? []).flatMap((line): Obstacle[] => {
    const [word, file = '', at = ''] = line.split('\t');
    const problem = word === 'space' && full.has(at) ? 'full' : PROBLEMS.find((known) => known === word);
    return problem === undefined ? [] : [{ problem, file: cleanField(file, 4096), at: cleanField(at, 4096) }];
  });
  const missingPrograms = PROGRAMS.split(' ').filter((name) => all.get('missing-program')?.includes(name));
  return {
    ...(obstacles.length === 0 ? {} : { obstacles }),
    ...(missingPrograms.length === 0 ? {} : { missingPrograms }),
  };
}
