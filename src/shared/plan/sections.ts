/** Divides a plan's steps into phases for display. Pure. */

import { groupBy } from '../group-by.js';
import { type Message, msg } from '../text/index.js';
import { stepWith } from './builder.js';
import { groupsOf, type StepGroup } from './groups.js';
import { repeatedIssue } from './issue-text.js';
import { traitsOf } from './step-kinds.js';
import type { Plan, Step, StepKind } from './types.js';

const PHASE_TITLES = {
  snapshot: msg`Save a snapshot`,
  prepare: msg`Prepare hosts`,
  servers: msg`Start servers`,
  clients: msg`Start clients`,
  wait: msg`Wait for the cluster`,
  start: msg`Start agents`,
  restart: msg`Restart agents`,
  remove: msg`Stop and remove`,
  recover: msg`Restore quorum`,
  revoke: msg`Revoke ACL tokens`,
  tokens: msg`Issue ACL tokens`,
  gossip: msg`Update the gossip keyring`,
  certificates: msg`Update certificates`,
  connect: msg`Rotate the Connect CA`,
  dns: msg`Configure DNS`,
  configure: msg`Configure`,
  verify: msg`Verify`,
};

type Phase = keyof typeof PHASE_TITLES;

export interface Section {
  readonly phase: Phase;
  /** Unique within the plan. */
  readonly title: Message;
  readonly groups: readonly [StepGroup, ...StepGroup[]];
}

const BY_AGENT_EFFECT = {
  none: undefined,
  create: 'start',
  start: 'start',
  recreate: 'restart',
  restart: 'restart',
  stop: 'remove',
  engine: 'configure',
} as const;

/** Steps that begin a phase without affecting an agent. Other steps, such as writing a file or waiting, continue the current phase. */
const BEGINS: Partial<Record<StepKind, Phase>> = {
  snapshot: 'snapshot',
  'data-backup': 'snapshot',
  directory: 'prepare',
  'image-pull': 'prepare',
  'image-load': 'prepare',
  'firewall-open': 'prepare',
  'docker-chains': 'prepare',
  'volume-remove': 'remove',
  'raft-copy': 'recover',
  'raft-peers': 'recover',
  'lost-marks-remove': 'recover',
  keyring: 'gossip',
  'keyring-repair': 'gossip',
  'keyring-reset': 'gossip',
  'connect-ca': 'connect',
  'acl-bootstrap': 'tokens',
  'acl-tokens': 'tokens',
  'agent-token': 'tokens',
  'acl-token-remove': 'revoke',
  'acl-revoke-again': 'revoke',
  'application-revoke': 'revoke',
  'resolver-run': 'dns',
  'resolver-watchdog': 'dns',
  'resolver-remove': 'dns',
  'engine-dns': 'dns',
  'engine-dns-undo': 'dns',
  'engine-dns-write': 'dns',
  'host-resolver': 'dns',
  'agent-reload': 'configure',
  'application-env': 'configure',
  'restart-policy': 'configure',
  autopilot: 'configure',
  'registrar-run': 'configure',
  'snapshot-timer': 'configure',
  'snapshot-spare': 'configure',
  'baseline-check': 'verify',
};

function phaseOf({ action, turn }: Step, current: Phase | undefined): Phase | undefined {
  if (turn !== undefined) return 'restart';
  // A new agent gets its certificates while its host is prepared, and a running one reloads them.
  if (action.kind === 'secret-file' && action.path.endsWith('.pem') && current !== 'prepare')
    return 'certificates';
  if (action.kind === 'agent-reload' && (action.certificate !== undefined || current === 'certificates'))
    return 'certificates';
  if (action.kind === 'container-run')
    return action.container.command.includes('-server') ? 'servers' : 'clients';
  return BEGINS[action.kind] ?? BY_AGENT_EFFECT[traitsOf({ action }).agent];
}

/** Steps that wait for the agents to form a cluster. */
const WAITS: ReadonlySet<StepKind> = new Set(['quorum', 'members', 'federation']);

/** Returns the phase of a step that begins none. Quorum depends only on the servers, so its wait is not part of starting clients. */
function phaseAfter(current: Phase, { action: { kind } }: Step): Phase {
  if (current === 'clients' && kind === 'quorum') return 'wait';
  if (current === 'dns' && kind === 'file') return 'configure';
  return current === 'wait' && !WAITS.has(kind) ? 'configure' : current;
}

const isFinalCheck = ({ steps: [{ action }] }: StepGroup): boolean =>
  action.kind === 'network-check' ||
  action.kind === 'exposure-check' ||
  (action.kind === 'baseline-check' && action.last) ||
  (action.kind === 'dns-proof' && action.name.endsWith('.consul'));

/** Groups steps without the notes that the plan also has as issues. */
function groupsIn({ issues }: Pick<Plan, 'issues'>, steps: readonly Step[]): readonly StepGroup[] {
  const told = new Set(issues.map(({ host, code }) => `${host} ${code}`));
  const isTold = ({ host, note }: Step): boolean => told.has(`${host} ${repeatedIssue(note)}`);
  return groupsOf(steps.map((step) => (isTold(step) ? stepWith(step, { note: msg`` }) : step)));
}

/** Returns consecutive groups of the same phase as one section. They keep their order, except that the final checks come last. */
export function sectionsOf(plan: Plan, steps = plan.steps): readonly Section[] {
  const groups = groupsIn(plan, steps);
  const sections: { readonly phase: Phase; readonly groups: [StepGroup, ...StepGroup[]] }[] = [];
  const add = (phase: Phase, group: StepGroup): void => {
    const last = sections.at(-1);
    if (last?.phase === phase) last.groups.push(group);
    else sections.push({ phase, groups: [group] });
  };
  const isDestroy = plan.kind === 'destroy';
  const initial = isDestroy ? 'remove' : 'prepare';
  for (const group of groups.filter((one) => !isFinalCheck(one))) {
    const [step] = group.steps;
    const last = sections.at(-1)?.phase;
    const current = last === undefined || last === 'snapshot' ? initial : last;
    const own = phaseOf(step, last);
    if (isHousekeeping(group)) add(last ?? initial, group);
    else add(isDestroy && own !== 'snapshot' ? initial : (own ?? phaseAfter(current, step)), group);
  }
  for (const check of groups.filter(isFinalCheck)) add('verify', check);
  const parts = groupBy(
    sections.filter((section) => !section.groups.every(isHousekeeping)),
    ({ phase }) => phase,
  );
  return sections.map((section) => {
    const title = PHASE_TITLES[section.phase];
    const same: readonly unknown[] = parts.get(section.phase) ?? [];
    const part = same.indexOf(section) + 1;
    return { ...section, title: same.length > 1 && part > 0 ? msg`${title} (part ${part})` : title };
  });
}

/** Returns whether a step has a risk that the user should read about before applying. */
export const isRisky = ({ risk }: Pick<StepGroup, 'risk'>): boolean => risk === 'medium' || risk === 'high';

/** Returns whether a step is Raftyard's own housekeeping, which is shown only if it fails. */
export const isHousekeeping = ({ steps: [{ action }] }: Pick<StepGroup, 'steps'>): boolean =>
  ['record', 'secret-promote', 'ca-promote', 'join', 'baseline-record', 'restart-marks-remove'].includes(
    action.kind,
  );
