/** Finds the `consul agent` processes of a host in /proc, and the systemd services that run them. */
import { posix } from 'node:path';
import { isConsulProgram, versionOfProgram } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';

export interface AgentProcess {
  readonly pid: number;
  readonly argv: readonly string[];
  /** May contain secrets. */
  readonly env: Readonly<Record<string, string>>;
  /** IDs on the host; the name is the number if the host does not know it. */
  readonly user: { readonly name: string; readonly uid: number; readonly gid: number };
  /** Path of its program; empty, like `cwd` and `env`, if the login user may not see it. */
  readonly program: string;
  readonly cwd: string;
  readonly hostname: string;
  /** The regular file that its standard output goes to. */
  readonly output?: string;
  /** It has its own PID namespace, as in a container. */
  readonly nested: boolean;
  readonly cgroup: string;
  /** The system service that runs this agent and no other. */
  readonly unit?: string;
  /** Without such a service: the service or parent program that started it, and may start it again. */
  readonly supervisor?: string;
}

export interface HostProcesses {
  readonly processes: readonly AgentProcess[];
  /** False if the host hides the processes of other users (`hidepid`). */
  readonly isComplete: boolean;
}

/** Prints `KEY BASE64` lines for each process with the argument `agent`. Source: https://docs.kernel.org/filesystems/proc.html */
const SCRIPT = `field() { printf '%s %s\\n' "$1" "$(base64 | tr -d '\\n')"; }
[ ! -r /proc/1/cmdline ] || echo complete
for file in $(grep -l agent /proc/[0-9]*/cmdline 2>/dev/null); do
  dir=\${file%/cmdline}
  [ "$(tr '\\0' '\\n' < "$file" | sed -n 2p)" = agent ] || continue
  case "$(tr '\\0' '\\n' < "$file" | sed -n 1p) $(readlink "$dir/exe")" in *consul*) ;; *) continue ;; esac
  echo "process \${dir#/proc/}"
  for name in cmdline environ status cgroup; do cat "$dir/$name" | field "$name"; done
  for name in exe cwd ns/pid; do readlink "$dir/$name" | field "$name"; done
  readlink /proc/self/ns/pid | field own-ns
  [ ! -f "$dir/fd/1" ] || readlink "$dir/fd/1" | field output
  uname -n | field hostname
  id -nu "$(grep '^Uid:' "$dir/status" | cut -f3)" | field user
  cat "/proc/$(grep '^PPid:' "$dir/status" | cut -f2)/comm" | field parent
  unit=$(sed -n -e '/user@/d' -e 's|^.*/\\([^/]*\\.service\\)$|\\1|p' "$dir/cgroup" | tail -n 1)
  [ -z "$unit" ] || systemctl show -p Id -p MainPID -- "$unit" < /dev/null | field unit
done 2>/dev/null
true`;

/** Services that start other programs, whichever process systemd takes for the main one. */
const STARTERS = /^(rc[-.]local|crond?|atd|cloud-.*|supervisord?)\.service$/;
/** Parents and services that do not restart what a user started by hand. */
const LOGINS = /^(systemd|init|(ba|da|z)?sh|su|sudo|runuser|sshd?(@.*)?\.service|)$/;

function processOf(block: string): AgentProcess | undefined {
  const [first = '', ...lines] = block.split('\n');
  const encoded = new Map(lines.map((line) => [line.split(' ')[0], line.split(' ')[1]]));
  const field = (name: string): string =>
    Buffer.from(encoded.get(name) ?? '', 'base64')
      .toString('utf8')
      .replace(/[\n\0]$/, '');
  const status = (name: string): number[] =>
    new RegExp(`^${name}:\\s+(.*)$`, 'm').exec(field('status'))?.[1]?.split(/\s+/).map(Number) ?? [];
  const path = (name: string): string => field(name).replace(/ \(deleted\)$/, '');
  const [pid, argv, program] = [Number(first), field('cmdline').split('\0'), path('exe')];
  const [[, uid], [, gid]] = [status('Uid'), status('Gid')];
  // It has exited meanwhile.
  if (uid === undefined || gid === undefined) return undefined;
  if (![argv[0] ?? '', program].some((name) => isConsulProgram(posix.basename(name)))) return undefined;
  const service = /^Id=(.+)$/m.exec(field('unit'))?.[1] ?? '';
  const isMain = field('unit').split('\n').includes(`MainPID=${pid}`);
  const isOwn = !STARTERS.test(service) && (isMain || service.includes('consul'));
  const ofUser = /user@\d+\.service\/(?:.*\/)?([^/\n]+\.service)$/m.exec(field('cgroup'))?.[1];
  const supervisor = [ofUser ?? service, field('parent')].find((name) => !LOGINS.test(name));
  return {
    pid,
    argv,
    env: variablesOf(field('environ').split('\0')),
    user: { name: field('user') || String(uid), uid, gid },
    program,
    cwd: path('cwd'),
    hostname: field('hostname'),
    ...(path('output') === '' ? {} : { output: path('output') }),
    nested: field('ns/pid') === '' ? status('NSpid').length > 1 : field('ns/pid') !== field('own-ns'),
    cgroup: field('cgroup'),
    ...(isOwn ? { unit: service } : supervisor === undefined ? {} : { supervisor }),
  };
}

/** Parses `NAME=VALUE` entries. */
export const variablesOf = (entries: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    entries.flatMap((entry) => {
      const at = entry.indexOf('=');
      return at > 0 ? [[entry.slice(0, at), entry.slice(at + 1)]] : [];
    }),
  );

/** Returns the agents' processes, also those in containers. @throws RaftyardError io, and errors of the connection */
export async function agentProcesses(connection: HostConnection): Promise<HostProcesses> {
  const { code, stdout, truncated } = await connection.script(SCRIPT, [], { root: 'if-possible' });
  if (code !== 0 || truncated)
    throw new RaftyardError('io', msg`cannot list the processes of this host`, {
      host: connection.host.name,
    });
  const all = stdout
    .split(/^process /m)
    .slice(1)
    .flatMap((block) => processOf(block) ?? []);
  const processes = all.map(({ unit, ...rest }) => {
    if (unit === undefined) return rest;
    const isShared = all.some((other) => other.unit === unit && other.pid !== rest.pid);
    return isShared ? { ...rest, supervisor: unit } : { ...rest, unit };
  });
  return { processes, isComplete: stdout.startsWith('complete\n') };
}

/**
 * $1 process, $2 user, $3 group. Runs the program that is in memory, since a package upgrade may have replaced the file. Any user can name
 * a program `consul`, so it runs only as the user who already runs it.
 */
const VERSION = `exec 3< "/proc/$1/exe" || exit
grep -q "^Uid:.[0-9]*.$2[^0-9]" "/proc/$1/status" || exit
cd /
[ "$(id -u)" != "$2" ] || exec /proc/self/fd/3 version < /dev/null
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot --userspec="+$2:+$3" --groups="+$3" / /proc/self/fd/3 version < /dev/null`;

/** Returns the version of a running program; undefined if it cannot be run. */
export async function versionOfProcess(
  connection: HostConnection,
  { pid, user }: AgentProcess,
): Promise<string | undefined> {
  const args = [pid, user.uid, user.gid].map(String);
  return versionOfProgram((await connection.script(VERSION, args, { root: 'if-possible' })).stdout);
}
