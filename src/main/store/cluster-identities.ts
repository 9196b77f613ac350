/**
 * The clusters that the address of a document has led to, by the node IDs of their servers.
 *
 * They are kept in the data directory, so that Raftyard does not have to edit the document when a server is replaced.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import { writeFileAtomic } from './atomic.js';
import { fileError } from './file-error.js';
import { withLock } from './file-lock.js';
import { readPersistentFile } from './json-file.js';
import { raftyardHome } from './paths.js';

const ids = z.array(z.string()).readonly();
const clusterSchema = z.object({
  /** Of the datacenter at the address. Replaced ones stay, because older snapshots name them. */
  servers: ids,
  /** Of its other datacenters. They identify snapshots, but never the address. */
  federated: ids,
});
const fileSchema = z
  .object({ accepted: z.number(), clusters: z.array(clusterSchema) })
  .refine(({ accepted, clusters }) => clusters[accepted] !== undefined);

export interface RecordedCluster extends z.infer<typeof clusterSchema> {
  /** 0 for the document's first cluster. A cluster that is accepted again gets its earlier number. */
  readonly number: number;
}

const fileOf = (document: string): string => join(raftyardHome(), 'cluster-identities', `${document}.json`);

export const shareServer = (a: readonly string[], b: readonly string[]): boolean =>
  a.some((id) => b.includes(id));

function read(document: string): z.infer<typeof fileSchema> | null {
  const file = fileOf(document);
  try {
    return readPersistentFile(file, fileSchema);
  } catch (cause) {
    throw new RaftyardError('io', msg`cannot read ${file}`, {
      cause,
      hint: msg`Check that the address leads to the right cluster, then delete this file.`,
    });
  }
}

/** Returns the cluster that a document stands for; null before the first contact. @param document its ID @throws RaftyardError io */
export function acceptedCluster(document: string): RecordedCluster | null {
  const { accepted = 0, clusters = [] } = read(document) ?? {};
  const cluster = clusters[accepted];
  return cluster === undefined ? null : { ...cluster, number: accepted };
}

/** @throws RaftyardError io */
export const acceptedNumber = (document: string): number => acceptedCluster(document)?.number ?? 0;

/** Returns what a permission, a plan or an undo is valid for. It changes with the address, and when another cluster is accepted. */
export const targetOf = ({
  id,
  connection,
}: {
  readonly id: string;
  readonly connection?: { readonly address: string };
}): string => (connection === undefined ? id : `${id} ${connection.address} ${acceptedNumber(id)}`);

/**
 * Adds IDs to the cluster that has one of these servers, or else records a new cluster. A document's first one is accepted.
 * @throws RaftyardError io, lock-held
 */
export async function recordCluster(
  document: string,
  { servers, federated = [] }: Pick<RecordedCluster, 'servers'> & Partial<Pick<RecordedCluster, 'federated'>>,
  { accept = false } = {},
): Promise<void> {
  const file = fileOf(document);
  const update = async (): Promise<void> => {
    const { accepted = 0, clusters = [] } = read(document) ?? {};
    const number =
      [accepted, ...clusters.keys()].find((at) => shareServer(clusters[at]?.servers ?? [], servers)) ??
      clusters.length;
    const before = clusters[number] ?? { servers: [], federated: [] };
    clusters[number] = {
      servers: [...new Set([...before.servers, ...servers])],
      federated: [...new Set([...before.federated, ...federated])],
    };
    await writeFileAtomic(file, JSON.stringify({ accepted: accept ? number : accepted, clusters }), 0o600);
  };
  await withLock(`${file}.lock`, update, { timeoutMs: 10_000 }).catch((error: unknown) => {
    throw fileError(msg`cannot write ${file}`, error);
  });
}
