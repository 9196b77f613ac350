/** The Debian releases that practice hosts can have, with their Docker, OpenSSH and firewalld. */

export interface Suite {
  /** Debian release from which mmdebstrap installs. */
  readonly release: string;
  /** Packages in addition to assets/range/host/packages.txt. */
  readonly packages: readonly string[];
  /** Release with an older systemd to install; absent: its own. */
  readonly systemdOf?: string;
  /** Scripts in assets/range/host that run after customize.sh. */
  readonly scripts?: readonly string[];
  /** Files of the hosts, by path. */
  readonly files?: Readonly<Record<string, string>>;
}

/** From Debian 13 on, the `docker` program is a package of its own. */
const DOCKER_PROGRAM = 'docker-cli';

/** containerd keeps its layers on the host's volume: overlayfs cannot be mounted on the overlay of a container. */
const CONTAINERD_STORE = {
  '/etc/docker/daemon.json': '{ "features": { "containerd-snapshotter": true } }\n',
  '/etc/containerd/config.toml': 'version = 2\nroot = "/var/lib/docker/io.containerd"\n',
};

/** Values of `range up --suite`. */
export const SUITES = {
  bullseye: { release: 'bullseye', packages: [] },
  bookworm: { release: 'bookworm', packages: [] },
  trixie: { release: 'trixie', packages: [DOCKER_PROGRAM] },
  // sid, whose systemd no longer starts on cgroup v1. As in Ubuntu, ufw is inactive until it is enabled.
  newest: {
    release: 'sid',
    packages: [DOCKER_PROGRAM, 'sudo-rs', 'rust-coreutils', 'ufw', 'nftables'],
    scripts: ['rust-tools.sh'],
    systemdOf: 'trixie',
    files: CONTAINERD_STORE,
  },
} as const satisfies Readonly<Record<string, Suite>>;

export type SuiteName = keyof typeof SUITES;

export const DEFAULT_SUITE: SuiteName = 'bookworm';

export const isSuite = (name: string): name is SuiteName => Object.hasOwn(SUITES, name);
