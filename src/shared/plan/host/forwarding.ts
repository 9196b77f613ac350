/** Warns of a host whose packet filter cuts off its containers. The agents use the host's network, so an apply still works. Pure. */
import { forwardingText } from '../../probes/forwarding.js';
import { phase } from '../draft.js';

export const checkForwarding = phase((builder, { nodes, facts }) => {
  for (const { host } of nodes) {
    const found = facts[host];
    const filter = found?.reachable === true ? found.forwardFilter : undefined;
    if (filter !== undefined)
      builder.issue({
        severity: 'warning',
        code: 'forwarding-blocked',
        host,
        ...forwardingText(host, filter),
      });
  }
});
