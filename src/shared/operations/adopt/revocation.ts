/** Plans the revocation of the ACL tokens that only Raftyard and its containers used, once the old agents are back. Pure. */

import { DESIRED_PARTS } from '../../desired/capabilities.js';
import {
  agentToken,
  formerToken,
  primaryDatacenter,
  READ_TOKEN,
  REPLICATION_TOKEN,
  WRITE_TOKEN,
} from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import type { PlanBuilder } from '../../plan/builder.js';
import { tokensSeen } from '../../plan/security/seen.js';
import { revocationWords } from '../../plan/security/tokens.js';
import { type Message, msg } from '../../text/index.js';
import type { Cluster } from './steps.js';

/** Never the management token, without which the user may be locked out, nor those of applications, registrars and Prometheus. */
function unusedAfterUndo(nodes: readonly DesiredNode[]): string[] {
  const ofTimer = DESIRED_PARTS['scheduled-snapshots'].nodeToken;
  return [
    READ_TOKEN,
    WRITE_TOKEN,
    REPLICATION_TOKEN,
    ...nodes.flatMap(({ node }) => [agentToken(node), ...(ofTimer ? [ofTimer.nameOn(node)] : [])]),
  ].flatMap((name) => [name, formerToken(name)]);
}

const staysValid = (builder: PlanBuilder, message: Message): void =>
  builder.issue({
    severity: 'warning',
    code: 'adoption-token',
    message,
    hint: msg`Their descriptions begin with “Raftyard:”. Delete those that you do not need with consul acl token delete.`,
  });

/**
 * @param inOldFiles names of the stored tokens that an old agent's configuration contains; undefined if one could not be read
 * @returns the last steps
 */
export function addRevocation(
  builder: PlanBuilder,
  { topology, nodes, facts }: Cluster,
  inOldFiles: readonly string[] | undefined,
  needs: readonly string[],
): readonly string[] {
  const primary = primaryDatacenter(topology);
  const server = nodes.find(({ role, datacenter }) => role === 'server' && datacenter === primary);
  if (!topology.secure.acl || server === undefined) return needs;
  const found = tokensSeen(facts)?.tokens;
  if (found === undefined) {
    staysValid(builder, msg`Raftyard’s ACL tokens stay valid, because Consul’s tokens cannot be read`);
    return needs;
  }
  const tokens = unusedAfterUndo(nodes).filter((name) => {
    const token = found[name];
    // Whoever added permissions to a token uses it. One that the store lacks cannot be looked for in the old files.
    const isAsCreated =
      token?.stored === true &&
      token.links === undefined &&
      token.policies.every((one) => one.startsWith('raftyard-'));
    return isAsCreated && inOldFiles?.includes(name) === false;
  });
  const kept = Object.keys(found)
    .filter((name) => !tokens.includes(name))
    .sort();
  if (kept.length > 0)
    staysValid(
      builder,
      inOldFiles === undefined
        ? msg`These ACL tokens stay valid, because an old agent’s configuration cannot be read, and may use them: ${kept}`
        : msg`These ACL tokens stay valid, because something may still use them: ${kept}`,
    );
  if (tokens.length === 0) return needs;
  return [
    builder.lane(server).add({ kind: 'acl-token-remove', tokens }, { ...revocationWords(tokens), needs }),
  ];
}
