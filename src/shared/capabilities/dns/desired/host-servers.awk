# Chooses the resolver's upstream servers from the lines that host_servers collects, and prints them on one line.
# Variables: source (host or stub), bridge and inner (the resolver's addresses), uplink_file, and most (the limit of CoreDNS).

function ours(a) { return a == bridge || a == inner }

# CoreDNS does not start with a malformed address, and a link-local IPv6 address needs an interface.
function usable(a,  part, n, i) {
  if (a !~ /:/) {
    n = split(a, part, ".")
    for (i = 1; i <= n; i++) if (part[i] !~ /^(0|[1-9][0-9]*)$/ || part[i] + 0 > 255) return 0
    return n == 4
  }
  if (a ~ /[^0-9a-f:]|[^:][^:][^:][^:][^:]|:::|::.*::|^:[^:]|[^:]:$|^fe[89ab][^:]:/) return 0
  n = gsub(/[^:]+/, "x", a)
  return a ~ /::/ ? n < 8 : n == 8
}

function take(list, loopback,  all, n, i, a) {
  n = split(list, all, " ")
  for (i = 1; i <= n && count < most; i++) {
    a = all[i]
    if (usable(a) && !ours(a) && (loopback || a !~ /^127\.|^[0:]*:0*1$/) && !seen[a]++) printf "%s%s", count++ ? " " : "", a
  }
}

# dnsmasq forwards every name to this server.
sub(/^server=/, "") { sub(/#53$/, "", $1); if (ours($1)) loops = 1; next }

# Our file gives systemd-resolved this server. With a port, it answers only the names of Consul.
sub(/^[^:]*:DNS=/, "") { if (sub(/:.*/, "")) own = $1; next }

{ uplink = index($0, uplink_file) == 1; sub(/^[^:]*:/, ""); sub(/[#;\r].*/, "") }

$1 == "nameserver" {
  servers[uplink] = servers[uplink] " " tolower($2)
  if (ours($2) && !(uplink && $2 == own)) loops = 1
  if (!uplink && $2 ~ /^127\.0\.0\.5[34]$/) resolved = 1
}

END {
  if (source == "stub" && !loops) take(servers[0], 1)
  else take((resolved ? servers[1] : "") servers[0], 0)
}
