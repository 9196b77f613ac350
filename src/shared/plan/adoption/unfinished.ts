import { msg, nameList, suggest } from '../../text/index.js';
import { phase } from '../draft.js';

/** Blocks other plans during an adoption: the document does not describe the new agents yet. */
export const checkAdoption = phase((builder, { topology, facts }) => {
  const hosts = Object.values(facts).flatMap((found) => {
    const state = found.reachable ? found.workdir.state : undefined;
    return state?.clusterId === topology.id && state.adopting === true ? [found.host] : [];
  });
  if (hosts.length > 0)
    builder.issue({
      severity: 'blocker',
      code: 'adoption-unfinished',
      message: msg`The adoption of ${topology.name} is not finished on ${nameList(hosts)}`,
      hint: msg`Continue it${suggest('adoption')}, or go back to the old agents${suggest('adoption-undo')}.`,
    });
});
