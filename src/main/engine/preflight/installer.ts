/** The part of preflight that examines a host without Docker. */

import { cleanField } from '../../../shared/clean.js';
import type { InstallerFacts } from '../../../shared/plan/operation-data/install-docker.js';
import type { Sections } from '../../host/script-sections.js';
import { parseSpace, printSpace } from '../../probes/disks.js';

/**
 * Prints the first sign of a container engine: Docker, also stopped or without its program, or a running containerd, which Docker's
 * packages would replace or restart.
 */
export const ENGINE_SCRIPT = `command -v dockerd || command -v docker ||
  for socket in /var/run/docker.sock /run/containerd/containerd.sock; do
    if [ -S "$socket" ]; then echo "$socket"; break; fi
  done`;

/** Runs only if the host has no `docker` program. Needs the functions `have` and `section`. */
export const INSTALLER_SCRIPT = `have docker || {
  if have apt-get && have dpkg; then echo installer=apt; elif have dnf; then echo installer=dnf; else echo installer=none; fi
  grep -E '^(ID|ID_LIKE|VERSION_ID|VERSION_CODENAME|UBUNTU_CODENAME|DEBIAN_CODENAME)=' /etc/os-release | section installer-os
  head -n 1 /etc/debian_version | section installer-debian
  { ${ENGINE_SCRIPT}; } | section installer-engine
  grep -lE '^[^#]*(download[.]docker[.]com|docker-ce)' /etc/apt/sources.list /etc/apt/sources.list.d/*.list \\
    /etc/apt/sources.list.d/*.sources /etc/yum.repos.d/*.repo | grep -v /raftyard-docker | section installer-repository
  for package in runc containerd; do
    if rpm -q --quiet "$package" || dpkg-query -W -f '\${db:Status-Abbrev}' "$package" | grep -q '^.i'; then
      echo "installer-conflict=$package"
    fi
  done
  [ -d /sys/module/xt_addrtype ] || modinfo xt_addrtype >/dev/null || uname -r | section installer-kernel
  for directory in /usr/bin /etc /var/lib /var/cache; do
    [ -w "$directory" ] || echo "installer-read-only=$directory"
  done
  ${printSpace('installer-space', '/usr/bin /var/lib /var/cache')}
  if have dpkg && { [ -n "$(ls /var/lib/dpkg/updates)" ] ||
    dpkg-query -W -f '\${db:Status-Abbrev}\\n' | grep -q '^.[HUF]'; }; then echo installer-interrupted=yes; fi
  if [ "$(cat /sys/module/apparmor/parameters/enabled)" = Y ] && ! have apparmor_parser; then echo installer-apparmor=yes; fi
  [ -z "$(ls /var/lib/docker/containers)" ] || echo installer-containers=yes
} 2>/dev/null </dev/null
`;

/** Parses the output of {@link INSTALLER_SCRIPT}. */
export function installerFacts(all: Sections): { readonly installer?: InstallerFacts } {
  const [manager] = all.get('installer') ?? [];
  if (manager === undefined) return {};
  const first = (name: string): string => cleanField(all.get(`installer-${name}`)?.[0] ?? '');
  const os = (key: string): string => {
    const line = all.get('installer-os')?.find((entry) => entry.startsWith(`${key}=`)) ?? '';
    return cleanField(line.slice(key.length + 1).replaceAll(/["']/g, ''));
  };
  const free = parseSpace(all.get('installer-space'), 'root').flatMap((space) => space.free ?? []);
  const [engine, repository, readOnly] = [first('engine'), first('repository'), first('read-only')];
  const [conflict, kernel] = [first('conflict'), first('kernel')];
  return {
    installer: {
      ...(manager === 'apt' || manager === 'dnf' ? { manager } : {}),
      family: `${os('ID')} ${os('ID_LIKE')}`.trim().split(/\s+/),
      version: os('VERSION_ID'),
      // Derivatives have code names of their own, and name the release that they are based on.
      codename: os('UBUNTU_CODENAME') || os('DEBIAN_CODENAME') || os('VERSION_CODENAME'),
      debianVersion: first('debian'),
      ...(engine === '' ? {} : { engine }),
      ...(repository === '' ? {} : { repository }),
      ...(conflict === '' ? {} : { conflict }),
      // A container or a custom kernel has no such package.
      ...(/^[\w.-]+\.el\d[\w.+-]*$/.test(kernel) ? { kernelWithoutModules: kernel } : {}),
      ...(readOnly === '' ? {} : { readOnly }),
      ...(free.length === 0 ? {} : { freeBytes: Math.min(...free) * 1024 }),
      interrupted: first('interrupted') === 'yes',
      needsAppArmor: first('apparmor') === 'yes',
      oldContainers: first('containers') === 'yes',
    },
  };
}
