/** Reads the files that an agent read before its adoption, as digests of their entries. Their content, which may be secret, does not leave this file. */
import { RaftyardError } from '../../shared/errors.js';
import { entriesInFile, type OldFiles } from '../../shared/plan/adopted/old-files.js';
import { msg } from '../../shared/text/index.js';
import type { HostConnection } from '../host/types.js';
import { readHostFiles } from './host-files.js';
import type { RunScript } from './unprompted.js';

type Places = Pick<OldFiles, 'config' | 'certificates'>;

/** Returns the files, and the places that exist. @throws RaftyardError command-failed */
export async function readFiles(run: RunScript, places: Places) {
  const found = await readHostFiles(run, places);
  if (found === undefined || found.files.some(({ isDenied }) => isDenied))
    throw new RaftyardError('command-failed', msg`cannot read ${[...places.config, ...places.certificates]}`);
  return {
    existing: found.existing,
    files: found.files.flatMap(({ name, text, changed = 0 }) =>
      text === undefined ? [] : { path: name, changed, entries: entriesInFile(text) },
    ),
  };
}

export async function recordOldFiles(
  connection: Pick<HostConnection, 'script'>,
  places: Places,
): Promise<OldFiles> {
  const { files } = await readFiles(
    async (script, args) => (await connection.script(script, args, { root: true })).stdout,
    places,
  );
  return { ...places, digests: Object.fromEntries(files.map(({ path, entries }) => [path, entries])) };
}
