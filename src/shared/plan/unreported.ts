/** Blocks the changes that depend on a setting that an agent does not report. Other changes are planned as usual. */
import { notReported, type ReportedPart, UNREPORTED_HINT } from '../consul/unreported.js';
import { freshTemplateOf, type SecretFile, templateOf, withNextKey } from '../desired/index.js';
import { type Message, msg } from '../text/index.js';
import { type Draft, phase } from './draft.js';
import type { ReachableFacts } from './facts.js';
import { digestAt } from './host/files.js';
import { traitsOf } from './step-kinds.js';

/** Returns whether a host's file has the final security settings, which stand in for the agent's own report. */
function isSettled({ options, rollOut }: Draft, secret: SecretFile, found: ReachableFacts): boolean {
  const have = digestAt(found, secret.path);
  const final = [templateOf(secret), freshTemplateOf(secret), withNextKey(templateOf(secret))];
  return (
    rollOut.change !== 'roll-out' &&
    have !== undefined &&
    final.some((template) => options.secrets?.digest(template) === have)
  );
}

/** Reports a blocker for each missing field that the plan depends on, and a note for the others. */
export const checkUnreported = phase((builder, draft) => {
  const { facts, nodes, membership, steps, topology } = draft;
  for (const found of Object.values(facts)) {
    if (!found.reachable || found.agent === undefined) continue;
    const { agent, host } = found;
    const all = notReported(agent, ['gossip', 'tls', 'acl', 'primary', 'raft']);
    if (all === undefined) continue;
    const blockers: Message[] = [];
    const need = (parts: readonly ReportedPart[], purpose: Message): void => {
      const missing = notReported(agent, parts);
      if (missing !== undefined) blockers.push(msg`${purpose}: ${missing}`);
    };
    const secret = nodes.find((node) => node.host === host)?.secret;
    if (secret !== undefined && !isSettled(draft, secret, found))
      need(
        secret.parts.map(({ part }) => part),
        msg`cannot change the security settings safely`,
      );
    const removesDatacenter = membership.leaving.some(
      ({ datacenter }) => !topology.datacenters.some(({ name }) => name === datacenter),
    );
    if (removesDatacenter && agent.acl?.enabled !== false)
      need(['acl', 'primary'], msg`cannot tell whether the removed datacenter is the primary`);
    if (agent.leader === '' && steps.some((step) => traitsOf(step).deletesData))
      need(['raft'], msg`cannot tell which server has the newest data`);
    const issue = { code: 'agent-unreadable', host } as const;
    for (const message of blockers)
      builder.issue({ ...issue, severity: 'blocker', message, hint: UNREPORTED_HINT });
    if (blockers.length === 0)
      builder.issue({ ...issue, severity: 'note', message: msg`${all}; this plan is not affected` });
  }
});
