/** The shell functions that both set-up scripts have. Secrets pass only through builtins and pipes, so no process has one as an argument. */
import type { DesiredFile, DesiredNode } from '../../desired/types.js';
import { flushFile } from '../../shell/flush.js';
import { REQUEST_LISTENER_CHECK } from '../../shell/listener.js';
import { quote, SEARCH_PATH } from '../../shell/quote.js';
import { portOf } from '../../topology/listen.js';
import { apiOf } from '../nodes.js';

export const PUT_FUNCTION = `# put PATH MODE COMMAND…: makes the command's output the content of a file. Sets $changed if that differs.
put() {
  put_path=$1 put_mode=$2
  shift 2
  mkdir -p "\${put_path%/*}"
  rm -f "$put_path.new"
  (umask 077 && "$@" >"$put_path.new") || { rm -f "$put_path.new"; fail "$put_path cannot be written."; }
  if cmp -s "$put_path.new" "$put_path"; then
    rm "$put_path.new"
    chmod "$put_mode" "$put_path"
    return
  fi
  chmod "$put_mode" "$put_path.new"
  ${flushFile('"$put_path.new"')}
  mv -f "$put_path.new" "$put_path"
  changed=yes
  say "changed: $put_path"
}`;

/** Returns the command that writes a file. @param word its content as a shell word */
export const putWord = (path: string, mode: number, word: string): string =>
  `put ${quote(path)} ${mode.toString(8)} printf %s ${word}`;

export const putFile = ({ path, mode, content }: DesiredFile): string => putWord(path, mode, quote(content));

export const HAS_SYSTEMD = '[ -d /run/systemd/system ]';

/** Returns a command that prints the IPv4 address of an interface. */
export const addressCommand = (name: string): string =>
  `ip -4 -o addr show dev ${quote(name)} | awk -F '[ /]+' 'NR == 1 { print $4 }'`;

/** Returns a shell function. Its lines are not indented, because they can contain the text of files. */
export const shellFunction = (name: string, lines: readonly string[]): string =>
  [`${name}() {`, ...(lines.length === 0 ? [':'] : lines), '}', ''].join('\n');

/** Runs in the agent's container, because a host need not have curl. Arguments: method, port, path. Input: the token, then the body. */
const HTTP = String.raw`read -r token; read -r body
if command -v curl >/dev/null; then
  {
    printf "header = \"X-Consul-Token: %s\"\n" "$token"
    [ -z "$body" ] || printf "data-binary = \"%s\"\n" "$(printf %s "$body" | sed "s/[\\\\\"]/\\\\&/g")"
  } | curl -q -sS -i -0 -m 30 --noproxy "*" -K - -X "$1" "http://127.0.0.1:$2$3"
else
  printf "%s %s HTTP/1.0\r\nX-Consul-Token: %s\r\nContent-Length: %s\r\n\r\n%s" \
    "$1" "$3" "$token" "$(printf %s "$body" | wc -c)" "$body" | nc -w 30 127.0.0.1 "$2"
fi`;

const AGENT_FUNCTIONS = `# within SECONDS COMMAND…: repeats a command until it succeeds.
within() {
  deadline=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 1
  done
}
# label_of CONTAINER LABEL
label_of() {
  docker container inspect -f "{{index .Config.Labels \\"$2\\"}}" "$1" 2>/dev/null
}
# Succeeds if the port of the API belongs to the agent. No other program may receive a token.
agent_listens() {
  sh -c ${quote(REQUEST_LISTENER_CHECK)} sh "$port" "$(docker container inspect -f '{{.State.Pid}}' "$container")"
}
# consul_as TOKEN COMMAND: runs a shell command in the agent's container.
consul_as() {
  agent_listens && printf '%s\\n' "$1" | docker exec -i -u 0 "$container" sh -c \\
    "read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN CONSUL_HTTP_ADDR=127.0.0.1:$port && $2"
}
# ask TOKEN METHOD PATH [BODY]: sets $status and $body. Fails if another attempt may get a better answer.
ask() {
  status='' body="$container does not answer on port $port"
  agent_listens || return 1
  answer=$(printf '%s\\n' "$1" "\${4-}" | docker exec -i -u 0 "$container" sh -c ${quote(HTTP)} sh "$2" "$port" "$3") || return 1
  status=$(printf '%s\\n' "$answer" | awk 'NR == 1 { print $2 }')
  body=$(printf '%s\\n' "$answer" | tr -d '\\r' | sed '1,/^$/d')
  case $status in 200 | 400 | 403 | 404) ;; *) return 1 ;; esac
}
request_failed() {
  fail "The request $1 failed: $status $(printf %s "$body" | sed -E 's/[0-9a-f-]{36}/(hidden)/g')"
}
# Like ask, but it waits for a final answer.
request() {
  within 60 ask "$@" || request_failed "$2 $3"
}
# Like request, but only success will do.
must() {
  request "$@"
  [ "$status" = 200 ] || request_failed "$2 $3"
}
body_has() {
  case $body in *"$1"*) ;; *) return 1 ;; esac
}
has_leader() {
  ask '' GET /v1/status/leader && [ "$status" = 200 ] && body_has :
}
need_leader() {
  within 60 has_leader ||
    fail "The cluster has no leader. Run the step 'start' on every server, and check that they can reach each other. See: docker logs $container"
}
`;

/** Returns the beginning of a script. @param usage the lines of its opening comment */
export const scriptHead = (name: string, node: DesiredNode, usage: readonly string[]): string[] => [
  '#!/bin/sh',
  ...usage.map((line) => `# ${line}`.trimEnd()),
  '#',
  '# Values in single quotes are meant literally, and not every document needs every function.',
  '# shellcheck disable=SC1003,SC2016,SC2034,SC2317',
  'set -eu',
  'umask 022',
  SEARCH_PATH,
  `cluster=${quote(node.clusterId)}`,
  `container=${quote(node.container.name)}`,
  `port=${portOf(apiOf(node))}`,
  '',
  `say() { printf '%s\\n' "$*"; }`,
  `fail() { printf '${name}: %s\\n' "$*" >&2; exit 1; }`,
  `[ "$(id -u)" = 0 ] || fail 'Run this script as root.'`,
  "docker version >/dev/null || fail 'Docker is not installed, or does not answer.'",
  '',
  PUT_FUNCTION,
  AGENT_FUNCTIONS,
];
