import type { ErrorEnvelope } from '../../errors.js';
import { type Message, msg, nameList, suggest } from '../../text/index.js';
import { phase } from '../draft.js';
import type { HostFacts } from '../facts.js';

export const unfinishedAdoption = (cluster: string, hosts: readonly string[]): Message =>
  msg`The adoption of ${cluster} is not finished on ${nameList(hosts)}`;

export const FINISH_ADOPTION = msg`Continue it${suggest('adoption')}, or go back to the old agents${suggest('adoption-undo')}.`;

export const adoptionAdvice = (cluster: string, host: string): Message =>
  msg`${unfinishedAdoption(cluster, [host])}. ${FINISH_ADOPTION}`;

function isAdopting(cluster: string, found: HostFacts): boolean {
  const state = found.reachable ? found.workdir.state : undefined;
  return state?.clusterId === cluster && state.adopting === true;
}

/** Replaces the advice of a refusal during an adoption, when the host may run another agent than the document describes. */
export const duringAdoption = (
  { id, name }: { readonly id: string; readonly name: string },
  found: HostFacts,
  error: ErrorEnvelope,
): ErrorEnvelope =>
  error.code === 'conflict' && isAdopting(id, found)
    ? { ...error, hint: adoptionAdvice(name, found.host) }
    : error;

/** Blocks other plans during an adoption: the document does not describe the new agents yet. */
export const checkAdoption = phase((builder, { topology, facts }) => {
  const hosts = Object.values(facts).flatMap((found) => (isAdopting(topology.id, found) ? found.host : []));
  if (hosts.length > 0)
    builder.issue({
      severity: 'blocker',
      code: 'adoption-unfinished',
      message: unfinishedAdoption(topology.name, hosts),
      hint: FINISH_ADOPTION,
    });
});
