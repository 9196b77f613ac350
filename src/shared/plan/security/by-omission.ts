/** Keeps a key that is merely missing from securing a running cluster, as after a document has changed its format. Pure. */
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { msg, offering } from '../../text/index.js';
import {
  SECURE_PARTS,
  type Secure,
  type SecurePart,
  secureWith,
  writtenSecure,
} from '../../topology/secure-parts.js';
import type { Topology } from '../../topology/types.js';
import type { AgentFacts, Facts, ReachableFacts } from '../facts.js';
import { securedParts } from '../host/steps.js';
import type { PlanIssue } from '../types.js';

const IS_REPORTED: Readonly<Record<SecurePart, (agent: AgentFacts) => boolean>> = {
  gossip: ({ gossip }) => gossip?.encrypted === true,
  tls: ({ tls }) => tls?.configured === true,
  acl: ({ acl }) => acl?.enabled === true,
};

/** A host records a part before the first round of restarts, so an interrupted rollout has it too. */
const hasPart = ({ workdir, agent }: ReachableFacts, part: SecurePart): boolean =>
  securedParts(workdir.state).includes(part) || (agent !== undefined && IS_REPORTED[part](agent));

/** A stopped agent counts if its host has a record, which says whether it is secured. */
const hasAgent = ({ workdir, agent, containers }: ReachableFacts, id: string): boolean =>
  agent !== undefined ||
  (workdir.state !== undefined && containers.some(({ labels }) => labels[CLUSTER_LABEL] === id));

/** Returns the line of a document that gives it these parts. */
function lineFor(topology: Topology, secure: Secure): string {
  const written = writtenSecure(topology, secure);
  const parts = SECURE_PARTS.map((part) => `${part}: ${secure[part]}`);
  return `secure: ${typeof written === 'boolean' ? written : `{ ${parts.join(', ')} }`}`;
}

/** Returns the blocker of a plan that would turn on a part of `secure` that the document leaves out; null if there is none. */
export function omissionBlocker(topology: Topology, facts: Facts): PlanIssue | null {
  const running = Object.values(facts).flatMap((host) =>
    host.reachable && hasAgent(host, topology.id) ? [host] : [],
  );
  if (running.length === 0) return null;
  const lacking = (topology.secureByOmission ?? []).filter(
    (part) => topology.secure[part] && !running.some((host) => hasPart(host, part)),
  );
  if (lacking.length === 0) return null;
  const asToday = secureWith((part) => topology.secure[part] && !lacking.includes(part));
  const isWhole = lacking.length === SECURE_PARTS.length;
  const keys = isWhole ? ['secure'] : lacking.map((part) => `secure.${part}`);
  const hint = msg`To secure it, write \`${lineFor(topology, topology.secure)}\`. To keep it as it is, write \`${lineFor(topology, asToday)}\`.`;
  return {
    severity: 'blocker',
    code: 'secure-unstated',
    message: msg`This plan would secure the running cluster only because the document leaves out ${keys}. That restarts each agent three times, and cannot be undone`,
    hint: isWhole ? offering(hint, 'secure-on', 'secure-off') : offering(hint, 'secure-in-text'),
  };
}
