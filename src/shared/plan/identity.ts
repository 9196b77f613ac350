/** Decides whether two plans are the same. No message is compared, so rewording one never changes an ID. */

import { releasedText } from '../desired/released-text.js';
import { digestOf, sha256Hex } from '../digest.js';
import { oncePer } from '../memo.js';
import type { Topology } from '../topology/types.js';
import { REGISTRATION_CODES } from './capability-data/registrar.js';
import { EFFECT_CODES } from './continuity/codes.js';
import type { IssueCode } from './issue-codes.js';
import type { Plan, PlanIssue, Step, StepKind } from './types.js';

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
  // Releases gave this another severity.
  'no-snapshot-timer',
  // Plans that record no build lack these. A new code needs no entry.
  'application-services-stay',
  'dns-cut-off',
  'dns-names-end',
  'dns-port-wanted',
  'firewall-needs-restart',
  'keyring-queued',
  'api-reload-gap',
  'ipv6-containers',
  'listen-loopback',
  'not-checked',
  'resolver-loopback-name',
  'resolver-unwatched',
  'revision-older',
  'revision-unknown',
  'secrets-reused',
  'cluster-missing',
  'wal-not-in-document',
  'registrar-image-old',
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

export type Rewording = (text: string) => string;

/** Returns the steps' actions with their scripts in another wording, and with its digests in the hosts' records. */
export function rewordedActions(steps: PlanContent['steps'], reword: Rewording): Step['action'][] {
  const digests = new Map<string, string>();
  // Many hosts get the same scripts.
  const texts = new Map<string, string>();
  const rewordedOnce = (content: string): string => {
    const digest = sha256Hex(content);
    const known = texts.get(digest);
    if (known !== undefined) return known;
    const text = reword(content);
    texts.set(digest, text);
    if (text !== content) digests.set(digest, sha256Hex(text));
    return text;
  };
  const reworded = steps.map(({ action }): Step['action'] => {
    if (action.kind === 'snapshot-timer' && typeof action.revoke === 'string')
      return { ...action, revoke: reword(action.revoke) };
    if ((action.kind !== 'file' && action.kind !== 'host-resolver') || typeof action.content !== 'string')
      return action;
    return { ...action, content: rewordedOnce(action.content) };
  });
  const recorded = <File extends { readonly sha256: string }>(file: File): File => ({
    ...file,
    sha256: digests.get(file?.sha256) ?? file?.sha256,
  });
  return reworded.map((action) => {
    // A saved plan may be malformed.
    if (action.kind !== 'record' || !Array.isArray(action.state?.files)) return action;
    const { files, dns } = action.state;
    const resolver = dns?.resolver && { dns: { ...dns, resolver: recorded(dns.resolver) } };
    return { ...action, state: { ...action.state, files: files.map(recorded), ...resolver } };
  });
}

/** Muting a risk changes no host, so it keeps a saved plan valid. */
export const documentDigestOf = ({ mute: _mute, ...deployed }: Topology): string => digestOf(deployed);

const LONG_LIST = 32;

/** Releases gave these steps a medium risk on idle hosts too, and the IDs of their saved plans include it. */
const RESTARTS_DOCKER: ReadonlySet<StepKind> = new Set<StepKind>(['engine-dns', 'engine-dns-undo']);

/**
 * Returns the ID of a plan: the digest of its inputs, its issues, its actions and their order.
 * A large plan is hashed in parts, because it may not fit in one string.
 */
export function planId(plan: PlanContent): string {
  const { version, kind, clusterId, documentDigest, factsDigest } = plan;
  const actions = rewordedActions(plan.steps, releasedText);
  const steps = plan.steps.map(({ id, host, node, risk, needs, startAfter, turn, action }, index) => [
    id,
    host,
    node,
    RESTARTS_DOCKER.has(action.kind) ? 'medium' : risk,
    needs,
    startAfter,
    turn,
    actions[index],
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
