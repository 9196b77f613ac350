/** Compares a saved plan with the plan that was just computed. Pure. */
import { sha256Hex } from '../digest.js';
import type { PlanDifference } from '../errors.js';
import { groupBy } from '../group-by.js';
import { msg } from '../text/index.js';
import { unreviewedConfirmations } from './confirmations.js';
import { covers } from './covers.js';
import { issueText, stepKey } from './difference.js';
import { issueKey } from './identity.js';
import { blockingIssues } from './plan.js';
import { STEP_KINDS, traitsOf } from './step-kinds.js';
import type { Plan, PlanIssue, Step } from './types.js';

/** A plan as it was read from a file. Only its ID has been validated. */
export interface SavedContent {
  readonly id: string;
  readonly isOfThisBuild?: boolean;
  readonly documentDigest?: unknown;
  readonly issues?: unknown;
  readonly steps?: unknown;
}

/** Checks only as much as the comparison needs: nothing of a saved plan is executed. A damaged plan includes nothing. */
function contentOf({ issues, steps }: SavedContent): Pick<Plan, 'issues' | 'steps'> {
  const hasIssues = Array.isArray(issues) && issues.every((issue) => typeof issue?.code === 'string');
  const hasSteps = Array.isArray(steps) && steps.every((step) => typeof step?.action?.kind === 'string');
  return hasIssues && hasSteps ? { issues, steps } : { issues: [], steps: [] };
}

/** Returns a script without its lines of comments, which change nothing that it does. Other files stay as they are. */
const withoutComments = (text: string): string =>
  text.startsWith('#!') ? text.replace(/\n[ \t]*#(?: .*)?(?=\n)/g, '') : text;

/** Returns the steps' actions without the comments of their scripts, and with the resulting digests in the hosts' records. */
function uncommentedActions(steps: readonly Step[]): Step['action'][] {
  const digests = new Map<string, string>();
  // Many hosts get the same scripts.
  const texts = new Map<string, string>();
  const uncommentedOnce = (content: string): string => {
    const digest = sha256Hex(content);
    const known = texts.get(digest);
    if (known !== undefined) return known;
    const text = withoutComments(content);
    texts.set(digest, text);
    if (text !== content) digests.set(digest, sha256Hex(text));
    return text;
  };
  const uncommented = steps.map(({ action }): Step['action'] => {
    if (action.kind === 'snapshot-timer' && typeof action.revoke === 'string')
      return { ...action, revoke: withoutComments(action.revoke) };
    if ((action.kind !== 'file' && action.kind !== 'host-resolver') || typeof action.content !== 'string')
      return action;
    return { ...action, content: uncommentedOnce(action.content) };
  });
  const recorded = <File extends { readonly sha256: string }>(file: File): File => ({
    ...file,
    sha256: digests.get(file?.sha256) ?? file?.sha256,
  });
  return uncommented.map((action) => {
    // A saved plan may be malformed.
    if (action.kind !== 'record' || !Array.isArray(action.state?.files)) return action;
    const { files, dns } = action.state;
    const resolver = dns?.resolver && { dns: { ...dns, resolver: recorded(dns.resolver) } };
    return { ...action, state: { ...action.state, files: files.map(recorded), ...resolver } };
  });
}

type Change = Pick<Step, 'id' | 'host' | 'title' | 'action'>;

/** Returns the steps that change a host, and leaves out the comments of their scripts if another build saved the plan. */
function changesAmong(steps: readonly Step[], { isOfThisBuild }: SavedContent): Change[] {
  // Another build may have saved a kind of step that this one does not know.
  const changes = steps.filter(({ action }) => STEP_KINDS[action.kind]?.changesHost !== false);
  if (isOfThisBuild) return changes;
  const actions = uncommentedActions(changes);
  return changes.map(({ id, host, title, action }, index) => ({
    id,
    host,
    title,
    action: actions[index] ?? action,
  }));
}

function unreviewedChanges(saved: SavedContent, current: Plan): Change[] {
  if (saved.id === current.id) return [];
  const reviewedOn = groupBy(changesAmong(contentOf(saved).steps, saved), ({ host }) => host);
  const isReviewed = ({ host, action }: Change): boolean =>
    reviewedOn.get(host)?.some((reviewed) => covers(reviewed.action, action)) === true;
  return changesAmong(current.steps, saved).filter((change) => !isReviewed(change));
}

/** Returns the new blockers, and the confirmations that are new or cover more. An ID does not depend on all of them. */
function unreviewedIssues(saved: SavedContent, current: Plan): PlanIssue[] {
  const { issues } = contentOf(saved);
  const known = new Set(issues.map(issueKey));
  const blockers = blockingIssues(current).filter((issue) => !known.has(issueKey(issue)));
  return [...blockers, ...unreviewedConfirmations(issues, current.issues)];
}

/** The document says which machine a host's name means, and every apply records it on the hosts. */
const hasSameDocument = (saved: SavedContent, current: Plan): boolean =>
  saved.documentDigest === current.documentDigest;

/** Returns whether the current plan may run in the place of a saved one: it is the same, or what an interrupted run has left of it. */
export const isStillValid = (saved: SavedContent, current: Plan): boolean =>
  hasSameDocument(saved, current) &&
  unreviewedIssues(saved, current).length === 0 &&
  unreviewedChanges(saved, current).length === 0;

/** Returns how the current plan differs from an outdated one, beginning with what matters most. */
export function differencesFrom(saved: SavedContent, current: Plan): PlanDifference[] {
  const savedChanges = changesAmong(contentOf(saved).steps, saved);
  const savedKeys = new Set(savedChanges.map(stepKey));
  const currentKeys = new Set(current.steps.map(stepKey));
  const deletesData = (change: Change): number => Number(traitsOf(change).deletesData);
  const document: PlanDifference[] = hasSameDocument(saved, current)
    ? []
    : [{ kind: 'document', message: msg`the document is not the one that was planned` }];
  const issues = unreviewedIssues(saved, current).map(
    (issue): PlanDifference => ({ kind: 'issue', host: issue.host, message: issueText(issue) }),
  );
  const changes = unreviewedChanges(saved, current)
    .toSorted((first, second) => deletesData(second) - deletesData(first))
    .map((change): PlanDifference => {
      const { host, title } = change;
      return savedKeys.has(stepKey(change))
        ? { kind: 'step-changed', host, message: msg`the step “${title}” on ${host} is different now` }
        : { kind: 'step-added', host, message: msg`${host} now needs the step “${title}”` };
    });
  const dropped = savedChanges
    .filter((change) => !currentKeys.has(stepKey(change)))
    .map(({ host, title }): PlanDifference => {
      const message = msg`${String(host)} no longer needs the step “${String(title)}”`;
      return { kind: 'step-dropped', host: String(host), message };
    });
  return [...document, ...issues, ...changes, ...dropped];
}
