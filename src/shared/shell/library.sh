# The functions that all programs have. They report a failure by their status, because `set -e` has no effect in a condition.

log() { printf '%s\n' "$*"; }

warn() { printf '%s\n' "$*" >&2; }

fail() {
  warn "$@"
  exit 1
}

# Writes a file or a directory to the disk. On older systems, sync takes no names.
flush() { sync -- "$1" 2>/dev/null || sync; }

# move_into_place NEW PATH: renames a finished file. After a power failure, PATH has all of its old or all of its new content.
move_into_place() { flush "$1" && mv -f -- "$1" "$2" && flush "$(dirname -- "$2")"; }

# write_file PATH COMMAND...: replaces a file by the output of a command, unless that fails. An existing file keeps its owner and mode.
write_file() (
  target=$1
  shift
  rm -f -- "$target.new" &&
    { [ ! -e "$target" ] || cp -p -- "$target" "$target.new"; } &&
    ("$@") >"$target.new" &&
    move_into_place "$target.new" "$target" &&
    exit 0
  rm -f -- "$target.new"
  exit 1
)
