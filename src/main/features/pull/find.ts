/** Finds the revisions on a host without a document that names their working directory. */
import { oneLine } from '../../../shared/clean.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { parent, statePath } from '../../../shared/desired/paths.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { Revision } from '../../../shared/plan/lineage/types.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { workingDirectory } from '../../../shared/topology/fields.js';
import { readRevision } from '../../engine/lineage/revision-file.js';
import { parseStateFile } from '../../engine/state/state-file.js';
import type { HostConnection } from '../../host/types.js';

const DEFAULT_WORKDIR = '/opt/consul';
/** Limits what a host can make this computer read and print. */
const MAX_WORKDIRS = 16;
const MAX_NAMED_HOSTS = 8;

/** Returns the possible working directories: an agent's container mounts `config` from its own, also when it is stopped. */
export async function workdirsOn(connection: HostConnection, id?: string): Promise<string[]> {
  const label = [id === undefined ? CLUSTER_LABEL : `${CLUSTER_LABEL}=${id}`];
  const containers = await (await connection.docker()).listContainers({ all: true, filters: { label } });
  const mounted = containers
    .flatMap(({ Mounts }) => Mounts ?? [])
    .flatMap(({ Type, Source }) => (Type === 'bind' && Source.endsWith('/config') ? [parent(Source)] : []))
    .filter((path) => workingDirectory(path) === undefined);
  // The classic style mounts nothing.
  return [...new Set([...mounted.slice(0, MAX_WORKDIRS), DEFAULT_WORKDIR])];
}

/** Returns the revisions in these directories, one for each cluster. */
export async function revisionsIn(
  connection: HostConnection,
  workdirs: readonly string[],
): Promise<Revision[]> {
  const found = new Map<string, Revision>();
  for (const workdir of new Set(workdirs)) {
    const revision = await readRevision(connection, workdir);
    if (revision !== undefined && revision.number >= (found.get(revision.clusterId)?.number ?? 0))
      found.set(revision.clusterId, revision);
  }
  return [...found.values()];
}

/** Returns the error for a host without a revision, with the reason as far as the host tells it. */
export async function withoutRevision(
  connection: HostConnection,
  workdirs: readonly string[],
): Promise<RaftyardError> {
  const host = connection.host.name;
  for (const workdir of workdirs) {
    const file = await connection.readFile(statePath(workdir));
    const { state, identity } = parseStateFile(file?.toString('base64'));
    if (state === undefined) continue;
    const servers = identity.lineage?.servers.flatMap(({ addresses }) => addresses) ?? [];
    const [node, cluster] = [oneLine(state.node), oneLine(state.clusterName)];
    return new RaftyardError('conflict', msg`this host runs ${node} of ${cluster}, but has no revision`, {
      host,
      hint:
        servers.length === 0
          ? msg`Earlier versions of Raftyard did not record the document. Apply it once from a computer that has it, or import the cluster${suggest('import')}.`
          : msg`Only the servers’ hosts have the document: ${servers.slice(0, MAX_NAMED_HOSTS)}.`,
    });
  }
  return new RaftyardError('conflict', msg`no cluster of Raftyard was found in ${workdirs}`, {
    host,
    hint: msg`Choose the host of a server. If the cluster has another working directory, specify it.`,
  });
}
