/** The commands and files that install Docker on a distribution. Pure. */

import type { DockerInstallAction, InstallerFacts } from '../../plan/operation-data/install-docker.js';
import { APT_GET, aptInstall, dnfInstall } from '../../shell/packages.js';
import { type Message, msg } from '../../text/index.js';
import { DOCKER_DOWNLOADS } from '../../topology/install-docker.js';
import { DEB_KEY, RPM_KEY } from './keys.js';

/** The document's `installDocker`. */
export interface DockerSource {
  readonly from?: 'distribution' | 'docker';
  readonly mirror?: string;
}

export interface Installation {
  readonly action: DockerInstallAction;
  /** The package of the engine itself. */
  readonly name: string;
}

const REPOSITORY = 'raftyard-docker';
const DOCKER_PACKAGES = ['docker-ce', 'docker-ce-cli', 'containerd.io'];
const COMMON = { kind: 'docker-install', start: ['systemctl', 'enable', '--now', 'docker'] } as const;

const baseOf = ({ mirror = DOCKER_DOWNLOADS }: DockerSource): string => `${mirror.replace(/\/$/, '')}/linux`;

function aptDistribution({ family, debianVersion, needsAppArmor }: InstallerFacts): Installation {
  // From Debian 13 on, the `docker` program is a package of its own. Testing and unstable have no number.
  const split = !family.includes('ubuntu') && !(Number.parseInt(debianVersion, 10) < 13);
  const packages = ['docker.io', ...(split ? ['docker-cli'] : []), ...(needsAppArmor ? ['apparmor'] : [])];
  return {
    name: 'docker.io',
    action: {
      ...COMMON,
      refresh: [...APT_GET, 'update'],
      install: aptInstall(...packages, 'ca-certificates'),
    },
  };
}

function aptRepository(host: InstallerFacts, source: DockerSource): Installation | null {
  const system = host.family.find((id) => ['ubuntu', 'raspbian', 'debian'].includes(id));
  if (system === undefined || !/^[a-z]+$/.test(host.codename)) return null;
  const url = `${baseOf(source)}/${system}`;
  const key = `/etc/apt/keyrings/${REPOSITORY}.asc`;
  const list = `/etc/apt/sources.list.d/${REPOSITORY}.list`;
  // signed-by: the key is valid for this source only, and no other key is valid for it.
  const entry = `deb [signed-by=${key} allow-insecure=no] ${url} ${host.codename} stable\n`;
  return {
    name: 'docker-ce',
    action: {
      ...COMMON,
      refresh: [...APT_GET, 'update'],
      repository: {
        url,
        prepare: aptInstall('ca-certificates'),
        files: [
          { path: key, content: DEB_KEY },
          { path: list, content: entry },
        ],
        verify: [
          ...APT_GET,
          `-oDir::Etc::SourceList=${list}`,
          '-oDir::Etc::SourceParts=-',
          '-oAPT::Get::List-Cleanup=false',
          '-oAPT::Update::Error-Mode=any',
          '-oAcquire::AllowInsecureRepositories=false',
          'update',
        ],
      },
      install: aptInstall(...DOCKER_PACKAGES, ...(host.needsAppArmor ? ['apparmor'] : [])),
    },
  };
}

/** On Red Hat Enterprise Linux and its rebuilds, the package `docker` is Podman. */
const DNF_PACKAGES: ReadonlyMap<string, string> = new Map([
  ['fedora', 'moby-engine'],
  ['amzn', 'docker'],
  ['openEuler', 'docker-engine'],
]);

function dnfDistribution({ family: [id = ''] }: InstallerFacts): Installation | null {
  const name = DNF_PACKAGES.get(id);
  return name === undefined ? null : { name, action: { ...COMMON, install: dnfInstall(name) } };
}

/** Returns the package with the netfilter modules of a kernel release, such as `6.12.0-55.el10_0.aarch64+64k`. */
function modulesPackage(kernel: string): string {
  const [release, variant] = kernel.split('+');
  // Oracle's kernel has its own packages, and may split these modules among several.
  if (kernel.includes('uek')) return `kernel-uek${variant ?? ''}-modules-extra*-${release}`;
  return `kernel${variant === undefined ? '' : `-${variant}`}-modules-extra-${release}`;
}

function dnfRepository(
  { family, version, kernelWithoutModules }: InstallerFacts,
  source: DockerSource,
): Installation | null {
  const [id = ''] = family;
  const rebuild = id === 'ol' || family.some((like) => like === 'rhel' || like === 'centos');
  const major = Number.parseInt(version, 10);
  // The directory centos is for CentOS Stream, and its release 8 gets no updates: https://github.com/docker/cli/issues/5364
  const system = id === 'fedora' || (id === 'centos' && major > 8) ? id : rebuild ? 'rhel' : undefined;
  // Some relatives of CentOS count their own versions, for which Docker has no packages.
  if (system === undefined || !(major >= 8) || (system !== 'fedora' && major > 20)) return null;
  // Docker needs xt_addrtype, which release 10 moved to this package. Without a version, dnf would install it for the newest kernel.
  const modules =
    system !== 'fedora' && major >= 10 && kernelWithoutModules !== undefined
      ? [modulesPackage(kernelWithoutModules)]
      : [];
  const url = `${baseOf(source)}/${system}`;
  const key = `/etc/pki/rpm-gpg/RPM-GPG-KEY-${REPOSITORY}`;
  // rpm accepts a package signed by any key that it trusts, so the index has to be signed too: only this key is valid for it.
  const definition = `[${REPOSITORY}]
name=Docker CE
baseurl=${url}/${major}/$basearch/stable
enabled=1
gpgcheck=1
repo_gpgcheck=1
gpgkey=file://${key}
`;
  return {
    name: 'docker-ce',
    action: {
      ...COMMON,
      repository: {
        url,
        files: [
          { path: key, content: RPM_KEY },
          { path: `/etc/yum.repos.d/${REPOSITORY}.repo`, content: definition },
        ],
        verify: [
          'dnf',
          '-y',
          `--repo=${REPOSITORY}`,
          `--setopt=${REPOSITORY}.skip_if_unavailable=0`,
          'makecache',
        ],
      },
      install: dnfInstall(...DOCKER_PACKAGES, ...modules),
    },
  };
}

/** Returns how to install Docker on a host, or why that source has no package for it. @param os its name for messages */
export function installationOf(
  host: InstallerFacts,
  source: DockerSource,
  os: string,
): Installation | { readonly problem: Message } {
  if (host.manager === undefined) return { problem: msg`${os} has neither apt nor dnf` };
  const apt = host.manager === 'apt';
  const own = apt ? aptDistribution(host) : dnfDistribution(host);
  if (source.from !== 'docker' && own !== null) return own;
  if (source.from === 'distribution') return { problem: msg`${os} has no Docker package of its own` };
  return (
    (apt ? aptRepository : dnfRepository)(host, source) ?? {
      problem: msg`Docker’s repository has no packages for ${os}`,
    }
  );
}
