/** Measures on its host what an agent's process uses, and how close that is to the limits of its cgroup (version 1 or 2). */
import { posix } from 'node:path';
import type { Usage } from '../../../../shared/doctor/load/evidence.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { type Sections, sections } from '../../../host/script-sections.js';
import { settingOf } from '../../../probes/agent/agent-config.js';
import type { FoundAgent, Machine } from '../inspect/machine.js';

/**
 * Arguments: the PID, the Raft directory, the DNS port as the kernel writes it, and the seconds between the two samples. Sources:
 * https://docs.kernel.org/admin-guide/cgroup-v2.html and https://docs.kernel.org/accounting/psi.html
 */
const SCRIPT = `exec 2>/dev/null
cpu= memory= unified=
while IFS=: read -r _ controllers path; do
  case ",$controllers," in *,cpu,*) cpu=/sys/fs/cgroup/cpu$path ;; ,,) unified=/sys/fs/cgroup$path ;; esac
  case ",$controllers," in *,memory,*) memory=/sys/fs/cgroup/memory$path ;; esac
done <"/proc/$1/cgroup"
: "\${cpu:=$unified}" "\${memory:=$unified}"
while [ "\${#cpu}" -ge 14 ]; do
  quota=max
  if [ -r "$cpu/cpu.max" ]; then read -r quota period <"$cpu/cpu.max"
  elif [ -r "$cpu/cpu.cfs_quota_us" ]; then read -r quota <"$cpu/cpu.cfs_quota_us"; read -r period <"$cpu/cpu.cfs_period_us"; fi
  case $quota in max | -1) cpu=\${cpu%/*} ;; *) echo "quota=$quota $period"; break ;; esac
done
value() { [ ! -r "$2" ] || { read -r line <"$2"; echo "$1=$line"; }; }
field() { [ ! -r "$3" ] || while read -r key rest; do [ "$key" != "$2" ] || echo "$1=$rest"; done <"$3"; }
sample() {
  value uptime /proc/uptime
  value stat "/proc/$1/stat"
  field throttled nr_throttled "$cpu/cpu.stat"
  field pressure some /proc/pressure/cpu
  awk -v port=":$3\\$" '$2 ~ port { sum += $NF } END { print "drops=" sum + 0 }' "/proc/$1/net/udp" "/proc/$1/net/udp6"
  [ -z "$2" ] || stat -c '%b %B' -- "$2/raft.db" "$2"/wal/*.wal | awk '{ sum += $1 * $2 } END { if (NR) printf "log=%.0f\\n", sum }'
}
sample "$@"; sleep "$4" || sleep 1; sample "$@"
for file in memory.max memory.high memory.limit_in_bytes; do value limit "$memory/$file"; done
for file in memory.current memory.usage_in_bytes; do value used "$memory/$file"; done
field own RssAnon: "/proc/$1/status"
exit 0`;

/** The positions after the program's name in https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html */
const STAT = { majorFaults: 9, userTime: 11, systemTime: 12 };
const TICK_MS = 10;
/** Version 1 reports a huge number for no limit. */
const NO_LIMIT = 2 ** 60;
const DNS_PORT = 8600;

export const dnsPortOf = (found: FoundAgent): number => Number(settingOf(found, 'ports.dns') ?? DNS_PORT);

/** Returns undefined if the process was not there at both samples. */
export function usageIn(all: Sections): Usage | undefined {
  const growth = (name: string, read: (line: string) => number = Number.parseFloat): number | undefined => {
    const [from = Number.NaN, to = Number.NaN] = (all.get(name) ?? []).map((line) => read(line));
    return Number.isFinite(to - from) ? Math.max(0, to - from) : undefined;
  };
  const ofStat = (index: number) =>
    growth('stat', (line) => Number(line.replace(/^.*\) /, '').split(' ')[index]));
  const last = (name: string): number => Number.parseFloat(all.get(name)?.at(-1) ?? '');
  const [ms, userTime] = [Math.round((growth('uptime') ?? 0) * 1000), ofStat(STAT.userTime)];
  if (ms === 0 || userTime === undefined) return undefined;
  const [quota = 0, period = 0] = all.get('quota')?.[0]?.split(' ').map(Number) ?? [];
  const limit = Math.min(...(all.get('limit') ?? []).map(Number).filter(Number.isFinite));
  const waitedUs = growth('pressure', (line) => Number(/total=(\d+)/.exec(line)?.[1]));
  const grown = growth('log');
  return {
    ms,
    cpuMs: (userTime + (ofStat(STAT.systemTime) ?? 0)) * TICK_MS,
    quota:
      quota > 0 && period > 0
        ? { cores: quota / period, throttled: Math.min(1, ((growth('throttled') ?? 0) * period) / 1000 / ms) }
        : undefined,
    memory:
      limit < NO_LIMIT
        ? {
            own: last('own') * 1024 || 0,
            used: last('used') || 0,
            limit,
            majorFaults: ofStat(STAT.majorFaults) ?? 0,
          }
        : undefined,
    cpuPressure: waitedUs === undefined ? undefined : waitedUs / 1000 / ms,
    droppedQueries: growth('drops') ?? 0,
    raftLog: grown === undefined ? undefined : { bytes: last('log'), grown },
  };
}

/** @throws RaftyardError command-failed if the process cannot be read; errors of the connection */
export async function measureUsage(
  { connection }: Machine,
  found: FoundAgent,
  ms: number,
  signal: AbortSignal,
): Promise<Usage> {
  const { pid, cwd, dataDir } = found;
  const { stdout } = await connection.script(
    SCRIPT,
    [
      String(pid),
      dataDir ? `/proc/${pid}/root${posix.resolve('/', cwd, dataDir, 'raft')}` : '',
      dnsPortOf(found).toString(16).toUpperCase().padStart(4, '0'),
      String(ms / 1000),
    ],
    { root: 'if-possible', signal },
  );
  const usage = usageIn(sections(stdout));
  if (usage === undefined) throw new RaftyardError('command-failed', msg`the agent’s process cannot be read`);
  return usage;
}
