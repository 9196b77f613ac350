/** Reads an agent's configuration and certificate files on its host. */
import { sections } from '../host/script-sections.js';
import { CERTIFICATE_LINES } from './certificates/pem.js';
import type { RunScript } from './unprompted.js';

/** Arguments: absolute paths, each group after the word that says how to read it; see {@link Places}. */
const READ = `encoded() { base64 | tr -d '\\n'; }
report() { echo "$1 $(printf %s "$2" | encoded) $3"; }
one() {
  if [ ! -f "$1" ]; then report file=missing "$1"
  elif [ ! -r "$1" ]; then report file=unreadable "$1"
  else report "file=$(stat -L -c %Z -- "$1")" "$1" "$(sed -n "$lines" <"$1" | encoded)"; fi
}
for path do
  case $path in
    config | anyName) kind=$path lines=p; continue ;;
    certificates) kind=$path lines='${CERTIFICATE_LINES}p'; continue ;;
  esac
  if [ -e "$path" ]; then printf 'exists=%s\\n' "$path"
  elif [ "$(id -u)" != 0 ] && [ ! -x "\${path%/*}/" ]; then report file=unreadable "$path"; continue; fi
  if [ ! -d "$path" ]; then one "$path"; continue; fi
  if [ ! -r "$path" ] || [ ! -x "$path" ]; then report file=unreadable "$path"; continue; fi
  for file in "$path"/* "$path"/.[!.]*; do
    [ ! -d "$file" ] && { [ -e "$file" ] || [ -L "$file" ]; } || continue
    case $kind:$file in anyName:* | certificates:* | *.json | *.hcl) one "$file" ;; esac
  done
done
echo end=`;

/** Absolute paths of files or directories. */
interface Places {
  /** Of a directory, the files that end in `.json` or `.hcl`. */
  readonly config?: readonly string[];
  /** Of a directory, all files. */
  readonly anyName?: readonly string[];
  /** Only the certificates in the files, never a private key. */
  readonly certificates?: readonly string[];
}

interface HostFile {
  readonly name: string;
  /** Absent for a path that cannot be read, does not exist, or is no regular file. It may contain secrets. */
  readonly text?: string;
  /** In seconds, by the host's clock. */
  readonly changed?: number;
  /** The user who ran the script may not read the path. */
  readonly isDenied?: boolean;
}

export const decoded = (text = ''): string => Buffer.from(text, 'base64').toString('utf8');

/** Returns the files, and the places that exist; undefined if the script did not run to its end. */
export async function readHostFiles(
  run: RunScript,
  places: Places,
): Promise<{ readonly existing: readonly string[]; readonly files: readonly HostFile[] } | undefined> {
  const args = (['config', 'anyName', 'certificates'] as const).flatMap((kind) => [
    kind,
    ...(places[kind] ?? []),
  ]);
  const all = sections(await run(READ, args));
  const files = (all.get('file') ?? []).map((line): HostFile => {
    const [state, name, text] = line.split(' ');
    return state === 'missing' || state === 'unreadable'
      ? { name: decoded(name), isDenied: state === 'unreadable' }
      : { name: decoded(name), text: decoded(text), changed: Number(state) };
  });
  return all.has('end') ? { existing: all.get('exists') ?? [], files } : undefined;
}
