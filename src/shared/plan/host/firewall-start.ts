/** When a firewall that Raftyard has stopped starts again. Pure. */

import type { DesiredNode } from '../../desired/types.js';
import { withRestartWarning } from '../../text/docker-restart.js';
import { keepCase, msg, nameList } from '../../text/index.js';
import type { ReachableFacts } from '../facts.js';
import type { PlanIssue } from '../types.js';
import { busyWith } from './engine-restart.js';

/** Returns whether a plan starts the firewall that an earlier apply has stopped. */
export const startsFirewall = (
  node: DesiredNode,
  { firewall, workdir: { state } }: ReachableFacts,
): boolean =>
  node.firewall.mode === 'open' &&
  state?.firewallDisabled === true &&
  state.firewallBefore?.active === true &&
  !firewall.active;

/** Returns the issue of a start of firewalld that needs a restart of Docker: a blocker on a busy host that the document spares. */
export function startIssue(facts: ReachableFacts): PlanIssue | null {
  if (facts.ignoresFirewalld !== true) return null;
  const busy = busyWith(facts);
  const issue = { code: 'firewall-needs-restart', host: facts.host } as const;
  if (busy.length === 0)
    return {
      ...issue,
      severity: 'warning',
      message: msg`Once firewalld runs, it can cut containers off from other machines until Docker restarts`,
      hint: withRestartWarning(msg`Afterwards, run \`systemctl restart docker\` on the host.`),
    };
  return {
    ...issue,
    severity: 'blocker',
    message: keepCase(
      msg`firewalld stays off, because it could cut containers off from other machines until Docker restarts, and the host is busy with ${nameList(busy)}`,
    ),
    hint: withRestartWarning(
      msg`When the containers can be interrupted, run \`systemctl enable --now firewalld && systemctl restart docker\` on the host. Then run this command again.`,
    ),
  };
}
