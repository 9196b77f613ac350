/** Tests the path from a resolver to its upstream servers. It runs on the host, because containers use UDP and SSH forwards only TCP. */
import { queryBytes } from '../../../shared/capabilities/dns/desired/query-bytes.js';
import { RESOLVER_OWN_NAME } from '../../../shared/capabilities/dns/desired/resolver.js';
import { INNER_ADDRESS } from '../../../shared/capabilities/dns/document/inner-address.js';
import type { Gap } from '../../../shared/reading.js';
import { quote } from '../../../shared/shell/quote.js';
import { msg } from '../../../shared/text/index.js';
import type { Sections } from '../../host/script-sections.js';

/**
 * It asks for the root zone, which discloses no name. NOERROR and NXDOMAIN count as answers. The host's servers come first, so that a closed
 * network delays `status` by at most a second. A resolver that does not even answer its own name has another problem. That is
 * tested before and after the second try, because the watchdog may restart a hung resolver meanwhile.
 */
const PROBE = `ask() {
  printf "\${3:-$root}" >&3 && flags=$(timeout "$2" dd bs=4 count=1 <&3 | od -An -tx1) && [[ $flags = *[03] ]]
} 3<>"/dev/udp/$1/53"
root='${queryBytes('.', 'NS')}'
read -r _ < <(while read -r key server _ || [ -n "$key" ]; do
  if [ "$key" = nameserver ]; then ask "$server" 1 && echo & fi
done </etc/resolv.conf) || exit 0
is_down() { ! ask ${INNER_ADDRESS} 1 '${queryBytes(RESOLVER_OWN_NAME, 'A')}'; }
ask ${INNER_ADDRESS} 4 || is_down || ask ${INNER_ADDRESS} 2 || is_down || echo upstream=fails`;

export const UPSTREAM_SCRIPT = `{ command -v timeout >/dev/null && BASH_ENV= bash --norc -c ${quote(PROBE)}; } </dev/null 2>/dev/null || echo upstream=untested
`;

/** Returns whether the host gets answers that its resolver does not, and the gap if that is unknown. */
export function upstreamResult(all: Sections): { readonly fails: boolean; readonly gap?: Gap } {
  const [result] = all.get('upstream') ?? [];
  const reason = msg`the test of the upstream DNS servers needs bash and timeout on the host`;
  return {
    fails: result === 'fails',
    ...(result === 'untested' && { gap: { cause: 'unsupported', reason } }),
  };
}
