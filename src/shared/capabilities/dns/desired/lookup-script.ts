/** The shell script that resolves a name inside a container of Consul's image. */

/** Its exit code if the image has no program that resolves names. */
export const NO_TOOL = 127;

/** $1: the name. It tries for half a minute, because Consul registers its own service shortly after the election. */
export const LOOKUP_SCRIPT = `if command -v getent >/dev/null; then ask() { getent hosts "$1"; }
elif command -v nslookup >/dev/null; then ask() { { nslookup -type=a "$1"; nslookup -type=aaaa "$1"; } | grep -A 1 '^Name:'; }
else exit ${NO_TOOL}; fi
end=$(($(date +%s) + 30))
until ask "$1"; do [ "$(date +%s)" -lt "$end" ] || exit 1; sleep 1; done`;
