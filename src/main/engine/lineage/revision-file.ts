/** Reads and writes the applied document on a server's host. */
import { revisionPath } from '../../../shared/plan/lineage/paths.js';
import type { Revision } from '../../../shared/plan/lineage/types.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';
import { revisionSchema } from '../state/lineage-formats.js';

/** Returns the revision on a host; undefined if it has none, or an invalid one. Its content is untrusted. */
export const readRevision = async (
  connection: HostConnection,
  workdir: string,
): Promise<Revision | undefined> =>
  jsonAs(revisionSchema, (await connection.readFile(revisionPath(workdir)))?.toString('utf8'));

/** Writes a revision, readable only by root: a document names users, key files and addresses. @throws RaftyardError io */
export const writeRevision = (
  connection: HostConnection,
  workdir: string,
  revision: Revision,
): Promise<void> =>
  connection.writeFile(revisionPath(workdir), `${JSON.stringify(revision, null, 2)}\n`, 0o600);
