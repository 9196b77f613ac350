/**
 * Configuration drift: differences between the document and the hosts or Consul, derived from the plan that would correct them and grouped
 * by cause. Pure; the CLI and the app show the same groups.
 */

import { parseAgentCommand } from '../consul/index.js';
import type { Reading } from '../reading.js';
import { type Message, msg, suggest } from '../text/index.js';
import { placedHosts } from '../topology/index.js';
import type { Topology } from '../topology/types.js';
import { addressOf, sameAddress } from '../values/index.js';
import type { IgnoredChange } from './adopted/old-files.js';
import { NO_LEADER } from './cluster/leadership.js';
import type { ContainerFacts, Facts } from './facts.js';
import { ADOPTED_STAYS } from './host/issues.js';
import type { IssueCode } from './issue-codes.js';
import { blockingIssues, isOmission } from './plan.js';
import { aclSeen, tokensUnread } from './security/seen.js';
import type { Plan, PlanIssue, Step, StepKind } from './types.js';
import { isUnread } from './unread.js';

/** How a difference can be resolved: `apply` reverts it, `document` adopts it, `hand` requires manual work on the host. */
export type TakeOver = 'apply' | 'document' | 'hand';

interface Cause {
  readonly title: Message;
  readonly ways: readonly { readonly by: TakeOver; readonly what: Message }[];
}

/** Causes in the order in which they are shown. */
const CAUSES = {
  foreign: {
    title: msg`Unmanaged resources and blockers`,
    ways: [{ by: 'hand', what: msg`apply does not change these; resolve them manually` }],
  },
  member: {
    title: msg`Servers not in the document`,
    ways: [
      {
        by: 'document',
        what: msg`import the cluster to add their hosts and nodes to the document${suggest('import')}`,
      },
      { by: 'hand', what: msg`run consul leave on their hosts to remove them` },
    ],
  },
  missing: {
    title: msg`Agents that are not running`,
    ways: [
      { by: 'apply', what: msg`apply starts them, and creates missing containers` },
      { by: 'document', what: msg`remove their nodes from the document to take them out of the cluster` },
    ],
  },
  container: {
    title: msg`Containers with different settings`,
    ways: [
      { by: 'apply', what: msg`apply recreates them, one agent at a time` },
      { by: 'document', what: msg`set image and agentOptions in the document to match them` },
    ],
  },
  file: {
    title: msg`Files`,
    ways: [{ by: 'apply', what: msg`apply rewrites them; manual edits are lost` }],
  },
  ignored: {
    title: msg`Files that adopted agents no longer read`,
    ways: [{ by: 'hand', what: msg`apply does not change these; resolve them manually` }],
  },
  firewall: {
    title: msg`Firewall`,
    ways: [
      { by: 'apply', what: msg`apply sets the rules that the cluster needs` },
      {
        by: 'document',
        what: msg`set firewall: leave to stop Raftyard from managing it; its drop rules follow api and privatePorts instead`,
      },
    ],
  },
  names: {
    title: msg`DNS settings of Docker Engine and hosts`,
    ways: [
      { by: 'apply', what: msg`apply restores the settings` },
      { by: 'document', what: msg`turn off dns in the document` },
    ],
  },
  service: {
    title: msg`Services in the catalog`,
    ways: [
      {
        by: 'apply',
        what: msg`apply registers the document’s services, and deregisters others that it registered`,
      },
    ],
  },
  registrar: {
    title: msg`Registrars`,
    ways: [{ by: 'apply', what: msg`apply starts, recreates or removes them to match the document` }],
  },
  identity: {
    title: msg`Node IDs in the catalog`,
    ways: [{ by: 'apply', what: msg`apply removes the outdated entries, and the agents register again` }],
  },
  security: {
    title: msg`Secrets and encryption`,
    ways: [{ by: 'apply', what: msg`apply adds what is missing` }],
  },
  keyring: {
    title: msg`Gossip keys that Raftyard did not install`,
    ways: [
      {
        by: 'apply',
        what: msg`apply returns to the stored key and removes the others; it restarts only a client that is cut off`,
      },
    ],
  },
  access: {
    title: msg`Access that the document does not grant`,
    ways: [
      { by: 'apply', what: msg`apply deregisters these instances and revokes these tokens` },
      { by: 'document', what: msg`add what is still in use to the document, or get a newer document` },
    ],
  },
  autopilot: {
    title: msg`Autopilot`,
    ways: [
      {
        by: 'apply',
        what: msg`apply sets MinQuorum to the number of servers, and applies the document’s settings`,
      },
      { by: 'document', what: msg`set autopilot in the document to match the current settings` },
    ],
  },
  former: {
    title: msg`Leftovers of removed nodes`,
    ways: [
      { by: 'apply', what: msg`apply removes the nodes from the cluster and cleans up` },
      { by: 'document', what: msg`add the nodes back to the document` },
    ],
  },
} satisfies Readonly<Record<string, Cause>>;

export type DriftCause = keyof typeof CAUSES;

export interface Difference {
  readonly host?: string;
  readonly what: Message;
  /** How to resolve this difference, if the remedies of its cause do not cover it. */
  readonly hint?: Message;
}

export interface DriftGroup extends Cause {
  readonly cause: DriftCause;
  readonly differences: readonly Difference[];
}

export interface Drift {
  /** `unknown`: no drift was found, but some checks could not be run. */
  readonly state: 'none' | 'drift' | 'unknown';
  readonly groups: readonly DriftGroup[];
  /** Why the result is incomplete. */
  readonly unseen: readonly Difference[];
  /** A read failed although all agents run, so differences may be missing. */
  readonly incomplete?: true;
}

type Found = Difference & { readonly cause: DriftCause };

/** Issues that count as drift, although the plan has no step for them. */
const DIFFERS: ReadonlySet<IssueCode> = new Set<IssueCode>([
  'foreign-container',
  'foreign-volume',
  'foreign-file',
  'port-taken',
  'api-not-listening',
  'dns-address-lost',
  'other-cluster',
  'orphan',
  'returned',
  ADOPTED_STAYS,
  'adopted-beyond',
  'unsupported-upgrade',
  'data-of-newer',
  'node-still-member',
  'gossip-off',
  'tls-off',
  'acl-off',
  'other-key',
  'other-ca',
  'other-tokens',
  NO_LEADER,
  'restarts-wait',
]);

/** Issues raised when this computer lacks the right secrets. The plan would then rewrite them all, which does not indicate drift. */
const MISSING_SECRET_CODES: ReadonlySet<IssueCode> = new Set<IssueCode>([
  'secrets-missing',
  'secrets-needed',
  'other-key',
  'other-ca',
  'other-tokens',
]);

/** Steps that are planned alike with and without the secrets. Any other may only follow from a secret file that could not be compared. */
const CERTAIN_WITHOUT_SECRETS: ReadonlySet<StepKind> = new Set<StepKind>([
  'container-run',
  'container-start',
  'volume-create',
  'firewall-open',
  'firewall-close',
  'api-guard',
  'tunnel-up',
]);

/** Returns the names of the options that differ between two commands; never their values, which may include a key. */
function optionsApart(have: readonly string[], want: readonly string[]): readonly string[] {
  const all = [have, want].map((command) => parseAgentCommand(command));
  const optionText = (options: (typeof all)[number] | undefined, name: string): string =>
    JSON.stringify((options ?? []).filter((option) => option.name === name));
  const names = new Set(all.flat().map(({ name }) => name));
  return [...names]
    .filter((name) => optionText(all[0], name) !== optionText(all[1], name))
    .map((name) => (name === '' ? 'agent' : `-${name}`));
}

function containerOf(facts: Facts, host: string, id: string): ContainerFacts | undefined {
  const found = facts[host];
  return found?.reachable === true ? found.containers.find((container) => container.id === id) : undefined;
}

/** Returns the difference that a step corrects; null if the step only follows from another step. */
function differenceOf(step: Step, plan: Plan, facts: Facts): Omit<Found, 'host'> | null {
  const { action, node = step.host } = step;
  switch (action.kind) {
    case 'container-run':
      return { cause: 'missing', what: msg`${node}: there is no container ${action.container.name}` };
    case 'container-start':
      return { cause: 'missing', what: msg`${node}: ${action.name} is stopped` };
    case 'container-replace': {
      const have = containerOf(facts, step.host, action.oldId)?.command;
      const options = have === undefined ? [] : optionsApart(have, action.container.command);
      return {
        cause: 'container',
        what: options.length === 0 ? step.after : msg`${step.after} (${options})`,
      };
    }
    case 'engine-resume':
    case 'rejoin':
      return { cause: 'missing', what: msg`${node}: ${step.before}` };
    case 'volume-create':
      return { cause: 'missing', what: msg`${node}: there is no volume ${action.name}` };
    case 'file':
    case 'secret-file':
    case 'application-env':
    case 'file-remove':
      return { cause: 'file', what: msg`${action.path}: ${step.before}` };
    case 'workdir-remove':
      return { cause: 'file', what: msg`${action.from}: ${step.before}` };
    case 'snapshot-timer':
      return { cause: 'file', what: msg`${action.unit}.timer: ${step.before}` };
    case 'firewall-open':
      return { cause: 'firewall', what: msg`${action.firewall} is missing: ${action.rules}` };
    case 'firewall-close':
      return { cause: 'firewall', what: msg`${action.firewall} still has: ${action.rules}` };
    case 'api-guard':
    case 'tunnel-up':
    case 'firewall-enable':
    case 'firewall-disable':
      return { cause: 'firewall', what: msg`${step.before}` };
    case 'engine-dns':
    case 'engine-dns-undo':
    case 'engine-dns-write':
    case 'resolver-run':
    case 'resolver-watchdog':
    case 'resolver-remove':
    case 'host-resolver':
      return { cause: 'names', what: msg`${step.before}` };
    case 'agent-reload':
      if (action.certificate !== undefined) return { cause: 'security', what: msg`${node}: ${step.before}` };
      // Without another step, an interrupted run has left files that the agent has not read.
      return plan.steps.some(
        (other) =>
          other !== step &&
          other.host === step.host &&
          other.node === step.node &&
          other.action.kind !== 'acl-tokens',
      )
        ? null
        : { cause: 'file', what: msg`${node}: ${step.before}` };
    case 'services': {
      // An agent that is started or recreated registers its services by itself.
      const reloads = plan.steps.some(
        ({ host, action: other }) => host === step.host && other.kind === 'agent-reload',
      );
      const found = facts[step.host];
      const compared = found?.reachable === true && found.agent?.services !== undefined;
      return reloads && compared ? { cause: 'service', what: msg`${node}: differs from the document` } : null;
    }
    case 'keyring':
    case 'secret-promote':
    case 'ca-promote':
    case 'agent-token':
    case 'container-restart':
      return { cause: 'security', what: msg`${node}: ${step.before}` };
    case 'acl-bootstrap':
    case 'acl-tokens':
      // Tokens that could not be compared are all written again.
      return tokensUnread(facts) ? null : { cause: 'security', what: step.before };
    case 'exposure-check':
      return { cause: 'security', what: step.before };
    case 'acl-token-remove':
      return { cause: 'access', what: msg`still valid: ${[...action.tokens, ...(action.accessors ?? [])]}` };
    case 'application-revoke':
    case 'application-deregister':
      return { cause: 'access', what: step.before };
    case 'keyring-reset':
      return { cause: 'keyring', what: step.before };
    case 'keyring-repair':
      // Every server repeats the repair.
      return plan.steps.find((other) => other.action.kind === action.kind) === step
        ? { cause: 'keyring', what: step.before }
        : null;
    case 'registrar-run':
      return action.cause === 'settings' ? null : { cause: 'registrar', what: msg`${node}: ${step.before}` };
    case 'registrar-remove':
      return { cause: 'registrar', what: msg`${node}: a registrar that is not in the document` };
    case 'node-register':
      return { cause: 'identity', what: step.before };
    case 'autopilot':
      return { cause: 'autopilot', what: msg`${action.datacenter}: ${step.before}` };
    case 'leave':
      return { cause: 'former', what: msg`${action.member} (${action.address}): ${step.before}` };
    case 'container-remove':
      return { cause: 'former', what: msg`the container ${action.name}` };
    case 'volume-remove':
      return { cause: 'former', what: msg`the volume ${action.name}` };
    default:
      return null;
  }
}

/** Returns a datacenter's voters that are in neither the document nor the plan. */
function unknownVoters(topology: Topology, facts: Facts, plan: Plan): readonly Found[] {
  const known = [
    ...topology.hosts.map(({ advertise }) => advertise),
    ...plan.steps.flatMap(({ action }) => (action.kind === 'leave' ? [action.address] : [])),
    // A former node that the plan cannot remove is already reported as an issue.
    ...plan.issues.flatMap(({ address }) => address ?? []),
  ];
  const seen = new Map<string, Found>();
  for (const found of Object.values(facts)) {
    if (!found.reachable || found.agent?.members === undefined) continue;
    const { datacenter, peers, members } = found.agent;
    for (const address of peers.map(addressOf)) {
      if (known.some((other) => sameAddress(other, address))) continue;
      const name = members.find((member) => sameAddress(member.address, address))?.name ?? address;
      seen.set(address, { cause: 'member', what: msg`${name} (${address}) is a voter in ${datacenter}` });
    }
  }
  return [...seen.values()];
}

const issueDifference = ({ host, message, hint }: PlanIssue): Difference => ({
  ...(host === undefined ? {} : { host }),
  what: message,
  ...(hint === undefined ? {} : { hint }),
});

/**
 * Returns the drift from the document, grouped by cause. Edits to the document that have not been applied count as drift.
 * @param plan of these facts, made by {@link planApply}
 * @param oldFiles by host
 */
export function driftOf(
  topology: Topology,
  facts: Facts,
  plan: Plan,
  oldFiles: ReadonlyMap<string, Reading<readonly IgnoredChange[]>> = new Map(),
): Drift {
  const placed = placedHosts(topology);
  const found: Found[] = [...unknownVoters(topology, facts, plan)];
  const blind = plan.issues.some(({ code }) => MISSING_SECRET_CODES.has(code));
  for (const step of plan.steps) {
    if (blind && !CERTAIN_WITHOUT_SECRETS.has(step.action.kind)) continue;
    const difference = differenceOf(step, plan, facts);
    if (difference === null) continue;
    const clusterWide = step.action.kind === 'acl-tokens' || ['access', 'keyring'].includes(difference.cause);
    const cause = placed.has(step.host) || clusterWide ? difference.cause : 'former';
    found.push({ ...difference, cause, host: step.host });
  }
  const unseen: Difference[] = [];
  const stopping = new Set(blockingIssues(plan));
  for (const issue of plan.issues) {
    if (DIFFERS.has(issue.code)) found.push({ ...issueDifference(issue), cause: 'foreign' });
    else if (issue.code === 'dns-outage' || issue.code === 'dns-restart-due')
      found.push({ ...issueDifference(issue), cause: 'names' });
    else if (issue.code === 'keyring-waits') found.push({ ...issueDifference(issue), cause: 'keyring' });
    else if (issue.code === 'returned-removed') found.push({ ...issueDifference(issue), cause: 'former' });
    else if (stopping.has(issue) || isOmission(issue) || isUnread(issue)) unseen.push(issueDifference(issue));
  }
  for (const [host, read] of oldFiles) {
    if (read.state !== 'complete')
      unseen.push({ host, what: msg`the old agent’s files: ${read.gap.reason}` });
    else
      for (const { message, hint } of read.value) found.push({ cause: 'ignored', host, what: message, hint });
  }
  const groups = (Object.keys(CAUSES) as DriftCause[]).flatMap((cause): readonly DriftGroup[] => {
    const differences = found
      .filter((entry) => entry.cause === cause)
      .map(({ cause: _cause, ...difference }) => difference);
    return differences.length === 0 ? [] : [{ cause, ...CAUSES[cause], differences }];
  });
  const state = groups.length > 0 ? 'drift' : unseen.length > 0 ? 'unknown' : 'none';
  const unread = plan.issues.some(isUnread) || (blind && aclSeen(facts)?.found === 'rejected');
  const incomplete = unread && !groups.some(({ cause }) => cause === 'missing');
  return { state, groups, unseen, ...(incomplete ? { incomplete } : {}) };
}
