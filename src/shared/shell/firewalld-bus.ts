/**
 * Controls firewalld over D-Bus with systemd's `busctl`: a call takes milliseconds, while each `firewall-cmd`, a Python program, takes a
 * quarter of a second.
 *
 * Uses only methods available since firewalld 0.4, and parses only output that is the same since systemd 218 (`--json` was added in 240,
 * which Red Hat 8 does not have). Rules are added and removed individually; writing back a whole zone would undo concurrent changes by an
 * administrator.
 *
 * @see https://firewalld.org/documentation/man-pages/firewalld.dbus.html
 * @see https://www.freedesktop.org/software/systemd/man/latest/busctl.html
 */
import { commandLine } from './quote.js';

const NAME = 'org.fedoraproject.FirewallD1';
const PATH = '/org/fedoraproject/FirewallD1';

/**
 * Maximum number of rules over D-Bus, the measured break-even. `firewall-cmd` handles more rules faster, in one call: over D-Bus each
 * permanent rule rewrites the zone's file.
 */
export const BUS_RULES = 30;

/** Exit code of {@link busScript} if firewalld is not running. */
export const BUS_STOPPED = 3;

/**
 * POSIX sh functions. `--auto-start=no`: a query does not start firewalld; without interactive authorization there is no password prompt.
 *
 * `bus OBJECT INTERFACE METHOD [SIGNATURE ARGUMENT…]`: calls a method; object and interface are relative to firewalld's own. `bus_text
 * ANSWER`: prints the string of an answer `s "…"` or `o "…"`; nothing if it contains escapes. `firewalld_state`: prints the same as
 * `firewall-cmd --state`; uses the cached value in `firewalld_now` if that is set.
 */
export const BUS_FUNCTIONS = `busd() { busctl --auto-start=no --allow-interactive-authorization=no -- call "$@"; }
bus() {
  bus_object=${PATH}$1 bus_interface=${NAME}$2
  shift 2
  busd ${NAME} "$bus_object" "$bus_interface" "$@"
}
bus_text() {
  case $1 in *\\\\* | *\\"*\\"*\\"*) ;; [os]' "'*\\") set -- "\${1#???}"; printf '%s\\n' "\${1%?}" ;; esac
}
firewalld_state() {
  if [ -n "\${firewalld_now-}" ]; then echo "$firewalld_now"; return; fi
  if command -v busctl >/dev/null 2>&1; then
    case $(busd ${NAME} ${PATH} org.freedesktop.DBus.Properties Get ss ${NAME} state 2>/dev/null) in
      'v s "RUNNING"') echo running; return ;;
      'v s '*) echo 'not running'; return ;;
    esac
    if [ "$(busd org.freedesktop.DBus /org/freedesktop/DBus org.freedesktop.DBus NameHasOwner s ${NAME} 2>/dev/null)" = 'b false' ]; then
      echo 'not running'
      return
    fi
  fi
  firewall-cmd --state 2>/dev/null
}
`;

export type BusVerb = 'add' | 'remove';

/** firewalld's error for a rule that already exists, or no longer exists. */
const DONE_ALREADY: Readonly<Record<BusVerb, string>> = { add: 'ALREADY_ENABLED', remove: 'NOT_ENABLED' };

interface Call {
  readonly method: string;
  /** Arguments for the zone's object in the permanent configuration. */
  readonly permanent: readonly string[];
  /** Arguments for the running firewall, with the zone first; timeout 0: unlimited. */
  readonly runtime: readonly string[];
}

function callOf(verb: BusVerb, rule: string, zone: string): Call {
  const timeout = verb === 'add' ? { type: 'i', value: ['0'] } : { type: '', value: [] };
  if (rule.startsWith('rule ')) {
    return {
      method: `${verb}RichRule`,
      permanent: ['s', rule],
      runtime: [`ss${timeout.type}`, zone, rule, ...timeout.value],
    };
  }
  const [port = '', protocol = ''] = rule.split('/');
  return {
    method: `${verb}Port`,
    permanent: ['ss', port, protocol],
    runtime: [`sss${timeout.type}`, zone, port, protocol, ...timeout.value],
  };
}

/**
 * Returns a POSIX sh script, to be run as root, that adds or removes rules (`port/protocol` and rich rules): first in the permanent
 * configuration, then in the running firewall. Rules that already exist, or are already removed, are skipped; the first error ends it with
 * exit code 1 and firewalld's message on stderr. If firewalld is not running, it changes nothing and exits with {@link BUS_STOPPED}.
 */
export function busScript(verb: BusVerb, rules: readonly string[], zone: string): string {
  const calls = rules.map((rule) => callOf(verb, rule, zone));
  return `LC_ALL=C; export LC_ALL
PATH=$PATH:/usr/sbin:/sbin; export PATH
${BUS_FUNCTIONS}refused() { printf '%s\\n' "\${1#Call failed: }" >&2; exit 1; }
give() {
  said=$(bus "$@" 2>&1) && return 0
  case \${said#Call failed: } in ${DONE_ALREADY[verb]}*) return 0 ;; esac
  refused "$said"
}
[ "$(firewalld_state)" = running ] || exit ${BUS_STOPPED}
said=$(${commandLine(['bus', '/config', '.config', 'getZoneByName', 's', zone])} 2>&1) || refused "$said"
kept=$(bus_text "$said")
kept=\${kept#${PATH}}
${calls.map((call) => `give "$kept" ${commandLine(['.config.zone', call.method, ...call.permanent])}`).join('\n')}
${calls.map((call) => `give '' ${commandLine(['.zone', call.method, ...call.runtime])}`).join('\n')}
`;
}

/** Returns the calls of {@link busScript} as one line, for review before confirmation. */
export function busShown(verb: BusVerb, rules: readonly string[]): string {
  const methods = rules.map((rule) => callOf(verb, rule, '').method);
  const counted = (object: string): string =>
    [...new Set(methods)]
      .map((method) => `${object}.${method} ×${methods.filter((entry) => entry === method).length}`)
      .join(', ');
  return `# by busctl, over D-Bus to ${NAME}: ${counted('config.zone')}, then ${counted('zone')}`;
}
