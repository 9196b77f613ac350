/** Shell code that finds the host's DNS servers where no plan is made. A test compares its choice with the plan's. */
import { INNER_ADDRESS } from '../document/inner-address.js';
import { DNSMASQ_SERVERS, MAX_UPSTREAM } from './resolver.js';

/** Lists the servers that systemd-resolved asks. */
export const UPLINK_FILE = '/run/systemd/resolve/resolv.conf';

/**
 * Defines `host_servers SOURCE BRIDGE FILE`, which prints the servers on one line. SOURCE is `host` or `stub`, BRIDGE is the resolver's address,
 * and FILE is our file for systemd-resolved.
 */
export const HOST_SERVERS_FUNCTION = String.raw`host_servers() {
  { grep -Hs -e '^nameserver' -e '^DNS=' "$3" /etc/resolv.conf ${UPLINK_FILE} || true; ${DNSMASQ_SERVERS} || true; } |
    awk -v source="$1" -v bridge="$2" '
      function ours(a) { return a == bridge || a == "${INNER_ADDRESS}" }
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
        for (i = 1; i <= n && count < ${MAX_UPSTREAM}; i++) {
          a = all[i]
          if (usable(a) && !ours(a) && (loopback || a !~ /^127\.|^[0:]*:0*1$/) && !seen[a]++) printf "%s%s", count++ ? " " : "", a
        }
      }
      sub(/^server=/, "") { sub(/#53$/, "", $1); if (ours($1)) loops = 1; next }
      sub(/^[^:]*:DNS=/, "") { if (sub(/:.*/, "")) own = $1; next }
      { uplink = index($0, "${UPLINK_FILE}") == 1; sub(/^[^:]*:/, ""); sub(/[#;\r].*/, "") }
      $1 == "nameserver" {
        servers[uplink] = servers[uplink] " " tolower($2)
        if (ours($2) && !(uplink && $2 == own)) loops = 1
        if (!uplink && $2 ~ /^127\.0\.0\.5[34]$/) resolved = 1
      }
      END {
        if (source == "stub" && !loops) take(servers[0], 1)
        else take((resolved ? servers[1] : "") servers[0], 0)
      }'
}`;
