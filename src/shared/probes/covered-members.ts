/** Docker networks that cover the addresses of other members. Docker avoids only the host's own subnets, not the rest of its provider's. Pure. */
import { firstOf, type Message, msg } from '../text/index.js';

export interface CoveringNetwork {
  readonly network: string;
  readonly subnet: string;
  /** The hosts whose addresses it covers. */
  readonly hosts: readonly string[];
}

const DEFAULT_NETWORK = 'bridge';

export const coveringText = (
  host: string,
  { network, subnet, hosts }: CoveringNetwork,
): { message: Message; hint: Message } => ({
  message: msg`${host} cannot reach ${firstOf(hosts)}, because its Docker network ${network} has taken the addresses ${subnet}`,
  hint:
    network === DEFAULT_NETWORK
      ? msg`Set bip in Docker’s daemon.json on that host to an unused network, and restart Docker.`
      : msg`Remove that network, and create it again with another subnet. To keep new networks away, set default-address-pools in Docker’s daemon.json.`,
});
