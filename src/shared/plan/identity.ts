/** Decides whether two plans are the same. No message is compared, so rewording one never changes an ID. */

import { digestOf } from '../digest.js';
import { oncePer } from '../memo.js';
import type { Topology } from '../topology/types.js';
import { REGISTRATION_CODES } from './capability-data/registrar.js';
import { EFFECT_CODES } from './continuity/codes.js';
import type { IssueCode } from './issue-codes.js';
import type { Plan, PlanIssue, Step } from './types.js';

/** The parts of a plan that identify it. A plan that was saved as JSON has them too. */
export interface PlanContent extends Omit<Plan, 'id' | 'issues' | 'steps'> {
  readonly issues: readonly Omit<PlanIssue, 'message' | 'hint'>[];
  readonly steps: readonly Pick<
    Step,
    'id' | 'host' | 'node' | 'risk' | 'needs' | 'startAfter' | 'turn' | 'action'
  >[];
}

/** Issues that depend on a timeout, on applications or on the computer that plans, and may be missing from the next plan although its steps are the same. */
const TRANSIENT: ReadonlySet<IssueCode> = new Set<IssueCode>([
  ...EFFECT_CODES,
  ...REGISTRATION_CODES,
  'containers-blocked',
  'host-unreachable',
  'private-chosen',
  'private-ports',
  'private-tunnel-closed',
  'image-unavailable',
  'work-unfinished',
  'application-services-stay',
  'dns-cut-off',
  'dns-names-end',
  'dns-port-wanted',
  'firewall-needs-restart',
  'network-overlap',
  'not-checked',
  'registrar-image-old',
  'revision-older',
  'revision-unknown',
  'secrets-reused',
  'cluster-missing',
]);

/** Returns the issues on which a plan's ID depends. */
export const lastingIssues = <Issue extends Pick<PlanIssue, 'code'>>(issues: readonly Issue[]): Issue[] =>
  issues.filter(({ code }) => !TRANSIENT.has(code));

/** Identifies an issue by its severity, code and subject. */
export const issueKey = ({
  severity,
  code,
  host,
  node,
  address,
}: Omit<PlanIssue, 'message' | 'hint' | 'scope'>): string =>
  JSON.stringify([severity, code, host, node, address]);

/** Mutes and expectations change no host, so they keep a saved plan valid. */
export const documentDigestOf = ({ expect: _expect, mute: _mute, ...deployed }: Topology): string =>
  digestOf(deployed);

const LONG_LIST = 32;

/**
 * Returns the ID of a plan: the digest of its inputs, its issues, its actions and their order.
 * A large plan is hashed in parts, because it may not fit in one string.
 */
export function planId(plan: PlanContent): string {
  const { version, kind, clusterId, documentDigest, factsDigest } = plan;
  const steps = plan.steps.map(({ id, host, node, risk, needs, startAfter, turn, action }) => [
    id,
    host,
    node,
    risk,
    needs,
    startAfter,
    turn,
    action,
  ]);
  const issues = [...new Set(lastingIssues(plan.issues).map(issueKey))].sort();
  // Steps of a large plan share long lists of steps to wait for.
  const fold = oncePer((list: object) => digestOf(list));
  const parts = steps.map((step) =>
    plan.large === true
      ? digestOf(step.map((part) => (Array.isArray(part) && part.length > LONG_LIST ? fold(part) : part)))
      : step,
  );
  return digestOf([version, kind, clusterId, documentDigest, factsDigest, issues, parts]);
}
