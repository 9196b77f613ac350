/** The parts of consul-dns.sh that start and remove a host's resolver. */

import { companionRunCommand } from '../../../desired/companion.js';
import { imageFunctions } from '../../../desired/image.js';
import { CLUSTER_LABEL, CONFIG_LABEL } from '../../../desired/labels.js';
import type { DesiredNode, DesiredResolver } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import { shellFunction } from '../../../export/setup/shell.js';
import { commandLine, quote } from '../../../shell/quote.js';
import { HOST_SERVERS_FUNCTION } from '../desired/host-servers.js';
import { LOOKUP_SCRIPT } from '../desired/lookup-script.js';
import {
  AGENT_LIST,
  corefile,
  RESOLVER_LABEL,
  RESOLVER_OWN_NAME,
  resolverPaths,
  SOURCE_COMMENT,
} from '../desired/resolver.js';
import { mayOmitLocalAgent } from '../desired/watchdog.js';
import {
  CAN_WATCH,
  installWatchdog,
  pauseWatchdog,
  removeWatchdog,
  resumeWatchdog,
  watchdogPaths,
} from '../desired/watchdog-control.js';

/** The variable with the Compose command, if Compose has a service for the resolver. */
export const COMPOSE_VARIABLE = 'CONSUL_COMPOSE';

/** Returns the resolver's variables and functions. The Corefile has placeholders for the addresses that only the host knows. */
export function resolverSettings(
  node: DesiredNode,
  { container, image, ...settings }: DesiredResolver,
): string[] {
  const { clusterId, container: agent, dns, workdir } = node;
  const paths = resolverPaths(clusterId);
  const upstream = dns?.upstream.length ? dns.upstream : ['@upstream@'];
  const template = corefile({ ...settings, bridge: '@address@', upstream, source: '@source@' });
  return [
    `name=${quote(container.name)}`,
    `image=${quote(container.image)}`,
    `label=${quote(`label=${RESOLVER_LABEL}=${clusterId}`)}`,
    `configuration=${quote(container.labels[CONFIG_LABEL] ?? '')}`,
    `corefile=${quote(paths.corefile)}`,
    `may_omit_agent=${mayOmitLocalAgent(node) ? 'yes' : 'no'}`,
    `agent_image=${quote(agent.image)}`,
    '# Values in single quotes are meant literally.',
    '# shellcheck disable=SC2016',
    `lookup=${quote(LOOKUP_SCRIPT)}`,
    '# shellcheck disable=SC2016',
    `template=${quote(template.trimEnd())}`,
    ...imageFunctions(container.image, image, paths.proven),
    HOST_SERVERS_FUNCTION,
    ...watchdogFunctions(clusterId, settings.watchdog),
    'run_resolver() {',
    '  # Compose creates only the first resolver, because it would stop an old one before the new one listens.',
    `  if [ -n "\${${COMPOSE_VARIABLE}-}" ] && [ -z "$old" ]; then`,
    `    (cd ${quote(workdir)} && $${COMPOSE_VARIABLE} up -d resolver >&2) && docker rename "$name" "$name-new" && say "$name-new"`,
    '    return',
    '  fi',
    `  ${commandLine(companionRunCommand({ ...container, name: `${container.name}-new` }))}`,
    '}',
  ];
}

/** Returns the functions that pause, install and remove the resolver's watchdog. */
function watchdogFunctions(clusterId: string, files: DesiredResolver['watchdog']): string[] {
  const { unit, service, link } = watchdogPaths(clusterId);
  const isInstalled = [
    ...files.map(({ path, content }) => `sha256sum ${path} 2>/dev/null | grep -q ^${sha256Hex(content)}`),
    `[ -L ${link} ] && systemctl -q is-active ${unit}`,
  ];
  const install = [
    `${CAN_WATCH} || { say 'Nothing watches the resolver, because that needs systemd, bash and flock.'; return; }`,
    `if ${isInstalled.join(' &&\n  ')}; then return; fi`,
    installWatchdog(clusterId, files),
    `say 'changed: ${unit}'`,
  ];
  const ifPresent = `[ -e ${service} ] || return 0`;
  return [
    shellFunction('pause_watchdog', [
      ifPresent,
      `trap ${quote(resumeWatchdog(clusterId))} EXIT`,
      pauseWatchdog(clusterId),
    ]),
    shellFunction('remove_watchdog', [
      ifPresent,
      removeWatchdog(clusterId),
      `say 'changed: ${unit} was removed'`,
    ]),
    '# shellcheck disable=SC1003,SC2016',
    shellFunction('set_watchdog', [
      resumeWatchdog(clusterId),
      ...(files.length === 0 ? ['remove_watchdog'] : install),
    ]),
  ];
}

/** Replaces the upstream servers of a script without a resolver. They are chosen in the same order as in a plan. */
export const findUpstream = ({
  asksStub,
}: DesiredResolver): string => `# The resolver takes over the DNS servers that Docker had before. Without those, it follows the host, or else keeps its own.
original=$daemon
[ ! -e "$keep/written" ] || original=$keep/daemon.json
if [ -z "$upstream" ] && [ -s "$original" ]; then
  command -v python3 >/dev/null 2>&1 || fail "python3 is needed to read $original. Install it, or set dns.upstream in the document and export it again."
  upstream=$(python3 -c 'import json, sys
print(*(entry for entry in json.load(open(sys.argv[1])).get("dns", []) if entry != sys.argv[2]))' "$original" "$address") ||
    fail "$original cannot be read; nothing was changed."
fi
if [ -z "$upstream" ] && [ -r /var/run/docker.pid ]; then
  upstream=$(tr '\\000=' '  ' 2>/dev/null <"/proc/$(cat /var/run/docker.pid)/cmdline" |
    awk -v own="$address" '{ for (i = 2; i <= NF; i++) if ($(i - 1) == "--dns" && $i != own) printf "%s ", $i }')
fi
source=fixed
# If an apply has replaced Docker's servers, only the Corefile still has them.
if [ -z "$upstream" ] && ! { grep -qsF "\\"$address\\"" "$original" && grep -qsF '${SOURCE_COMMENT}fixed' "$corefile"; }; then
  source=${asksStub ? 'stub' : 'host'}
  upstream=$(host_servers "$source" "$address" "$resolver")
fi
if [ -z "$upstream" ] && [ -e "$corefile" ]; then
  upstream=$(sed -n '/^\\.:53 {$/,/^}$/s/^  forward \\. \\(.*\\) {$/\\1/p' "$corefile" | head -n 1)
fi`;

export const START_RESOLVER = `upstream=\${upstream% }
[ -n "$upstream" ] || fail 'This host has no DNS server for names outside .consul. Set dns.upstream in the document and export it again.'
# Waits until the new resolver listens, which is when CoreDNS prints its version. Fails if it exits first.
listens() {
  tries=0
  while [ "$(docker inspect --format '{{.State.Status}} {{.RestartCount}}' "$name-new")" = 'running 0' ]; do
    if docker logs "$name-new" 2>&1 | grep -q '^CoreDNS-'; then return 0; fi
    tries=$((tries + 1))
    [ "$tries" -lt 30 ] || break
    sleep 1
  done
  return 1
}
write_corefile() {
  mkdir -p "\${corefile%/*}" && printf '%s\\n' "$1" >"$corefile.new" && sync && mv -f "$corefile.new" "$corefile"
}
get_image
wanted=$(printf '%s\\n' "$template" | sed -e "s|@address@|$address|g" -e "s|@source@|$source|" -e "s|@upstream@|$upstream|g")
previous=$(cat "$corefile" 2>/dev/null || true)
# The watchdog takes this host's server out of the list while it stays behind the leader, and puts it back later.
if [ "$may_omit_agent" = yes ] && grep -qsF '${AGENT_LIST.withoutLocal}' "$corefile"; then
  wanted=$(printf '%s\\n' "$wanted" | sed 's/${AGENT_LIST.withLocal}/${AGENT_LIST.withoutLocal}/')
fi
state=$(docker inspect --type container --format '{{.State.Status}} {{.Image}} {{index .Config.Labels "${CONFIG_LABEL}"}}' "$name" 2>/dev/null || true)
if [ -n "$state" ] && ! docker ps -a --filter "$label" --format '{{.Names}}' | grep -qxF "$name"; then
  fail "A container named $name exists, but it is not the resolver of this cluster. Rename or remove it."
fi
if [ "$previous" = "$wanted" ] && [ "$state" = "running $(docker image inspect --format '{{.Id}}' "$image") $configuration" ]; then
  say "$name is as it should be"
else
  pause_watchdog
  # CoreDNS shares its port with another CoreDNS, so the new container starts before the old one stops.
  for id in $(docker ps -aq --filter "$label" --filter "name=$name-new"); do docker rm -fv "$id" >/dev/null; done
  old=$(docker ps -aq --filter "$label")
  write_corefile "$wanted" || fail "$corefile cannot be written; nothing was changed."
  if ! new=$(run_resolver) || ! listens; then
    docker logs --tail 5 "$name-new" >&2 || true
    [ -z "$new" ] || docker rm -fv "$new" >/dev/null
    if [ -n "$previous" ]; then write_corefile "$previous"; else rm -f "$corefile"; fi
    fail "The resolver does not start. Check that no other program listens on port 53 of $address. Docker's settings were not changed."
  fi
  for id in $old; do
    docker stop "$id" >/dev/null
    docker rm -v "$id" >/dev/null
  done
  docker rename "$new" "$name"
  say "changed: $name was started"
fi
set_watchdog
# Every container will depend on the resolver, so a container tries it first. Exit codes above 1 mean that the test itself cannot run.
if docker image inspect "$agent_image" >/dev/null 2>&1; then
  result=0
  docker run --rm --network bridge --dns "$address" --entrypoint sh "$agent_image" -c "$lookup" sh ${RESOLVER_OWN_NAME} >/dev/null 2>&1 || result=$?
  [ "$result" != 1 ] ||
    fail "A container gets no answer from the resolver. Allow containers to reach port 53 of $address in the firewall. Docker's settings were not changed."
fi
# Docker gets no other DNS server, because musl would ask all of them at once.
upstream=`;

/** Follows the undo of Docker's settings. A container keeps the DNS servers that it started with. */
export const REMOVE_RESOLVER = `  resolvers=$(docker ps -aq --filter "$label")
  if [ -n "$resolvers" ] || [ -e "$corefile" ]; then
    find_address
    users=
    running=$(docker ps -q)
    ours="$resolvers $(docker ps -q --filter label=${CLUSTER_LABEL})"
    all=$(docker ps -aq)
    for id in $all; do
      case $ours in *"$id"*) continue ;; esac
      # A container that cannot be inspected counts as a user.
      about=$(docker inspect --format '{{.Name}} {{.State.StartedAt}} {{urlquery .HostConfig.NetworkMode}} {{json .HostConfig.Dns}}' "$id") ||
        about="$id - - \\"$address\\""
      read -r container started network servers <<END
$about
END
      case $network:$servers in
        none:*) continue ;;
        *"\\"$address\\""*) ;;
        *'"'*) continue ;;
        # With live-restore, a container outlives the restart of Docker.
        *)
          case $running in *"$id"*) ;; *) continue ;; esac
          if [ "$(date -d "$started" +%s)" -ge "$(date -r /var/run/docker.pid +%s)" ]; then continue; fi
          ;;
      esac
      users="$users \${container#/}"
    done
    if grep -qsF "\\"$address\\"" "$daemon"; then
      say "$name is kept, because $daemon still has its address, $address. Remove that, restart Docker (which deletes containers with --rm), and run this command again."
    elif engine_outdated; then
      say "$name is kept, because Docker gives its address to containers until Docker restarts. After the next reboot, or when the host is idle, run this command again."
    elif [ -n "$users" ]; then
      say "$name is kept, because containers still use it:$users. Restart each one, or recreate it if it has its own --dns option, and run this command again."
    else
      remove_watchdog
      for id in $(docker ps -aq --filter "$label"); do docker rm -fv "$id" >/dev/null; done
      rm -rf "\${corefile%/*}"
      say "changed: $name was removed"
    fi
  fi`;
