/** Shell code for an upstream name server on a practice host, so that no query of a test or benchmark leaves the range. */
import { readFileSync } from 'node:fs';

/** The name that the server knows by default, and its address. */
export const OUTSIDE_NAME = 'outside.example';
export const OUTSIDE_ADDRESS = '192.0.2.80';

const PROGRAM = '/root/outside.py';
const LOG = '/var/log/outside-dns.log';

const asArguments = (records) =>
  Object.entries(records)
    .map((pair) => pair.join('='))
    .join(' ');

/** Starts the server on one address of a host. As a systemd unit, it outlives the SSH session. */
export const startOutside = (
  address,
  records = { [OUTSIDE_NAME]: OUTSIDE_ADDRESS },
) => `cat > ${PROGRAM} <<'EOF'
${readFileSync(new URL('upstream.py', import.meta.url), 'utf8')}EOF
systemd-run -q --collect --unit outside-dns python3 ${PROGRAM} ${address} ${LOG} ${asArguments(records)}
! systemctl is-active -q firewalld || firewall-cmd -q --add-port=53/udp --add-port=53/tcp`;

/** Prints each name that the server was asked, once, and empties its log. */
export const TAKE_OUTSIDE_LOG = `sort -u ${LOG} && : > ${LOG}`;

export const STOP_OUTSIDE = `systemctl stop outside-dns 2>/dev/null; rm -f ${PROGRAM} ${LOG}`;
