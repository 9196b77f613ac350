/** Bootstrap flags that differ from the document. Most have no effect on a running cluster, but those of a single server can split it. */
import { parseAgentCommand } from '../../consul/index.js';
import { msg } from '../../text/index.js';
import { lastSteps, type PlanBuilder } from '../builder.js';
import type { Draft } from '../draft.js';
import { apiElsewhere } from '../host/successor.js';
import type { Datacenter, NodeWork } from '../host/work.js';
import { openAmong } from '../open-work/rules.js';
import { runsServer } from '../server-data.js';
import type { PlanIssue } from '../types.js';
import { addReplacements, atOnceBy } from './rolling.js';
import { addQuorum } from './steps.js';

const electsItself = (command: readonly string[] = []): boolean =>
  parseAgentCommand(command).some(
    ({ name, value }) =>
      (name === 'bootstrap' && value !== 'false') || (name === 'bootstrap-expect' && value === '1'),
  );

const hasFlagsOfSingleServer = ({ node, existing }: NodeWork): boolean =>
  electsItself(existing?.command) && !electsItself(node.container.command);

const becomesServer = ({ node, existing }: NodeWork): boolean =>
  node.role === 'server' && (existing === undefined || !runsServer(existing));

/** The apply that added a server may have ended before its last step. */
const wasInterrupted = ({ facts }: NodeWork): boolean =>
  openAmong(facts.work ?? []).some(({ operation }) => operation === 'apply');

/** Without a named volume, a server returns with another ID, and two servers would then have no quorum. */
const canBeRecreated = ({ node }: NodeWork): boolean =>
  node.volume !== undefined && apiElsewhere(node).length === 0;

function noteOf(work: NodeWork): PlanIssue {
  const { node, host } = work.node;
  const note = { severity: 'note', code: 'at-next-re-creation', host } as const;
  if (hasFlagsOfSingleServer(work))
    return {
      ...note,
      message: msg`${node} still has the bootstrap flags of a single server. If it loses its data before its container is next recreated, it starts a second, empty cluster`,
      hint: msg`Any change that recreates the container corrects the flags, such as another logLimit in the document.`,
    };
  return {
    ...note,
    harmless: true,
    message: msg`${node}: the bootstrap flags differ from the document; this has no effect until the container is next recreated`,
  };
}

/** Recreates a server after all steps so far: only then do the resolvers know the new servers, which answer while it is stopped. */
function addCorrection(builder: PlanBuilder, draft: Draft, { works }: Datacenter, first: NodeWork): void {
  const allVote = addQuorum(builder, works, lastSteps(builder));
  addReplacements(builder, [{ ...first, need: 'replace' }], 'led', atOnceBy(draft.topology), [allVote]);
}

/** Corrects the flags of the first server when its datacenter gains another. No other plan stops an agent for its flags alone. */
export function settleBootstrapFlags(builder: PlanBuilder, draft: Draft): void {
  for (const datacenter of draft.datacenters) {
    const { works, leadership, away } = datacenter;
    const grows = works.some(becomesServer);
    const canStopServer = leadership === 'led' && away.length === 0 && draft.rollOut.change !== 'roll-out';
    for (const work of works.filter(({ need }) => need === 'later')) {
      const isRisky = hasFlagsOfSingleServer(work);
      const isDue = isRisky && (grows || wasInterrupted(work));
      if (isDue && canStopServer && canBeRecreated(work)) addCorrection(builder, draft, datacenter, work);
      // A new server changes the flags of every agent.
      else if (isRisky || !grows) builder.issue(noteOf(work));
    }
  }
}
