/** Warns of a host whose packet filter cuts off its containers, or whose Docker networks cut it off from other members. Pure. */
import { coveringText } from '../../probes/covered-members.js';
import { forwardingText } from '../../probes/forwarding.js';
import { phase } from '../draft.js';

export const checkForwarding = phase((builder, { nodes, facts }) => {
  for (const { host } of nodes) {
    const found = facts[host];
    if (found?.reachable !== true) continue;
    const { forwardFilter: filter, covering = [] } = found;
    for (const network of covering)
      builder.issue({ severity: 'warning', code: 'network-overlap', host, ...coveringText(host, network) });
    // The agents use the host's network, so an apply still works.
    if (filter !== undefined)
      builder.issue({
        severity: 'warning',
        code: 'forwarding-blocked',
        host,
        ...forwardingText(host, filter),
      });
  }
});
