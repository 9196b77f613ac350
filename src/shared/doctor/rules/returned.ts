/** Faults that a recovery must repair first: servers that were declared lost and have returned, and an unfinished recovery. */
import { goneServers } from '../../live/rules/split.js';
import { needsRecovery, needsWipe } from '../../live/server-sets.js';
import type { LiveProblem } from '../../live/types.js';
import { hasReturned, WIPE_HINT } from '../../plan/cluster/gone.js';
import type { FindingCode } from '../codes.js';
import {
  atAgent,
  type Case,
  type CauseRule,
  hasOutage,
  ofAgents,
  ofServers,
  openProblems,
  running,
  saw,
} from './case.js';

/** Returns a test for the voters that a server lists after it has loaded a returned server's snapshot. */
const ofOldVoters =
  ({ hostOf }: Case, datacenter: string) =>
  ({ code, datacenter: own, node = '' }: LiveProblem): boolean =>
    code === 'node-missing' && own === datacenter && !hostOf.has(node);

/** The data directory names the node ID also while the agent rejects every token. Its other faults are only consequences. */
const returned: CauseRule = (c) =>
  running(c).map((agent) => {
    const gone = goneServers(c.evidence).get(agent.data?.nodeId ?? '');
    const ofAgent = ofAgents(c, [agent]);
    return (
      gone !== undefined &&
      agent.isServer &&
      atAgent(c, agent, {
        code: 'returned',
        message: hasReturned(gone),
        evidence: [saw(agent, `node-id: ${gone.id}`)],
        next: WIPE_HINT,
        explains: (problem) => problem.node === agent.node || ofAgent(problem),
      })
    );
  });

const disruptedBy = (c: Case, { datacenter }: LiveProblem): string[] =>
  c.datacenters.flatMap(({ name }) => ((datacenter || name) === name && hasOutage(c, name) ? name : []));

const disruption: CauseRule = (c) =>
  openProblems(c)
    .filter((one) => needsRecovery(one) && disruptedBy(c, one).length > 0)
    .map((problem) => {
      const { severity: _severity, hint, ...rest } = problem;
      const symptoms = disruptedBy(c, problem).flatMap((name) => [ofServers(c, name), ofOldVoters(c, name)]);
      return {
        ...rest,
        code: needsWipe(problem) ? 'returned' : 'work-unfinished',
        next: hint,
        evidence: [],
        explains: (one) => one === problem || symptoms.some((follows) => follows(one)),
      };
    });

const ABOUT_VOTERS: readonly FindingCode[] = ['not-joining', 'stale-peer', 'peer-address-changed'];

/** Drops a rule's findings on voters while they may be those of returned servers. A restart or a removal could then lose data. */
export const unlessDisrupted =
  (rule: CauseRule): CauseRule =>
  (c) => {
    const disrupted = c.problems.filter(needsRecovery).flatMap((one) => disruptedBy(c, one));
    return rule(c).filter(
      (one) => !(one && ABOUT_VOTERS.includes(one.code) && disrupted.includes(one.datacenter ?? '')),
    );
  };

export const RETURNED_RULES = [returned, disruption];
