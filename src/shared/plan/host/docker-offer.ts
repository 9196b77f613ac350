/** Decides whether Raftyard can install Docker on a host. Pure. */

import { isDiskFull } from '../../probes/disk.js';
import { type Message, msg, suggest, type Text } from '../../text/index.js';
import { FREE_SPACE_THEN_START } from '../checks/vitals.js';
import type { ReachableFacts } from '../facts.js';
import type { InstallerFacts } from '../operation-data/install-docker.js';

/** Returns the installer's facts of a host that has no Docker; undefined if it has one, even one that does not work. */
export const withoutDocker = ({ dockerProblem, installer }: ReachableFacts): InstallerFacts | undefined =>
  dockerProblem?.code === 'docker-not-installed' ? installer : undefined;

/** Returns the hint for a host whose Docker cannot be used; it offers the installation if the host is a candidate. */
export function dockerHint(facts: ReachableFacts): Text | undefined {
  const isStopped = facts.dockerProblem?.code === 'docker-not-running';
  if (isStopped && isDiskFull({ free: facts.diskFreeBytes / 1024 })) return FREE_SPACE_THEN_START;
  const host = withoutDocker(facts);
  return host?.manager !== undefined && host.engine === undefined && facts.systemd
    ? msg`Let Raftyard install Docker${suggest('install-docker')}, or install it yourself.`
    : facts.dockerProblem?.hint;
}

const MIB = 1024 ** 2;
/** Package lists, downloads and the unpacked programs. */
const NEEDED_MIB = 700;

export const INSTALL_YOURSELF = msg`Install Docker Engine on the host (https://docs.docker.com/engine/install/).`;

/** Returns why an installation must not start on a host; null if it can. */
export function refusalOf(
  { systemd }: ReachableFacts,
  host: InstallerFacts,
): { readonly message: Message; readonly hint: Message } | null {
  if (host.engine !== undefined)
    return {
      message: msg`the host already has a container engine (${host.engine}), and Raftyard does not change it`,
      hint: msg`Start or install Docker Engine yourself.`,
    };
  if (!systemd) return { message: msg`the host does not run systemd`, hint: INSTALL_YOURSELF };
  if (host.readOnly !== undefined)
    return { message: msg`${host.readOnly} is read-only`, hint: INSTALL_YOURSELF };
  if (host.freeBytes !== undefined && host.freeBytes < NEEDED_MIB * MIB)
    return {
      message: msg`the packages need ${NEEDED_MIB} MiB, and only ${Math.floor(host.freeBytes / MIB)} MiB is free`,
      hint: msg`Free up space in /usr and /var.`,
    };
  if (host.interrupted)
    return {
      message: msg`another package installation is running or was interrupted`,
      hint: msg`Wait for it to finish, or run \`dpkg --configure -a\` on the host.`,
    };
  return null;
}
