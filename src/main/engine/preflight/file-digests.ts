/** The part of preflight that reports Raftyard's files, with one call of each program for all of them. */

/**
 * Shell function that prints `file=INDEX MODE DIGEST [KEY]` for each readable file. Arguments: how many of the following ones are files,
 * then those. The gossip key is hashed separately, because files that differ can still have the same key. Needs `$newline`.
 */
export const FILES_FUNCTION = `describe_files() {
  numbers=$1; shift
  modes=$(stat -c %a -- "$@") && sums=$(sha256sum -- "$@") || return 1
  keyed=$(grep -l '"encrypt"' "$@")
  for number in $numbers; do
    key=
    case $keyed in *"$1"*) key=$(sed -n '/^.*"encrypt"[: ]*"\\([^"]*\\)".*$/{s//\\1/p;q;}' "$1") ;; esac
    [ -z "$key" ] || key=$(printf %s "$key" | sha256sum)
    # sha256sum begins a line with a backslash if it has escaped the name.
    sums=\${sums#\\\\}
    echo "file=$number \${modes%%"$newline"*} \${sums%% *} \${key%% *}"
    modes=\${modes#*"$newline"} sums=\${sums#*"$newline"}
    shift
  done
} 2>/dev/null
look_at_files() {
  wanted=$1; shift; given=$# index=0 indexes=
  for file do
    [ "$index" -lt "$wanted" ] || break
    if [ -f "$file" ] && [ -r "$file" ]; then indexes="$indexes $index"; set -- "$@" "$file"; fi
    index=$((index + 1))
  done
  shift "$given"
  # If a file has just vanished, the lines no longer match the files.
  [ $# = 0 ] || describe_files "$indexes" "$@" || for index in $indexes; do describe_files "$index" "$1"; shift; done
}
`;
