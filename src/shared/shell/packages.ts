/** The commands that install a distribution's packages. */

export type PackageCommand = readonly [program: string, ...args: string[]];

export const APT_GET = [
  'env',
  'DEBIAN_FRONTEND=noninteractive',
  // Ubuntu's needrestart would restart unrelated services.
  'NEEDRESTART_SUSPEND=1',
  'apt-get',
  // A new machine often runs its first upgrades at the same time.
  '-oDPkg::Lock::Timeout=300',
] as const;

/** Nothing that is installed is removed, and the host's own configuration cannot turn signature checks off. */
export const aptInstall = (...packages: readonly string[]) =>
  [
    ...APT_GET,
    '-oAPT::Get::AllowUnauthenticated=false',
    '-oDPkg::Options::=--force-confold',
    'install',
    '-y',
    '--no-install-recommends',
    '--no-remove',
    '--no-upgrade',
    ...packages,
  ] as const;

/** Without the option, dnf replaces installed packages that a new one declares obsolete, such as runc or containerd. */
export const dnfInstall = (...packages: readonly string[]) =>
  ['dnf', 'install', '-y', '--setopt=obsoletes=0', ...packages] as const;
