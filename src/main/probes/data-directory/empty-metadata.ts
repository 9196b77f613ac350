/** Finds a server's empty server_metadata.json. The server keeps running, but its next start fails. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../shared/errors.js';
import { SERVER_METADATA } from '../../../shared/plan/cluster/rejoin-age.js';
import { msg } from '../../../shared/text/index.js';
import type { FileReader } from '../container/mounted-files.js';
import { hostPathIn } from '../container/mounts.js';
import type { RunScript } from '../unprompted.js';

/** Returns the host's path of the file if it is empty; undefined otherwise. @throws Docker's errors */
export async function emptyMetadataIn(
  read: FileReader,
  { Id, Mounts }: Pick<Docker.ContainerInfo | Docker.ContainerInspectInfo, 'Id' | 'Mounts'>,
  dataDir: string,
): Promise<string | undefined> {
  const path = posix.join(dataDir, SERVER_METADATA);
  const file = await read(Id, path);
  return file instanceof Buffer && file.length === 0 ? hostPathIn(Mounts, path) : undefined;
}

/** Arguments: the data directory, and the file. */
const SCRIPT = `if [ ! -x "$1" ]; then echo file=unreadable
elif [ -f "$2" ] && [ ! -s "$2" ]; then echo file=empty; fi`;

/** Like {@link emptyMetadataIn}, for a server outside Docker. @throws RaftyardError command-failed */
export async function emptyMetadataOnHost(run: RunScript, dataDir: string): Promise<string | undefined> {
  const path = posix.join(dataDir, SERVER_METADATA);
  const output = await run(SCRIPT, [dataDir, path]);
  if (output.includes('file=unreadable')) throw new RaftyardError('command-failed', msg`cannot read ${path}`);
  return output.includes('file=empty') ? path : undefined;
}
