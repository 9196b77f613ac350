/** Keeps a key that is merely missing from securing an existing cluster, as after a document has changed its format. Pure. */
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

/** The record that `destroy` leaves for a later run lists no files, and does not say whether the agent was secured. */
const hasAgentRecord = ({ workdir: { state } }: ReachableFacts, id: string): boolean =>
  state?.clusterId === id && (state.files.length > 0 || securedParts(state).length > 0);

const hasData = ({ volume }: ReachableFacts, id: string): boolean =>
  volume?.labels[CLUSTER_LABEL] === id && volume.hasRaftData !== false;

/** Returns the line of a document that gives it these parts. */
function lineFor(topology: Topology, secure: Secure): string {
  const written = writtenSecure(topology, secure);
  const parts = SECURE_PARTS.map((part) => `${part}: ${secure[part]}`);
  return `secure: ${typeof written === 'boolean' ? written : `{ ${parts.join(', ')} }`}`;
}

/**
 * Returns the blocker of a plan that would turn on a part of `secure` that the document leaves out; null if there is none. If only data
 * volumes are left, the cluster may have been secured, and a confirmation is enough.
 */
export function omissionIssue(topology: Topology, facts: Facts): PlanIssue | null {
  const hosts = Object.values(facts).filter((host) => host.reachable);
  const known = hosts.filter((host) => hasAgent(host, topology.id) || hasAgentRecord(host, topology.id));
  if (known.length === 0 && !hosts.some((host) => hasData(host, topology.id))) return null;
  const lacking = (topology.secureByOmission ?? []).filter(
    (part) => topology.secure[part] && !known.some((host) => hasPart(host, part)),
  );
  if (lacking.length === 0) return null;
  const asToday = secureWith((part) => topology.secure[part] && !lacking.includes(part));
  const isWhole = lacking.length === SECURE_PARTS.length;
  const keys = isWhole ? ['secure'] : lacking.map((part) => `secure.${part}`);
  const hint = msg`To secure it, write \`${lineFor(topology, topology.secure)}\`. To keep it as it is, write \`${lineFor(topology, asToday)}\`.`;
  if (known.length === 0)
    return {
      severity: 'confirm',
      code: 'secure-unstated',
      message: msg`The hosts still have data of this cluster, and no record of whether it was secured. This plan secures it because the document leaves out ${keys}, which cannot be undone`,
      hint: msg`If it was not secured and should stay so, write \`${lineFor(topology, asToday)}\`.`,
    };
  return {
    severity: 'blocker',
    code: 'secure-unstated',
    message: msg`This plan would secure the running cluster only because the document leaves out ${keys}. That restarts each agent three times, and cannot be undone`,
    hint: isWhole ? offering(hint, 'secure-on', 'secure-off') : offering(hint, 'secure-in-text'),
  };
}
