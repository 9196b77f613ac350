/** Facts, step and issue codes of installing Docker. */

import type { PackageCommand as Command } from '../../shell/packages.js';

/** Collected only on a host without the `docker` program. */
export interface InstallerFacts {
  /** Absent if the host has neither apt-get nor dnf. */
  readonly manager?: 'apt' | 'dnf';
  /** ID and ID_LIKE of os-release, most specific first. */
  readonly family: readonly string[];
  /** VERSION_ID of os-release. */
  readonly version: string;
  /** Code name of the Debian or Ubuntu release. */
  readonly codename: string;
  /** Contents of /etc/debian_version: `12.5`, or `forky/sid`. */
  readonly debianVersion: string;
  /** Path of a program or socket of a container engine that the host already has. */
  readonly engine?: string;
  /** A package source for Docker that Raftyard did not write. */
  readonly repository?: string;
  /** An installed package that conflicts with Docker's containerd.io and openEuler's docker-engine. */
  readonly conflict?: string;
  /** Release of the running kernel, if its module xt_addrtype is not installed. */
  readonly kernelWithoutModules?: string;
  /** A directory that the packages need, and that root cannot write to. */
  readonly readOnly?: string;
  /** The least free space of those directories. */
  readonly freeBytes?: number;
  /** dpkg has packages that are only partly installed. */
  readonly interrupted: boolean;
  /** The kernel enforces AppArmor, but its tools are missing: Docker could not start containers. */
  readonly needsAppArmor: boolean;
  /** An earlier engine left containers, which the new one may start. */
  readonly oldContainers: boolean;
}

/** Installs and starts Docker Engine. The commands run as root in the order of the fields. */
export interface DockerInstallAction {
  readonly kind: 'docker-install';
  /** Updates the package lists. It may fail, because of an unrelated package source. */
  readonly refresh?: Command;
  readonly repository?: {
    readonly url: string;
    /** Installs what the repository needs. */
    readonly prepare?: Command;
    /** Its key and its definition; removed again if `verify` fails. */
    readonly files: readonly { readonly path: string; readonly content: string }[];
    /** Downloads its index, and fails unless the key has signed it. */
    readonly verify: Command;
  };
  readonly install: Command;
  readonly start: Command;
}

export type DockerInstallIssueCode =
  | 'docker-install'
  | 'docker-install-impossible'
  | 'docker-kept'
  | 'docker-mirror-unused'
  | 'docker-old-containers'
  | 'docker-present';
