/** Output of read-only scripts: each line is prefixed with the name of its section, so that none can be mistaken for another. */
export type Sections = ReadonlyMap<string, readonly string[]>;

/** Groups lines by the name before their first `=`. */
export function sections(text: string): Sections {
  const found = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const at = line.indexOf('=');
    if (at <= 0) continue;
    const name = line.slice(0, at);
    const lines = found.get(name) ?? [];
    lines.push(line.slice(at + 1).replace(/\r$/, ''));
    found.set(name, lines);
  }
  return found;
}

/** POSIX sh function. `lines NAME TEXT`: prints the non-empty lines of a text as a section, without starting a process. */
export const LINES_FUNCTION = `newline='
'
lines() {
  [ -n "$2" ] || return 0
  set -f; IFS=$newline
  printf "$1=%s\\\\n" $2
  set +f; unset IFS
}
`;
