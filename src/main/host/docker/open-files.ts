/** The limit of open files that an engine gives containers. From Docker 29 on it is 1,024, which Consul raises only if built with Go 1.19 or later. */
import { writtenAt } from '../../../shared/topology/lenient.js';
import { MAX_OPEN_FILES } from '../../../shared/topology/runtime.js';
import { sections } from '../script-sections.js';
import type { HostConnection } from '../types.js';

/** As in HashiCorp's systemd unit. */
const RECOMMENDED = 65_536;
/** systemd's default hard limit, which an engine may fall back to with an upgrade. */
const SYSTEMD_HARD = 524_288;
const CAP_SYS_RESOURCE = 1n << 24n;

/** Containers inherit the limits of containerd. Go raises its own soft limit, so only the unit tells the inherited one. */
const SCRIPT = `for file in $(grep -lxE '(docker-)?containerd|dockerd' /proc/[0-9]*/comm); do
  dir=\${file%/comm}
  ! grep -qE '^NSpid:.[0-9]+[^0-9]' "$dir/status" || continue
  sed -n -e 's/^Max open files *[0-9]* *\\([0-9]*\\).*/hard=\\1/p' -e 's/^CapEff:./capabilities=/p' \\
    -e 's/^ *0  *[0-9]*  *\\([0-9]*\\)$/users=\\1/p' "$dir/limits" "$dir/status" "$dir/uid_map"
  grep -ao 'nofile=[0-9:-]*' "$dir/cmdline"
done
sed 's/^/kernel=/' /proc/sys/fs/nr_open
systemctl show -p LimitNOFILESoft containerd.service
sed 's/^/daemon=/' /etc/docker/daemon.json`;

export interface EngineLimits {
  /** The defaults of a container; `soft` is 0 if unknown. */
  readonly soft: number;
  readonly hard: number;
  /** The highest limit that the engine can grant. */
  readonly most: number;
  /** It may exceed its own hard limit, unlike a rootless or nested engine. */
  readonly privileged: boolean;
}

function configuredLimits(daemon: string): number[] {
  try {
    const settings: unknown = JSON.parse(daemon.toLowerCase());
    return ['soft', 'hard'].map((key) => Number(writtenAt(settings, ['default-ulimits', 'nofile', key])));
  } catch {
    return [];
  }
}

/** Returns undefined if the engine's processes cannot be seen. */
export async function engineLimits(
  connection: Pick<HostConnection, 'exec'>,
): Promise<EngineLimits | undefined> {
  const all = sections((await connection.exec(['sh', '-c', SCRIPT], { root: 'if-possible' })).stdout);
  const lines = (name: string): readonly string[] => all.get(name) ?? [];
  const kernel = Number(lines('kernel')[0]) || MAX_OPEN_FILES;
  const own = Math.min(...lines('hard').map(Number));
  if (!Number.isSafeInteger(own) || own <= 0) return undefined;
  const privileged =
    lines('users').every((count) => Number(count) === 2 ** 32 - 1) &&
    lines('capabilities').every(
      (hex) => /^[\da-f]+$/.test(hex) && (BigInt(`0x${hex}`) & CAP_SYS_RESOURCE) > 0n,
    );
  const [soft, hard = soft] =
    lines('nofile')[0]?.split(':').map(Number) ?? configuredLimits(lines('daemon').join(''));
  const [inherited] = lines('LimitNOFILESoft');
  return {
    soft: soft || Math.min(own, inherited === 'infinity' ? own : Number(inherited) || 0),
    hard: hard || own,
    most: privileged ? kernel : Math.min(own, kernel),
    privileged,
  };
}

/** Returns the soft and hard limit for a new container; undefined to leave the engine's default. @param wanted the document's minimum */
export function openFilesFor(engine: EngineLimits | undefined, wanted?: number): number | undefined {
  if (engine === undefined) return wanted;
  const { soft, hard, most, privileged } = engine;
  const least = Math.max(wanted ?? 0, RECOMMENDED);
  // A container keeps its limit for life, and would not start once the engine can no longer grant it.
  if (soft >= least && hard > (privileged ? MAX_OPEN_FILES : SYSTEMD_HARD)) return undefined;
  return Math.min(Math.max(hard, least), most);
}
