/** Plans to abandon an unfinished recovery, and says what remains of it. */
import type { PlanBuilder } from '../../plan/builder.js';
import { changeableBlockers } from '../../plan/host/issues.js';
import { type Message, msg, suggest } from '../../text/index.js';
import { type Begun, hasList, type RecoveryValues } from './begun.js';
import { addAbandonment } from './steps.js';

export function abandonRecoveries(
  builder: PlanBuilder,
  begun: readonly Begun[],
  open: RecoveryValues | undefined,
): void {
  const remains = (message: Message): void =>
    builder.issue({ severity: 'confirm', code: 'recovery-abandoned', message });
  if (begun.length === 0 && open === undefined)
    builder.issue({
      severity: 'note',
      code: 'recovery-abandoned',
      message: msg`No reachable server has an unfinished recovery.`,
    });
  for (const { host, name } of open?.volumes ?? [])
    remains(msg`The volume ${name} on ${host} may still have the data of a server that was declared lost`);
  for (const one of begun) {
    const { datacenter, survivors } = one.recovery;
    if (one.canFinish && one.present.some(hasList)) {
      builder.issue({
        severity: 'blocker',
        code: 'recovery-unfinished',
        message: msg`some servers of ${datacenter} already use the new peer list, so the others cannot keep the old one`,
        hint: msg`Finish the recovery${suggest('recover')}. If a server can no longer start, confirm that it is gone${suggest('gone')}.`,
      });
      continue;
    }
    remains(
      one.tookEffect
        ? msg`The recovery of ${datacenter} has taken effect, and is not undone. Its Raft log remains unchecked, and revoked tokens may be valid again`
        : msg`${datacenter} keeps its current voters, and has a leader only while most of them run. Any copies named raft-before-* stay in the servers’ data directories`,
    );
    const away = survivors.flatMap(({ node }) =>
      one.present.some((server) => server.node.node === node) ? [] : node,
    );
    if (away.length > 0)
      remains(
        msg`A peer list may remain on ${away}, which cannot be checked now. Check the status before you start a server there`,
      );
    for (const { node, found } of one.present)
      for (const issue of changeableBlockers(node, found)) builder.issue(issue);
    addAbandonment(builder, one);
  }
}
