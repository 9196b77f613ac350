/** Repairs that need only the API. Each removes something, so the user must name it. */
import { visibleIn } from '../../reading.js';
import { msg } from '../../text/index.js';
import { byCommands, byOperation, type Repairer } from './site.js';

export const forceLeave: Repairer = ({ targets, names, hasLeader, managed, evidence }) => {
  const members = targets.length > 0 ? targets : names;
  const planned = evidence.datacenters.flatMap((one) => one.planned ?? []);
  // The document's own nodes are started, or removed from it.
  if (managed && planned.some(({ name }) => members.includes(name))) return undefined;
  if (members.length === 0 || !hasLeader) return undefined;
  return byOperation(msg`Remove the failed member ${members}`, { kind: 'force-leave', members }, members);
};

export const deregister: Repairer = (site) => {
  const { finding, evidence } = site;
  const { instances = [] } = finding;
  if (instances.length === 0) return undefined;
  const ids = [...new Set(instances.map(({ id }) => id))];
  const title = msg`Deregister ${instances.map(({ node, id }) => msg`${id} on ${node}`)}`;
  // Removed from the catalog alone, an instance is registered again by its agent.
  const asked = evidence.address && visibleIn(evidence.address.agent)?.name;
  const elsewhere = [...new Set(instances.map(({ node }) => node))].filter(
    (node) =>
      (evidence.address === undefined ? site.agent(node) === undefined : node !== asked) &&
      site.members.some(({ name, status }) => name === node && status === 'alive'),
  );
  return elsewhere.length > 0
    ? byCommands(
        title,
        [],
        [msg`Only their own agent can deregister them. Run doctor with the address or host of ${elsewhere}.`],
      )
    : byOperation(title, { kind: 'deregister', instances }, ids);
};

export const deregisterNode: Repairer = ({ finding: { node }, hasLeader }) =>
  node === undefined || !hasLeader
    ? undefined
    : byOperation(
        msg`Remove the outdated entry of ${node} from the catalog`,
        { kind: 'deregister-node', node },
        [node],
        [msg`Its sessions end, and its agent registers it again. Only if no other agent has this name.`],
      );

export const destroySession: Repairer = ({ targets: sessions }) =>
  sessions.length === 0
    ? undefined
    : byOperation(msg`Destroy the session ${sessions}`, { kind: 'destroy-session', sessions }, sessions, [
        msg`Only if its program has ended: another one can then take the lock.`,
      ]);
