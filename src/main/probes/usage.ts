/** Reads a host's memory, load and uptime, and whether an update waits for a reboot. */
import type { HostHealth } from '../../shared/live/survey.js';
import { defined } from '../../shared/values/defined.js';
import type { Sections } from '../host/script-sections.js';

/**
 * Returns the script. Debian's packages create `reboot-required`, but only through a hook that a minimal system lacks. Red Hat's
 * `needs-restarting` compares the install times of core packages with the boot. It loads DNF and locks RPM's database, which is too much
 * for every minute, so the script prints when the files of those packages were written.
 * @param root the directory that stands for `/`
 */
export const usageScript = (root = ''): string => `{
  read -r load _ <${root}/proc/loadavg && echo "load=$load"
  read -r uptime _ <${root}/proc/uptime && echo "uptime=$uptime"
  sed -n 's/^MemAvailable: *\\([0-9]*\\) kB$/memory=\\1/p; s/^cpu[0-9].*/cpu=/p; s/^btime /booted=/p' ${root}/proc/meminfo ${root}/proc/stat
  if [ -e ${root}/run/reboot-required ]; then
    echo reboot=yes
  elif [ -e ${root}/usr/share/update-notifier/notify-reboot-required ] || [ -e ${root}/etc/kernel/postinst.d/unattended-upgrades ]; then
    echo reboot=no
  elif [ -e ${root}/etc/system-release ]; then
    stat -Lc installed=%Z ${root}/lib/modules/*/vmlinuz ${root}/usr/lib64/libc.so.6 ${root}/usr/lib/systemd/systemd ${root}/usr/bin/dbus-broker ${root}/usr/bin/dbus-daemon
  fi
} 2>/dev/null
`;

const numbersIn = (all: Sections, section: string): number[] =>
  (all.get(section) ?? []).filter((line) => /^\d{1,15}(\.\d+)?$/.test(line)).map(Number);

/** Returns undefined if the host has no way to tell. */
function needsReboot(all: Sections): boolean | undefined {
  const [answer] = all.get('reboot') ?? [];
  if (answer !== undefined) return answer === 'yes';
  const [booted] = numbersIn(all, 'booted');
  const installed = numbersIn(all, 'installed');
  if (booted === undefined || installed.length === 0) return undefined;
  return installed.some((at) => at > booted);
}

/** Parses the output of {@link usageScript}. A value that is missing or malformed is left out. */
export const parseUsage = (all: Sections): NonNullable<HostHealth['usage']> =>
  defined({
    freeMemoryKib: numbersIn(all, 'memory')[0],
    load: numbersIn(all, 'load')[0],
    processors: all.get('cpu')?.length,
    uptimeS: numbersIn(all, 'uptime')[0],
    needsReboot: needsReboot(all),
  });
