/** Preflight of applications: the env files on a host, and the groups that are to read them. Read-only. */

import type { Abortable } from 'node:events';
import { envMarker } from '../../../shared/capabilities/applications/desired/env.js';
import type { ApplicationFacts, EnvFileFacts } from '../../../shared/plan/capability-data/applications.js';
import type { ReachableFacts } from '../../../shared/plan/facts.js';
import { isApplicationName } from '../../../shared/topology/applications.js';
import type { Topology } from '../../../shared/topology/types.js';
import { type Sections, sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import type { CapabilityFacts } from '../contract.js';

/**
 * Part of the preflight script, which provides `$workdir`, `changeable` and `section`. Of a file's content it prints only a digest, and the
 * first line if that is a marker.
 */
export const ENV_FILES_SCRIPT = `if [ -e "$workdir/applications" ] || [ -L "$workdir/applications" ]; then
  echo env-directory=yes
  changeable "$workdir/applications" 2>/dev/null | section env-changeable
  for env in "$workdir"/applications/*.env; do
    case \${env##*/} in *[!a-z0-9_.-]*) continue ;; esac
    sum=- marker=
    if [ -f "$env" ] && [ ! -L "$env" ]; then
      sum=$(sha256sum < "$env" 2>/dev/null)
      marker=$(head -c 200 -- "$env" 2>/dev/null | sed -n '1{/^${envMarker('[0-9a-f-]*')}$/p;}')
    fi
    echo "env-file=\${env##*/} $(stat -c '%a %u %g' -- "$env" 2>/dev/null) \${sum%% *} $marker"
  done
fi`;

/** Arguments: names of groups. Prints their IDs; BusyBox has no getent. */
const GROUPS_SCRIPT = `for name do
  { getent group "$name" 2>/dev/null || cat /etc/group; } | while IFS=: read -r found _ id _; do
    [ "$found" != "$name" ] || echo "$name=$id"
  done
done
exit 0
`;

function parseFile(line: string, clusterId: string): readonly EnvFileFacts[] {
  const [, application = '', mode = '', uid, gid, sha256 = '', marker] =
    /^(\S+)\.env ([0-7]+) (\d+) (\d+) (\S*) ?(.*)$/.exec(line) ?? [];
  if (!isApplicationName(application)) return [];
  const ours = marker === envMarker(clusterId);
  return [{ application, ours, mode: Number.parseInt(mode, 8), uid: Number(uid), gid: Number(gid), sha256 }];
}

const isId = (group: string): boolean => /^\d+$/.test(group);

async function groupIds(
  connection: HostConnection,
  groups: readonly string[],
  options: Abortable,
): Promise<ApplicationFacts['groups']> {
  const named = groups.filter((group) => !isId(group));
  const found = sections(
    named.length === 0 ? '' : (await connection.script(GROUPS_SCRIPT, named, options)).stdout,
  );
  return Object.fromEntries(
    groups.flatMap((group) => {
      const id = isId(group) ? group : (found.get(group)?.[0] ?? '');
      return isId(id) ? [[group, Number(id)]] : [];
    }),
  );
}

/**
 * Returns a host's facts about applications; no key if it has no env files and needs no group.
 * @param all output of the preflight script
 * @throws connection errors
 */
export async function applicationFacts(
  connection: HostConnection,
  { id, applications = [] }: Topology,
  all: Sections,
  options: Abortable,
): Promise<{ readonly applications?: ApplicationFacts }> {
  const here = applications.filter(({ hosts }) => hosts.includes(connection.host.name));
  const groups = [...new Set(here.flatMap(({ group }) => group ?? []))];
  const exists = all.has('env-directory');
  if (!exists && groups.length === 0) return {};
  const [changeable] = all.get('env-changeable') ?? [];
  return {
    applications: {
      ...(exists ? { files: (all.get('env-file') ?? []).flatMap((line) => parseFile(line, id)) } : {}),
      ...(changeable === undefined ? {} : { changeable }),
      groups: await groupIds(connection, groups, options),
    },
  };
}

/** Returns the env files that the new working directory will have once those of the previous one are copied. */
export function envFilesAfterMove(here: ReachableFacts, there: ReachableFacts): CapabilityFacts {
  const arriving = (there.applications?.files ?? []).filter(({ ours }) => ours);
  const staying = (here.applications?.files ?? []).filter(
    ({ application }) => !arriving.some((one) => one.application === application),
  );
  const files = [...arriving, ...staying];
  return files.length === 0 ? {} : { applications: { groups: {}, ...here.applications, files } };
}
