/** Reads configuration and certificate files as digests of their entries. Their content, which may be secret, does not leave this file. */
import { RaftyardError } from '../../shared/errors.js';
import { type Entries, entriesInFile, type OldFiles } from '../../shared/plan/adopted/old-files.js';
import { msg } from '../../shared/text/index.js';
import { sections } from '../host/script-sections.js';
import type { HostConnection } from '../host/types.js';

type Places = Pick<OldFiles, 'config' | 'certificates'>;

/** Arguments: configuration paths, the word `pem`, and certificate paths. Never prints a private key. */
const READ = `encoded() { base64 | tr -d '\\n'; }
one() {
  [ -f "$1" ] || return 0
  [ -r "$1" ] || { echo file=unreadable; return; }
  echo "found=$(stat -L -c %Z -- "$1") $(printf %s "$1" | encoded) $(sed -n "$lines" <"$1" | encoded)"
}
lines=p
for path do
  if [ "$path" = pem ]; then lines='/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p'; continue; fi
  if [ ! -e "$path" ]; then [ "$(id -u)" = 0 ] || [ -x "\${path%/*}/" ] || echo file=unreadable; continue; fi
  printf 'exists=%s\\n' "$path"
  if [ ! -d "$path" ]; then one "$path"; continue; fi
  [ -r "$path" ] && [ -x "$path" ] || echo file=unreadable
  for file in "$path"/* "$path"/.[!.]*; do
    case $lines:$file in /* | *.json | *.hcl) one "$file" ;; esac
  done
done
echo end=`;

export const decoded = (text = ''): string => Buffer.from(text, 'base64').toString('utf8');

interface Found {
  /** The places that exist. */
  readonly existing: readonly string[];
  /** `changed`: in seconds, by the host's clock. */
  readonly files: readonly { readonly path: string; readonly changed: number; readonly entries: Entries }[];
}

/** @throws RaftyardError command-failed */
export async function readFiles(
  run: (script: string, args: readonly string[]) => Promise<string>,
  { config, certificates }: Places,
): Promise<Found> {
  const all = sections(await run(READ, [...config, 'pem', ...certificates]));
  if (all.has('file') || !all.has('end'))
    throw new RaftyardError('command-failed', msg`cannot read ${[...config, ...certificates]}`);
  return {
    existing: all.get('exists') ?? [],
    files: (all.get('found') ?? []).map((line) => {
      const [changed, path, text] = line.split(' ');
      return { path: decoded(path), changed: Number(changed), entries: entriesInFile(decoded(text)) };
    }),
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
