/** Shell code that finds the host's DNS servers where no plan is made. A test compares its choice with the plan's. */
import { functionsText } from '../../../shell/program.js';
import { INNER_ADDRESS } from '../document/inner-address.js';
import SERVERS_AWK from './host-servers.awk?raw';
import HOST_SERVERS from './host-servers.sh?raw';
import { DNSMASQ_FILES, MAX_UPSTREAM } from './resolver.js';

export { HOST_SERVERS };

/** Lists the servers that systemd-resolved asks. */
export const UPLINK_FILE = '/run/systemd/resolve/resolv.conf';

export const HOST_SERVERS_VALUES = {
  inner_address: INNER_ADDRESS,
  uplink_file: UPLINK_FILE,
  dnsmasq_files: DNSMASQ_FILES,
  max_upstream: MAX_UPSTREAM,
  servers_awk: SERVERS_AWK,
};

/** Defines `host_servers`, with its values. */
export const HOST_SERVERS_FUNCTION = functionsText(HOST_SERVERS_VALUES, HOST_SERVERS);
