/** Keeps every operation but a recovery from starting a server that would read a `peers.json`. */
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { RaftyardError } from '../../../shared/errors.js';
import { FINISH_OR_ABANDON, hasUnreadList } from '../../../shared/plan/cluster/peer-lists.js';
import type { ContainerFacts } from '../../../shared/plan/facts.js';
import { msg } from '../../../shared/text/index.js';
import { dockerError } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import { peerListIn } from '../../probes/data-directory/raft-data.js';

/** Prints the lists in volumes of a cluster's containers that start with Docker. Argument: the cluster's ID. */
const LISTS_READ_AT_BOOT = `own=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/docker/daemon.json 2>/dev/null)
for root in "\${own:-/var/lib/docker}" /var/snap/docker/common/var-lib-docker; do
  for volume in "$root"/volumes/*; do
    [ -e "$volume/_data/raft/peers.json" ] && [ -e "$volume/_data/raft/peers.info" ] || continue
    for one in "$root"/containers/*; do
      grep -sF -- "\\"${CLUSTER_LABEL}\\":\\"$1\\"" "$one/config.v2.json" | grep -qF -- "\${volume##*/}" &&
        grep -q '"Name":"always"' "$one/hostconfig.json" && echo "$volume/_data/raft/peers.json"
    done
  done
done`;

/** Older releases left the restart policy on, so starting Docker would start such a server. @throws RaftyardError blocked */
export async function refusePeerListAtBoot(
  connection: HostConnection,
  clusterId: string,
  signal: AbortSignal,
): Promise<void> {
  const host = connection.host.name;
  const { stdout } = await connection.script(LISTS_READ_AT_BOOT, [clusterId], { root: true, signal });
  const [path] = stdout.split('\n');
  if (path)
    throw new RaftyardError('blocked', hasUnreadList(host), {
      host,
      hint: msg`Docker would start that server. Delete ${path} on the host first, and repeat the recovery if the datacenter still has no leader.`,
    });
}

/** @throws RaftyardError blocked if the stopped server has a list; docker-failed if that is unknown */
export async function refusePeerList(
  connection: HostConnection,
  container: Pick<ContainerFacts, 'id' | 'image' | 'name'>,
): Promise<void> {
  const host = connection.host.name;
  const found = await peerListIn(await connection.docker(), container).catch((error: unknown) => {
    throw dockerError(host, msg`cannot check ${container.name} for a leftover raft/peers.json`, error);
  });
  if (found)
    throw new RaftyardError('blocked', hasUnreadList(container.name), { host, hint: FINISH_OR_ABANDON });
}
