# Remembers the labeled ports, and finds those that are somebody else's.
## $ports_file outlasts a reboot. $state_file is in memory, so it is current even if the disk is full. It is also the lock between the
## guard's processes. Without a registrar, $kept_ports stands for its list.
: "${kept_ports?}" "${ports_file:?}" "${state_file:?}" "${registrar_pipe?}"

ALL_PORTS='1-65535/tcp 1-65535/udp'

## is_among WORD LIST
is_among() { case " $2 " in *" $1 "*) return 0 ;; *) return 1 ;; esac; }

is_number() { case $1 in '' | 0* | *[!0-9]* | ??????*) return 1 ;; esac && [ "$1" -le 65535 ]; }

## Succeeds for a port or a range with its protocol, such as 6000-6099/tcp.
is_ports() {
  case $1 in */tcp | */udp) range=${1%/*} ;; *) return 1 ;; esac
  is_number "${range%-*}" && is_number "${range#*-}" && [ "${range%-*}" -le "${range#*-}" ]
}

is_address() { case $1 in *[!0-9a-f:.]*) return 1 ;; *:*:* | *.*.*.*) ;; *) return 1 ;; esac; }

## parse_ports LINE: sets $parsed to the words of a line such as "ports 5432/tcp 53/udp end". Fails if the line is cut off, or has anything
## else in it.
parse_ports() {
  case $1 in *[!a-z0-9/:.=\ -]*) return 1 ;; 'ports '*' end') ;; *) return 1 ;; esac
  parsed=${1#ports } && parsed=${parsed% end}
  for word in $parsed; do
    value=${word#*:}
    case $word in
      now:* | new:* | any:* | open:*) is_ports "$value" ;;
      at:*) is_address "$value" ;;
      via:*=*=*) inner=${value#*=} && inner=${inner%=*} && is_ports "${value%%=*}/${inner##*/}" && is_number "${inner%/*}" && is_address "${value##*=}" ;;
      routes | ask:*) ;;
      *) is_ports "$word" ;;
    esac || return 1
  done
}

## Prints the listening sockets that have a wanted port, with these options of ss. The second column is the word that wants it.
wanted_sockets() {
  listening=$(ss "$1") || return 1
  printf '%s\n' "$listening" | awk -v list="$wanted" '
    BEGIN {
      for (i = split(list, words, " "); i > 0; i--) if (words[i] ~ /^(now:|any:)?[0-9]/) {
        last = split(substr(words[i], index(words[i], ":") + 1), part, "[-/]")
        low[i] = part[1] + 0; high[i] = part[last - 1] + 0; protocol[i] = part[last]
      }
    }
    {
      port = $5; sub(/.*:/, "", port); port += 0
      for (i in low) if (port >= low[i] && port <= high[i] && $1 == protocol[i]) { $2 = words[i]; $3 = $4 = 0; print }
    }'
}

nat_rules() { "$1" -w -t nat -S 2>/dev/null; }

## Prints the ports that other machines could reach, and that no container publishes. A port of Swarm's ingress also gets "swarm:PORT",
## and one of Docker's proxy in a closed range only "proxy:PORT". One that the user's own rule translates gets "open:PORT".
## dockerd listens for itself, for the ingress, and for containers if it has no proxy. Only its rules tell which, so without them the port
## counts as a container's. The registrar cannot tell, because it may start after the container.
ports_of_programs() {
  owners=$(wanted_sockets -lntup) || return 1
  {
    case $owners$wanted in *'"dockerd"'* | *any:*) each_family nat_rules ;; esac
    printf '%s\n' "$owners"
  } | awk '
    $1 == "-N" && $2 == "DOCKER" { has_rules = 1 }
    $1 == "-A" && / -j DNAT / {
      split("", option)
      for (i = 3; i < NF; i++) option[$i] = $(i + 1)
      translates[$2, option["--dport"] "/" option["-p"]] = 1
      own = option["--dport"] option["--dports"]; gsub(/:/, "-", own)
      if ($2 !~ /^DOCKER/ && own ~ /^[1-9][-,0-9]*$/) printf "open:%s/%s ", own, option["-p"]
    }
    $2 ~ /^any:/ && /"docker-proxy"/ { sub(/.*:/, "", $5); printf "proxy:%s/%s ", $5, $1; next }
    $1 ~ /^(tcp|udp)$/ && $5 !~ /^\[?(::ffff:)?127\.|^\[?::1\]?:[0-9]+$/ && !/"docker-proxy"/ {
      of_dockerd = /"dockerd"/
      sub(/.*:/, "", $5)
      port = $5 "/" $1
      if (of_dockerd && (!has_rules || translates["DOCKER", port])) next
      printf "%s ", port
      if (of_dockerd && translates["DOCKER-INGRESS", port]) printf "swarm:%s ", port
    }'
}

docker_runs() { systemctl -q is-active docker.service snap.docker.dockerd.service; }

## Succeeds if a range is closed, and Docker has yet to start its containers. A request would start a Docker that was stopped on purpose.
is_stopped() { case $wanted in *any:*) ! docker_runs ;; *) return 1 ;; esac; }

## Prints those of the former words that begin with a pattern.
former_words() { printf '%s\n' "$former" | grep -oE "($1):[^ ]*"; }

## Prints the ports of the unlabeled containers for which Docker chooses. They change at a reboot, after which no registrar may run.
## If Docker is slow, or its containers outlive it, the last answer stands.
## systemd holds a request that meets a restart of Docker until the containers run, so the first attempts are short.
ports_of_unlabeled() {
  for seconds in 1 2 4 20 ''; do
    if is_stopped; then
      echo stopped
      if grep -qs '"live-restore" *: *true' /etc/docker/daemon.json; then former_words 'new|open'; else former_words new; fi
      return
    fi
    case $wanted in *ask:*) ;; *) return 0 ;; esac
    [ -n "$seconds" ] || { former_words 'new|open'; return; }
    published=$(timeout "$seconds" docker -H unix:///var/run/docker.sock ps --format '{{.ID}} {{.Ports}}') && break
  done
  printf '%s\n' "$wanted" | grep -o 'new:[^ ]*'
  printf '%s\n' "$published" | awk -v list=" $wanted " 'index(list, " ask:" $1 " ") {
    for (i = 2; i <= NF; i++) if (sub(/->[0-9-]*/, "", $i) && sub(/.*:/, "", $i) && sub(/,?$/, "", $i) && $i ~ /^[0-9-]+.(tcp|udp)$/) print "open:" $i
  }'
}

## Sets $taken. If the sockets cannot be read, any port may be a program's.
## ss reads the processes before the sockets, so a proxy that starts meanwhile has no owner, like a socket of the kernel. It reads twice.
find_taken() {
  former=$taken taken=''
  [ -n "$wanted" ] || return 0
  of_docker=$(ports_of_unlabeled)
  before=$(ports_of_programs) && { [ -z "$before" ] || after=$(ports_of_programs); } || before=$ALL_PORTS after=$ALL_PORTS
  for word in $before $of_docker; do
    case $word in stopped | new:* | open:*) ;; *) is_among "$word" "$after" || continue ;; esac
    is_among "$word" "$taken" || taken=$taken${taken:+ }$word
  done
}

## make_record WORDS: sets $record to the first line of both files. It names the kept ports too, so that it can say which are released.
make_record() { record="ports $1 end${kept_ports:+ of $kept_ports}"; }

## parse_record LINE: sets $parsed. Fails if the line is not that of the kept ports.
parse_record() { parse_ports "${1%% of *}" && { [ -z "$kept_ports" ] || [ "${1#* of }" = "$kept_ports" ]; }; }

## Sets $wanted and $taken. Fails if the state is missing, as after a reboot.
load_state() {
  { read -r line && read -r taken; } 2>/dev/null <"$state_file" && parse_record "$line" || return 1
  wanted=$parsed
}

save_state() { make_record "$wanted" && printf '%s\n' "$record" "$taken" 1<>"$state_file"; }

## Sets $parsed to the ports from before the reboot.
stored_ports() { read -r line 2>/dev/null <"$ports_file" && parse_record "$line"; }

## On a full disk, the file is overwritten in place, which needs no new block. Only its first line counts.
store_ports() {
  lasting=
  for word in $wanted; do case $word in now:* | new:*) ;; *) lasting=$lasting${lasting:+ }$word ;; esac done
  make_record "$lasting"
  if stored_ports && [ "$line" = "$record" ]; then return 0; fi
  write_file "$ports_file" echo "$record" 2>/dev/null ||
    { echo "$record" 1<>"$ports_file" && flush "$ports_file"; } || warn "Cannot write $ports_file."
}

## with_state COMMAND...: runs it while no other process changes the state or the rules.
with_state() (
  umask 077
  exec 9>>"$state_file"
  flock 9
  "$@"
)

## Sets $wanted and $taken, after a reboot from the stored ports.
recall_state() {
  load_state && return 0
  if stored_ports; then wanted=$parsed; else wanted=$kept_ports; fi
  find_taken
}

replace_state() { use labeled && save_state && write_rules >&2 && store_ports; }

restore_labeled_rules() { recall_state && replace_state; }

remove_state() {
  rm -f "$ports_file" "$state_file" "$state_file.script" "$state_file.list" "$state_file.taken" || return 1
  [ -p "$registrar_pipe" ] || return 0
  rm -f "$registrar_pipe"
  ## The two folders are empty if no registrar has run.
  rmdir "${registrar_pipe%/*}" "${registrar_pipe%/*/*}" 2>/dev/null || true
}
