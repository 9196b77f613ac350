/**
 * With its nftables backend, Docker adds no rules to iptables, whose chain FORWARD still sees the containers' traffic. ufw gives that chain
 * the policy DROP, and so did Docker's earlier backend. https://docs.docker.com/engine/network/firewall-nftables/
 */
import { type Message, msg } from '../text/index.js';

/** What keeps the policy that drops the traffic of a host's containers. */
export const FORWARD_FILTERS = ['ufw', 'iptables'] as const;
export type ForwardFilter = (typeof FORWARD_FILTERS)[number];

const REPAIRS: Readonly<Record<ForwardFilter, Message>> = {
  ufw: msg`Run \`ufw default allow routed\` as root on that host.`,
  iptables: msg`Run \`iptables -P FORWARD ACCEPT\` as root on that host, and also change any file that sets the policy at boot.`,
};

export const forwardingText = (host: string, filter: ForwardFilter): { message: Message; hint: Message } => ({
  message: msg`Containers on ${host} are cut off from other machines: Docker uses nftables, and the FORWARD policy of iptables is DROP`,
  hint: msg`${REPAIRS[filter]} If the host must not route between its other networks, accept only Docker’s bridges in that chain instead.`,
});
