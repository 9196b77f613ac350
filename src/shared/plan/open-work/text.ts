/** Describes an unfinished change: what it is, how to finish it, and what remains otherwise. Pure. */

import { commandLine } from '../../shell/index.js';
import { suggestCommand } from '../../text/actions.js';
import { type HintAction, type Message, msg, suggest } from '../../text/index.js';
import { utcText } from '../../text/locale.js';
import type { PlanIssue } from '../types.js';
import { checkedArguments } from './arguments.js';
import { finishes, type Intent, refusedBy, toReport, type WorkSummary } from './rules.js';

interface Description {
  readonly name: Message;
  /** The button and the command that finish it; absent if there is nothing to finish. */
  readonly finish?: readonly [action: HintAction, command: string];
  readonly remains: Message;
}

const APPLY = {
  finish: ['apply', 'apply FILE'],
  remains: msg`Some hosts may not match the document until the next apply.`,
} as const;
const MIXED_AGENTS = msg`Some hosts may run the old agents, and others Raftyard’s containers.`;
const OTHER: Description = {
  name: msg`a change`,
  remains: msg`The change may or may not have taken effect.`,
};

const DESCRIPTIONS: Partial<Record<WorkSummary['operation'], Description>> = {
  apply: { ...APPLY, name: msg`an apply` },
  upgrade: { ...APPLY, name: msg`an upgrade` },
  images: { ...APPLY, name: msg`a transfer of images` },
  'docker-install': {
    ...APPLY,
    name: msg`an installation of Docker`,
    finish: ['install-docker', 'apply FILE --install-docker'],
  },
  destroy: {
    name: msg`the removal of the cluster`,
    finish: ['destroy', 'destroy FILE'],
    remains: msg`Some hosts may still have the cluster’s containers, data, secrets and firewall rules.`,
  },
  recovery: { ...OTHER, name: msg`a recovery`, finish: ['recover', 'recover FILE'] },
  restore: {
    name: msg`a snapshot restore`,
    finish: ['snapshot-restore', 'snapshot restore FILE'],
    remains: msg`Consul may have the snapshot’s data, with its autopilot settings and with tokens that were revoked since. Check the status afterwards.`,
  },
  'token-reset': {
    name: msg`a reset of the ACL tokens`,
    finish: ['acl-reset', 'acl-reset FILE'],
    remains: msg`The old ACL tokens may still work.`,
  },
  'token-rotation': {
    name: msg`a rotation of an application’s token`,
    finish: ['app-rotate', 'app rotate FILE'],
    remains: msg`The application may not have its new token on every host.`,
  },
  'token-revocation': {
    name: msg`the revocation of an application’s previous token`,
    finish: ['app-finish', 'app rotate FILE'],
    remains: msg`The previous token may still work.`,
  },
  'key-rotation': {
    name: msg`a rotation of the gossip key`,
    finish: ['rotate', 'rotate FILE'],
    remains: msg`The agents may still accept the old gossip key.`,
  },
  'ca-replacement': {
    name: msg`a replacement of the CA`,
    finish: ['rotate-ca', 'rotate FILE --ca'],
    remains: msg`The agents may trust both the old CA and the new one.`,
  },
  'secret-replacement': {
    name: msg`a replacement of all secrets`,
    finish: ['rotate-all', 'rotate FILE --all'],
    remains: msg`The exposed tokens, gossip key and CA may still work.`,
  },
  adoption: { name: msg`an adoption`, finish: ['adoption', 'adopt FILE'], remains: MIXED_AGENTS },
  'adoption-undo': {
    name: msg`a return to the old agents`,
    finish: ['adoption-undo', 'adopt FILE --undo'],
    remains: MIXED_AGENTS,
  },
  restart: {
    name: msg`a restart of agents`,
    finish: ['restart', 'restart FILE'],
    remains: msg`Some agents may be stopped, or may not have restarted.`,
  },
  start: { ...OTHER, name: msg`the start of an agent or of Docker` },
  stop: { ...OTHER, name: msg`the shutdown of an agent` },
  leadership: { ...OTHER, name: msg`a transfer of leadership` },
  deregister: { ...OTHER, name: msg`a repair by doctor` },
};

const describe = ({ operation, onlyApplyLeft }: WorkSummary): Description => ({
  ...(DESCRIPTIONS[operation] ?? OTHER),
  ...(onlyApplyLeft && APPLY),
});

export function unfinishedText(work: WorkSummary): Message {
  if (work.onlyOn !== undefined)
    return msg`${work.onlyOn} has a record of an unfinished change that no server’s host confirms, so Raftyard does not act on it`;
  return work.operation === 'unknown'
    ? msg`a host has a record of an unfinished change that is damaged, or from a newer version of Raftyard`
    : msg`${describe(work).name} is not finished: ${work.who} started it at ${utcText(work.at)}`;
}

/** Returns the hint that names the command which finishes a change. */
export function finishHint(work: WorkSummary): Message {
  const { finish } = describe(work);
  const abandon = suggest(work.operation === 'recovery' ? 'abandon-recovery' : 'abandon');
  if (finish === undefined) return msg`Check the cluster, then close the record${abandon}.`;
  const [action, command] = finish;
  const given = checkedArguments(work);
  if (given === undefined)
    return msg`Its record has arguments that Raftyard does not write, so someone may have altered it. Check the hosts, then repeat the command that you ran, or abandon the change${abandon}.`;
  const words = ['raftyard', ...command.split(' '), ...given];
  const isLocked = work.state === 'locked';
  const line = commandLine(isLocked ? [...words, '--break-lock'] : words);
  if (words.includes('--abandon'))
    return msg`Make sure that it is no longer running, then abandon it${suggestCommand('abandon-recovery', line, words)}.`;
  // Scripts and buttons get the command without --break-lock, which only a person may decide on.
  const run = suggestCommand(action, line, words);
  return isLocked
    ? msg`It still holds its locks. Make sure that it is no longer running, then finish it${run}.`
    : msg`Finish it${run}. If that is impossible, abandon it${abandon}.`;
}

/**
 * Returns the issues that name the open records in a plan.
 * @param leaderless the datacenters without a leader. A restore there cannot be finished, so it does not refuse the plan that may bring one back
 */
export function openWorkIssues(
  intent: Intent,
  open: readonly WorkSummary[],
  leaderless: readonly string[],
): PlanIssue[] {
  const refusing = refusedBy(
    intent,
    open.filter(({ operation, scope = '' }) => !(operation === 'restore' && leaderless.includes(scope))),
  );
  return toReport(open).map((work) => {
    const issue = { code: 'work-unfinished', message: unfinishedText(work) } as const;
    if (!finishes(intent, work))
      return { ...issue, severity: work === refusing ? 'blocker' : 'warning', hint: finishHint(work) };
    if (intent.operation === 'abandon')
      return { ...issue, severity: 'confirm', hint: describe(work).remains };
    const reverses = work.operation === 'destroy' && intent.operation !== 'destroy';
    const hint = reverses
      ? msg`This plan keeps the cluster instead. To remove it, destroy it again${suggest('destroy')}.`
      : msg`This plan takes its place.`;
    return { ...issue, severity: 'warning', hint };
  });
}
