import type { DesiredNode } from '../../desired/types.js';
import type { ReachableFacts } from '../facts.js';

/** Returns whether a plan starts the firewall that an earlier apply has stopped. */
export const startsFirewall = (
  node: DesiredNode,
  { firewall, workdir: { state } }: ReachableFacts,
): boolean =>
  node.firewall.mode === 'open' &&
  state?.firewallDisabled === true &&
  state.firewallBefore?.active === true &&
  !firewall.active;
