/** The systemd timer that saves daily snapshots on a server's host. */

import { type SnapshotPaths, secretRoot, snapshotPaths } from '../../../desired/index.js';
import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { sha256Hex } from '../../../digest.js';
import type { Lane, PlanBuilder } from '../../../plan/builder.js';
import type { TimerNeed } from '../../../plan/capability-data/scheduled-snapshots.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { existingContainer } from '../../../plan/host/compare.js';
import { addFileStep } from '../../../plan/host/file-step.js';
import { digestAt } from '../../../plan/host/files.js';
import { ownFolder } from '../../../plan/lost-data/facts.js';
import type { PlanIssue } from '../../../plan/types.js';
import { commandLine, quote } from '../../../shell/quote.js';
import { shownWrite } from '../../../shell/write-file.js';
import { msg } from '../../../text/index.js';
import type { OnHost, TokenSteps } from '../../contract/plan.js';
import { SNAPSHOT_POLICY, snapshotToken } from '../desired/acl.js';
import { withTokenOf } from '../desired/script.js';
import { timerFiles } from '../desired/timer.js';

const pathsOf = ({ clusterId, workdir }: DesiredNode): SnapshotPaths => snapshotPaths(clusterId, workdir);

const isRecorded = ({ clusterId }: DesiredNode, { workdir: { state } }: ReachableFacts): boolean =>
  state?.clusterId === clusterId && state.snapshots === true;

const hasTimerFiles = ({ node, facts }: OnHost): boolean =>
  timerFiles(node.clusterId, node.workdir).some((path) => digestAt(facts, path) !== undefined);

/** Returns the timer's files that differ from what this Raftyard writes. */
const outdatedFiles = ({ node, facts }: OnHost): readonly DesiredFile[] =>
  (node.snapshots?.files ?? []).filter(({ path, content }) => digestAt(facts, path) !== sha256Hex(content));

/**
 * Returns the changes that a host's timer needs. The timer counts as enabled if systemd's link points to the correct unit. @param digest of
 * a template with its secrets
 */
export function timerNeed(
  { node, facts }: OnHost,
  digest?: (template: string) => string | undefined,
): TimerNeed {
  const { link, token: path } = pathsOf(node);
  if (node.snapshots === undefined) {
    return hasTimerFiles({ node, facts }) && isRecorded(node, facts) ? { kind: 'off' } : { kind: 'none' };
  }
  if (!facts.systemd) return { kind: 'none' };
  const files = outdatedFiles({ node, facts });
  const { token } = node.snapshots;
  const have = digestAt(facts, path);
  if (token !== undefined && (have === undefined || have !== digest?.(token)))
    return { kind: 'on', files, token };
  return files.length > 0 || digestAt(facts, link) === undefined ? { kind: 'on', files } : { kind: 'none' };
}

/**
 * Returns whether the host state records scheduled snapshots. The flag stays until destroy, because removing the timer keeps the snapshots.
 */
export const recordsTimer = ({ node, facts }: OnHost): boolean =>
  (node.snapshots !== undefined && facts.systemd) || isRecorded(node, facts);

/** Returns the timer's paths that are occupied by unmanaged files. */
export const foreignTimerFiles = (input: OnHost): readonly string[] => {
  const need = timerNeed(input);
  if (need.kind !== 'on' || isRecorded(input.node, input.facts)) return [];
  return need.files.map(({ path }) => path).filter((path) => digestAt(input.facts, path) !== undefined);
};

/** Returns the issue of a host that cannot save snapshots by itself. */
export function timerIssue({ host, snapshots }: DesiredNode, facts: ReachableFacts): PlanIssue | null {
  if (snapshots === undefined) return null;
  const issue = { code: 'no-snapshot-timer', host } as const;
  if (!facts.systemd)
    return {
      ...issue,
      severity: 'note',
      message: msg`${host} has no systemd, so it cannot save daily snapshots`,
      hint: msg`Save them from another computer, for example with cron: raftyard snapshot save FILE.`,
    };
  if (facts.docker?.noProgram !== true) return null;
  return {
    ...issue,
    severity: 'warning',
    message: msg`${host} has no \`docker\` CLI, so its daily snapshots will fail`,
    hint: msg`Install it: on Debian 13 and later, \`apt-get install docker-cli\`.`,
  };
}

const hasToken = ({ node, facts }: OnHost): boolean => digestAt(facts, pathsOf(node).token) !== undefined;

/** Returns the step that creates the timers' tokens, adding it if the plan has none. */
function tokensMade({ steps }: PlanBuilder, tokens: TokenSteps): readonly string[] {
  const made = steps.findLast(({ action }) => action.kind === 'acl-tokens');
  return made === undefined ? tokens.make(steps.map(({ id }) => id)) : [made.id];
}

/** Adds the steps that start or remove timers. @param tokens null without a leader: timers with a token then stay as they are */
export function addTimers(
  builder: PlanBuilder,
  hosts: readonly (OnHost & { readonly timer?: TimerNeed })[],
  tokens: TokenSteps | null,
): void {
  const first: string[] = [];
  for (const { node, facts, timer } of hosts) {
    if (timer === undefined) continue;
    const [has, wants] = [hasToken({ node, facts }), node.snapshots?.token !== undefined];
    if ((has || wants) && tokens === null) continue;
    const needs = wants
      ? tokens && tokensMade(builder, tokens)
      : has
        ? tokens?.revoke(node.node, snapshotToken(node.node))
        : [];
    if (wants && !has) first.push(node.host);
    addTimer(builder.lane(node), facts, timer, needs ?? []);
  }
  if (first.length > 0)
    builder.issue({
      severity: 'confirm',
      code: 'snapshot-token',
      scope: first,
      message: msg`For daily snapshots, a token with acl:write is stored on ${first}. This token and each snapshot give full access to the cluster; only root can read them`,
    });
}

/**
 * Adds the step that revokes the permissions of the timers' tokens before a cluster is destroyed, since its data may be kept. Destroy does
 * not require the secret store, and a token cannot delete itself, so one of the tokens deletes their shared policy.
 * @returns the steps to wait for before agents are removed
 */
export function addRevocation(builder: PlanBuilder, hosts: readonly OnHost[]): readonly string[] {
  const { node } =
    hosts.find(
      (host) =>
        hasToken(host) &&
        host.facts.workdir.changeable === undefined &&
        existingContainer(host.node, host.facts)?.running === true,
    ) ?? {};
  if (node === undefined) return [];
  const { unit, token } = pathsOf(node);
  const command = `consul acl policy delete -name ${SNAPSHOT_POLICY.name}`;
  const revoke = `container=${quote(node.container.name)}\n${withTokenOf(token, command, node.httpApi)}`;
  const id = builder.lane(node).add(
    { kind: 'snapshot-timer', unit, on: false, revoke },
    {
      title: msg`Revoke the tokens for daily snapshots`,
      before: msg`they can create a token with full permissions`,
      after: msg`these tokens no longer have any permissions`,
      note: msg`Without a leader, this step is skipped and the tokens stay valid in any data that is kept.`,
      needsRoot: true,
      commands: [
        `systemctl disable --now ${unit}.timer`,
        `docker exec ${node.container.name} ${command}   # with ${token}`,
      ],
    },
  );
  return [id];
}

function addTimer(lane: Lane, facts: ReachableFacts, need: TimerNeed, needs: readonly string[]): void {
  const { node } = lane;
  const { unit, folder, token } = pathsOf(node);
  if (need.kind === 'off') addTimerRemoval(lane, facts, 'stay', needs);
  if (need.kind !== 'on') return;
  if (need.token !== undefined)
    lane.add(
      { kind: 'secret-file', path: token, mode: 0o600, root: secretRoot(node.workdir), template: need.token },
      {
        title: msg`Write ${token}`,
        before: digestAt(facts, token) === undefined ? msg`absent` : msg`an earlier version`,
        after: msg`${token}, mode ${'600'}`,
        needsRoot: true,
        commands: [`${shownWrite(token, 0o600)}   # sent over SSH, not as an argument`],
        undo: msg`destroy removes it`,
        needs,
      },
    );
  for (const file of need.files) addFileStep(lane, facts, file);
  const { at = '', keep = 0 } = node.snapshots ?? {};
  lane.add(
    { kind: 'snapshot-timer', unit, on: true },
    {
      title: msg`Save a snapshot on ${node.host} every day at ${at}`,
      before: msg`no timer, or a different one`,
      after: msg`the latest ${keep} are kept in ${folder}, using at most a tenth of the disk, with the document and the encrypted recovery kit; they contain all keys, so only root can read them`,
      needsRoot: true,
      commands: [
        `systemctl enable ${unit}.timer`,
        `systemctl restart ${unit}.timer`,
        `systemctl start ${unit}.service   # at the end, if the host has no snapshot of the last day`,
      ],
      undo: msg`destroy removes the timer and the snapshots`,
      needs,
    },
  );
}

/**
 * Adds the steps that remove the timer.
 * @param snapshots they `stay` with the node, are `left` behind without it, or are `deleted`
 */
export function addTimerRemoval(
  lane: Lane,
  facts: ReachableFacts,
  snapshots: 'stay' | 'left' | 'deleted',
  needs: readonly string[] = [],
): void {
  const { node } = lane;
  if (!isRecorded(node, facts)) return;
  const { unit, folder, service, timer, script, token } = pathsOf(node);
  // An interrupted removal may have left some of them.
  const runs = hasTimerFiles({ node, facts });
  const own = ownFolder(node.clusterId, facts);
  const isOthers = facts.snapshots !== undefined && own === undefined;
  const archives = snapshots === 'deleted' && !isOthers;
  const leaves = snapshots === 'left' && own !== undefined;
  if (!runs && !archives && !leaves) return;
  if (leaves)
    lane.builder.issue({
      severity: 'note',
      code: 'data-kept',
      host: node.host,
      message: msg`The daily snapshots in ${folder} are kept. They contain all keys and tokens`,
    });
  lane.add(
    {
      kind: 'snapshot-timer',
      unit,
      on: false,
      ...(archives && { folder }),
      ...(leaves && { leaves: folder }),
    },
    {
      title: archives
        ? msg`Remove the daily snapshots from ${node.host}`
        : msg`Stop the daily snapshots on ${node.host}`,
      before: runs
        ? msg`a timer saves snapshots in ${folder}`
        : msg`an earlier timer saved snapshots in ${folder}`,
      after: archives ? msg`no timer, and no snapshots` : msg`no timer; the snapshots are kept`,
      risk: archives ? 'high' : 'low',
      needs,
      needsRoot: true,
      commands: [
        ...(runs ? [`systemctl disable --now ${unit}.timer`] : []),
        ...(archives ? [`rm ${commandLine([`${folder}/`])}*.snap`] : []),
      ],
    },
  );
  for (const path of [token, service, timer, script]) {
    const sha256 = digestAt(facts, path);
    if (sha256 === undefined) continue;
    lane.add(
      { kind: 'file-remove', path, directory: false, sha256 },
      {
        title: msg`Remove ${path}`,
        before: msg`a file managed by Raftyard`,
        after: msg`absent`,
        needsRoot: true,
        commands: [commandLine(['rm', '-f', path])],
      },
    );
  }
}
