/** The files of the watchdog: a systemd unit that revives the resolver, and makes it follow the host's DNS servers. */
import { companionRunCommand } from '../../../desired/companion.js';
import { RESTART_HOME } from '../../../desired/engine-restart.js';
import { presence } from '../../../desired/image.js';
import { resolverPath } from '../../../desired/paths.js';
import type { DesiredFile, DesiredResolver } from '../../../desired/types.js';
import { commandLine, quote } from '../../../shell/quote.js';
import { INNER_ADDRESS } from '../document/inner-address.js';
import { HOST_SERVERS_FUNCTION, UPLINK_FILE } from './host-servers.js';
import { queryBytes } from './query-bytes.js';
import { RELOAD_FUNCTION } from './reload-script.js';
import { RESOLVER_LABEL, RESOLVER_OWN_NAME, resolverPaths, SOURCE_COMMENT } from './resolver.js';
import { watchdogPaths } from './watchdog-control.js';

type Watched = Pick<DesiredResolver, 'container' | 'image'>;

const TURN_OFF = 'Written by Raftyard; dns.watchdog: false removes it.';

function script(clusterId: string, { container, image }: Watched): string {
  const { corefile, proven } = resolverPaths(clusterId);
  const paths = watchdogPaths(clusterId);
  const hasImage = presence(quote(container.image), image, proven);
  return `#!/usr/bin/env bash
# Revives the resolver, and makes it follow the host's DNS servers. ${TURN_OFF}
export LC_ALL=C DOCKER_HOST=unix:///var/run/docker.sock
umask 077
corefile=${corefile}
not_now=75

docker() { timeout 30 docker "$@"; }
resolvers() { docker ps -q --filter label=${RESOLVER_LABEL}=${clusterId} "$@"; }
${[...hasImage.lines, HOST_SERVERS_FUNCTION, RELOAD_FUNCTION].join('\n')}

# The resolver answers its own name without Consul or an upstream server.
answers() {
  printf '${queryBytes(RESOLVER_OWN_NAME, 'A')}' >&3 && read -r -t 2 -n 1 -u 3 _
} 2>/dev/null 3<>/dev/udp/${INNER_ADDRESS}/53

# Runs a command, unless Raftyard is changing the resolver or restarting Docker. A request to a stopped Docker would start it.
if_allowed() (
  flock -n 9 && [ -s "$corefile" ] || exit "$not_now"
  if read -r end 2>/dev/null <${paths.pause} && [ "$now" -lt "$end" ]; then exit "$not_now"; fi
  [ ! -d ${RESTART_HOME} ] || flock -ns 8 8<${RESTART_HOME} || exit "$not_now"
  systemctl is-active -q docker.service || exit "$not_now"
  "$@"
) 9>>${paths.lock}

create() {
  ${hasImage.test} || { echo 'The resolver and its image are gone. Apply the document again.'; return 1; }
  echo 'Creating the resolver, which was removed.'
  ${commandLine(companionRunCommand(container))} >/dev/null
}

revive() {
  id=$(resolvers --latest) || return
  [ -n "$id" ] || { create; return; }
  about=$(docker inspect --format '{{.State.Status}} {{.State.StartedAt}}' "$id") || return
  case \${about% *} in
    removing) return "$not_now" ;;
    dead) docker rm -f "$id" >/dev/null && create; return ;;
    paused) set -- unpause ;;
    running)
      age=$(($(date +%s) - $(date -d "\${about#* }" +%s)))
      if ((age >= 0 && age < 8)); then return "$not_now"; fi
      set -- restart -t 0
      ;;
    restarting) set -- restart -t 0 ;;
    *) set -- start ;;
  esac
  echo "The resolver does not answer: docker $* $id"
  docker "$@" "$id" >/dev/null
}

# Succeeds if the resolver should get other upstream servers, and sets $text to its new Corefile.
is_outdated() {
  IFS= read -r -d '' text <"$corefile"
  local own='([0-9.]+) ${RESOLVER_OWN_NAME}' follows='(${SOURCE_COMMENT}(host|stub)[[:space:]]+forward [.] )([^{]+) [{]'
  [[ $text =~ $own ]] && bridge=\${BASH_REMATCH[1]} && [[ $text =~ $follows ]] || return
  servers=$(host_servers "\${BASH_REMATCH[2]}" "$bridge" ${resolverPath(clusterId)})
  [ -n "$servers" ] && [ "$servers" != "\${BASH_REMATCH[3]}" ] || return
  text=\${text%%"\${BASH_REMATCH[0]}"*}"\${BASH_REMATCH[1]}$servers {"\${text#*"\${BASH_REMATCH[0]}"}
}

follow() {
  is_outdated || return 0
  # A container that has just stopped has the process ID 0.
  processes=$(for id in $(resolvers); do docker inspect --format '{{.State.Pid}}' "$id"; done | grep '^[1-9]') || return
  echo "The host's DNS servers are now $servers."
  # shellcheck disable=SC2086
  reload "$corefile" "$text" $processes >/dev/null
}

# A read from this pipe waits without starting a process.
exec 4<> <(:) || exit
: >>${paths.lock}
misses=0 delay=5 next=0 compared=
while [ -e "$0" ]; do
  IFS=. read -r now _ </proc/uptime
  if answers; then
    misses=0 delay=5 next=0
    # The servers are compared when one of these files changes, and every 20 seconds.
    inputs=$((now / 20))
    for file in /etc/resolv.conf ${UPLINK_FILE} "$corefile"; do
      content=
      IFS= read -r -d '' content 2>/dev/null <"$file"
      inputs+=$content
    done
    if [ "$inputs" != "$compared" ] && [ -s "$corefile" ] && is_outdated; then if_allowed follow; fi
    compared=$inputs
  elif ((++misses >= 3 && now >= next)); then
    if_allowed revive
    if [ $? != "$not_now" ]; then misses=0 next=$((now + delay)) delay=$((delay < 30 ? delay * 2 : 60)); fi
  fi
  if ((misses == 1 || misses == 2)); then read -r -t 0.5 -u 4 _; else read -r -t 2 -u 4 _; fi
done
`;
}

/** It starts after Docker and stops before it, but never starts Docker. */
const service = (path: string): string => `# ${TURN_OFF}
[Unit]
Description=Watchdog of Raftyard's DNS resolver
After=docker.service
PartOf=docker.service
ConditionPathExists=${path}
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/env bash ${path}
SyslogIdentifier=raftyard-resolver
Restart=always
RestartSec=5

[Install]
WantedBy=docker.service
`;

/** Returns the script and the unit. They are the same on every host, because the script takes the rest from the Corefile. */
export function watchdogFiles(clusterId: string, resolver: Watched): readonly DesiredFile[] {
  const paths = watchdogPaths(clusterId);
  return [
    { path: paths.script, mode: 0o644, content: script(clusterId, resolver) },
    { path: paths.service, mode: 0o644, content: service(paths.script) },
  ];
}
