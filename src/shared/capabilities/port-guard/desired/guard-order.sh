# Orders the guard's service, $unit, after the host's firewalls, which flush rules when they start. The service precedes the network or
# Docker, and a firewall may follow them. With After=, that would be a cycle, which systemd ends by leaving out one of its units at boot.
: "${unit:?}"

firewalls='firewalld ufw nftables iptables ip6tables netfilter-persistent'

## Prints the guard's service, and every unit that systemd starts only after it.
followers() {
  found=$unit known=
  while [ "$found" != "$known" ]; do
    known=$found
    # shellcheck disable=SC2086
    found=$({ printf '%s\n' "$known" && systemd_list Before $known; } | sort -u)
  done
  printf '%s\n' "$found"
}

## Prints the firewalls that systemd is starting, or is about to start.
starting_firewalls() {
  queued=$(systemctl list-jobs --full --no-legend)
  for name in $firewalls; do
    case $queued in *" $name.service "*) echo "$name.service" ;; esac
  done
}

## Waits up to a minute for the firewalls that do not wait for the guard. The watch repairs what a later one flushes.
await_firewalls() {
  [ -n "$(starting_firewalls)" ] || return 0
  later=$(followers)
  for _ in $(seq 120); do
    starting_firewalls | grep -qvxF -e "$later" || return 0
    sleep 0.5
  done
  warn 'A firewall is still starting.'
}
