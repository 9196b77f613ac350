#!/usr/bin/env bash
# Makes the kernel kill an application before the agent, the resolver or the registrar when memory runs out. Docker's own option for this
# keeps a container from starting on a host without CAP_SYS_RESOURCE.

# Docker's daemon has the same value.
oom_score_adj=-500

# The name of the process would not do: where dumb-init interprets the entrypoint, as in Consul's image, it is that of the script.
is_init() {
  local program=''
  IFS= read -r -d '' program <"/proc/$1/cmdline"
  case ${program##*/} in dumb-init | docker-init | tini) ;; *) return 1 ;; esac
}

# lower_oom_score CONTAINER PROCESS: changes a container's first process and, below each init, the program that this has started. That is
# its first child: later ones are orphans, such as those of a "docker exec". Where the host forbids the change, nothing happens.
lower_oom_score() {
  local process=$2 groups='' score child=''
  # The ID of a process that has ended can belong to another by now.
  IFS= read -r -d '' groups <"/proc/$process/cgroup"
  [[ $groups == *"$1"* ]] && read -r score <"/proc/$process/oom_score_adj" || return 0
  ((score <= oom_score_adj)) || echo "$oom_score_adj" >"/proc/$process/oom_score_adj"
  is_init "$process" || return 0
  read -r child _ <"/proc/$process/task/$process/children"
  [ -z "$child" ] || lower_oom_score "$1" "$child"
} 2>/dev/null
