/** Removes a cluster's resources from a host and restores the host's previous state. */

import { combined, hooks } from '../../capabilities/contract/index.js';
import type { RemovalOptions } from '../../capabilities/contract/plan.js';
import { reloadDuePath } from '../../desired/agent-config/settings.js';
import { entrypointPaths } from '../../desired/entrypoint.js';
import { verifiedImagePath } from '../../desired/index.js';
import { CLUSTER_LABEL, isOwnVolume, NODE_LABEL } from '../../desired/labels.js';
import { secretGuardPath, statePath } from '../../desired/paths.js';
import type { DesiredNode } from '../../desired/types.js';
import { enableCommands, isManaged } from '../../shell/firewall.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, rulesIn } from '../../text/index.js';
import type { Role } from '../../topology/types.js';
import type { Lane, PlanBuilder } from '../builder.js';
import { PLAN_PARTS } from '../capabilities.js';
import { failedCheckPaths } from '../cluster/check-markers.js';
import { addRemoval } from '../cluster/steps.js';
import { addBaselineRemovals } from '../continuity/baselines.js';
import type { ContainerFacts, HostState, ReachableFacts } from '../facts.js';
import type { CapabilityState } from '../host/steps.js';
import { revisionPath } from '../lineage/paths.js';
import { restartDuePath } from '../security/restart-due.js';
import { dataVolumeOf, hasAnonymousData, runsServer } from '../server-data.js';
import { addClosing } from './closing.js';
import { addRestartResume } from './engine-restart.js';
import { addFileRemoval } from './file-step.js';
import { fileAt } from './files.js';
import { addChains } from './firewall.js';
import { startIssue } from './firewall-start.js';
import { uploadPath } from './steps.js';

export interface DestroyOptions {
  /** Keep the data volumes on the hosts. */
  readonly keepData?: boolean;
}

/** Options for removing one node's resources. */
interface Removal extends DestroyOptions {
  /** Steps that must succeed before its container is removed. */
  readonly needs?: readonly string[];
  /** Role of the node, for a volume whose container is gone; absent if unknown. */
  readonly role?: Role;
  /** The whole cluster is removed. */
  readonly destroys?: boolean;
}

export const foreignVolume = (name: string, host: string): Message =>
  msg`The volume ${name} on ${host} does not belong to this cluster, and is kept`;

/**
 * Adds the step that deletes a data volume, if it is the cluster's. Preflight reads the labels of only one volume
 * on each host; the step reads those of any other.
 * @param role of its agent; undefined if unknown
 */
export function addVolumeRemoval(
  lane: Lane,
  { volume }: ReachableFacts,
  name: string,
  role: Role | undefined,
): void {
  const { clusterId, host } = lane.node;
  if (!isOwnVolume(clusterId, name, volume?.name === name ? volume.labels : undefined)) {
    lane.builder.issue({ severity: 'warning', code: 'data-kept', host, message: foreignVolume(name, host) });
    return;
  }
  const contents = {
    server: msg`contains the Raft state, the KV store and the catalog`,
    client: msg`contains the client’s node ID and the services registered through its API`,
    unknown: msg`contains the data of a former agent`,
  };
  lane.add(
    { kind: 'volume-remove', name },
    {
      title: msg`Remove the data volume ${name}`,
      before: contents[role ?? 'unknown'],
      after: msg`permanently deleted`,
      risk: role === 'client' ? 'low' : 'high',
      commands: [commandLine(['docker', 'volume', 'rm', name])],
    },
  );
}

const roleOf = (container: ContainerFacts): Role => (runsServer(container) ? 'server' : 'client');

const ownContainers = ({ clusterId }: DesiredNode, { containers }: ReachableFacts): ContainerFacts[] =>
  containers.filter(({ labels }) => labels[CLUSTER_LABEL] === clusterId);

/** Returns the names of the cluster's data volumes on a host. Preflight reads only one, which the container may not be using. */
export function volumesOn(node: DesiredNode, facts: ReachableFacts): string[] {
  const { clusterId } = node;
  const { volume } = facts;
  const mounted = ownContainers(node, facts).flatMap((container) => {
    const name = `raftyard-${clusterId.slice(0, 8)}-${container.labels[NODE_LABEL]}`;
    return dataVolumeOf(container) === name ? [name] : [];
  });
  return [...new Set([...(volume?.labels[CLUSTER_LABEL] === clusterId ? [volume.name] : []), ...mounted])];
}

function commandFor({ destroys, keepData }: Removal): NonNullable<RemovalOptions['command']> {
  if (destroys) return keepData ? 'destroy-keep-data' : 'destroy';
  return keepData ? 'keep-data' : 'apply';
}

/** Adds the steps that remove a cluster's resources from a host. */
export function removeNode(
  node: DesiredNode,
  facts: ReachableFacts,
  options: Removal,
  builder: PlanBuilder,
): void {
  const lane = builder.lane(node);
  const removal = {
    keepData: options.keepData === true,
    needs: options.needs ?? [],
    command: commandFor(options),
  };
  addRestartResume(lane, facts);
  for (const remove of hooks(PLAN_PARTS, 'removeContainers')) remove(lane, facts, removal);
  const own = ownContainers(node, facts);
  for (const container of own) {
    if (hasAnonymousData(container))
      builder.issue({
        severity: options.keepData === true ? 'confirm' : 'note',
        code: 'data-loss',
        host: node.host,
        message: msg`The data of ${node.node} is on an anonymous volume, and is deleted with its container`,
      });
    addRemoval(lane, container, {
      risk: runsServer(container) ? 'high' : 'medium',
      needs: options.needs ?? [],
    });
  }
  for (const volume of volumesOn(node, facts)) {
    if (options.keepData === true)
      builder.issue({
        severity: 'note',
        code: 'data-kept',
        host: node.host,
        message: msg`The data volume ${volume} is kept`,
      });
    else addVolumeRemoval(lane, facts, volume, own.map(roleOf)[0] ?? options.role);
  }
  addBaselineRemovals(node.clusterId, facts, lane);
  const { state, changeable } = facts.workdir;
  if (state?.clusterId !== node.clusterId) return;
  if (changeable === undefined) {
    const firewall = undoFirewall(node, facts, lane);
    const kept = hooks(PLAN_PARTS, 'removeFromHost').map((remove) => remove(lane, facts, removal) ?? {});
    removeFiles(node, facts, lane, { ...combined(kept), ...firewall });
    return;
  }
  // That user could also have altered the host state, which determines what root restores and removes.
  builder.issue({
    severity: 'warning',
    code: 'workdir-changeable',
    host: node.host,
    message: msg`Another user can change ${changeable}: the files in ${node.workdir} are kept, along with the firewall rules, DNS settings and daily snapshots recorded there`,
    hint: msg`Correct the owner and mode of ${changeable}, check the files, then try again.`,
  });
}

/** What a later run has to undo. */
type Kept = CapabilityState & Partial<Pick<HostState, 'firewallDisabled' | 'firewallBefore'>>;

function undoFirewall(node: DesiredNode, facts: ReachableFacts, lane: Lane): Kept {
  const { state } = facts.workdir;
  const { active, enabledAtBoot } = facts.firewall;
  if (state === undefined) return {};
  addClosing(
    lane,
    facts.firewall,
    state.rules,
    (count, from) => msg`Remove ${rulesIn(count)} added by Raftyard from ${from}`,
  );
  const before = state.firewallBefore;
  if (!state.firewallDisabled || before === undefined || !isManaged(before.kind)) return {};
  const asWeLeftIt = !active && !enabledAtBoot;
  if (!asWeLeftIt) {
    lane.builder.issue({
      severity: 'note',
      code: 'firewall-changed',
      host: node.host,
      message: msg`${before.kind} was changed after Raftyard stopped it, and is left as is`,
    });
    return {};
  }
  const issue = before.active ? startIssue(facts) : null;
  if (issue?.severity === 'blocker') {
    lane.builder.issue({ ...issue, severity: 'warning', code: 'engine-restart-deferred' });
    return { firewallDisabled: true, firewallBefore: before };
  }
  if (issue !== null) lane.builder.issue(issue);
  lane.add(
    { kind: 'firewall-enable', firewall: before.kind, start: before.active, boot: before.enabledAtBoot },
    {
      title: msg`Start ${before.kind} again`,
      before: msg`stopped and disabled by Raftyard`,
      after: firewallStateText(before),
      risk: 'medium',
      needsRoot: true,
      commands: enableCommands(before.kind, { start: before.active, boot: before.enabledAtBoot }).map(
        commandLine,
      ),
    },
  );
  addChains(lane, facts, before.kind);
  return {};
}

function firewallStateText({
  active,
  enabledAtBoot,
}: {
  readonly active: boolean;
  readonly enabledAtBoot: boolean;
}): Message {
  if (active)
    return enabledAtBoot
      ? msg`running, starts at boot, as before`
      : msg`running, does not start at boot, as before`;
  return enabledAtBoot
    ? msg`stopped, starts at boot, as before`
    : msg`stopped, does not start at boot, as before`;
}

/** @param kept what a later run has to remove; the host state then stays, with nothing else in it */
function removeFiles(node: DesiredNode, facts: ReachableFacts, lane: Lane, kept: Kept): void {
  const { state } = facts.workdir;
  if (state === undefined) return;
  const remove = (path: string, directory: boolean, sha256?: string): void => {
    // The state file may have been edited: paths outside the working directory are never removed.
    if (path !== node.workdir && (!path.startsWith(`${node.workdir}/`) || /\/\.\.?(\/|$)/.test(path))) {
      lane.builder.issue({
        severity: 'warning',
        code: 'elsewhere',
        host: node.host,
        message: msg`${path} is outside ${node.workdir} and is not removed`,
      });
      return;
    }
    addFileRemoval(lane, { path, sha256, directory });
  };
  // A guard that stayed, unrecorded or edited, would stop the agent of the next deployment.
  const guard = fileAt(facts, secretGuardPath(node.workdir));
  const files = [
    ...state.files.filter(({ path }) => path !== guard?.path),
    ...(guard === undefined ? [] : [guard]),
  ];
  for (const file of files) {
    const have = fileAt(facts, file.path);
    if (have !== undefined && have.sha256 !== file.sha256) {
      lane.builder.issue({
        severity: 'note',
        code: 'edited-file',
        host: node.host,
        message: msg`${file.path} was edited manually after Raftyard wrote it, and is kept`,
      });
      continue;
    }
    remove(file.path, false, file.sha256);
  }
  const secretDirectories = new Set<string>();
  const entrypoints = entrypointPaths(node.workdir).filter((path) => fileAt(facts, path) !== undefined);
  for (const path of [...(state.secretFiles ?? []), ...entrypoints]) {
    remove(path, false);
    const directory = path.slice(0, path.lastIndexOf('/'));
    secretDirectories.add(directory);
    secretDirectories.add(directory.slice(0, directory.lastIndexOf('/')));
  }
  for (const directory of secretDirectories) remove(directory, true);
  // Left by an upload that was interrupted and not resumed.
  const upload = uploadPath(node.workdir);
  if (facts.workdir.files.some((file) => file.path === upload)) remove(upload, false);
  for (const path of [
    ...failedCheckPaths(node.workdir),
    reloadDuePath(node.workdir),
    revisionPath(node.workdir),
  ])
    if (facts.workdir.files.some((file) => file.path === path)) remove(path, false);
  const proven = verifiedImagePath(node.workdir);
  if (facts.workdir.proven !== undefined) remove(proven, false);
  if (facts.workdir.restartDue !== undefined) remove(restartDuePath(node.workdir), false);
  const path = statePath(node.workdir);
  const keepsState = Object.keys(kept).length > 0;
  if (!keepsState) {
    remove(path, false);
    remove(`${node.workdir}/.raftyard`, true);
  }
  const directories = new Set(files.map((file) => file.path.slice(0, file.path.lastIndexOf('/'))));
  directories.delete(node.workdir);
  for (const directory of directories) remove(directory, true);
  const { version, clusterId, clusterName, madeWorkdir } = state;
  if (!keepsState && madeWorkdir) remove(node.workdir, true);
  if (!keepsState || lane.last === undefined) return;
  const nothing = { rules: [], files: [], firewallDisabled: false };
  lane.add(
    {
      kind: 'record',
      statePath: path,
      state: { version, clusterId, clusterName, node: state.node, madeWorkdir, ...nothing, ...kept },
    },
    {
      title: msg`Record the resources that Raftyard manages`,
      before: msg`recorded earlier`,
      after: msg`${path} records what remains to be removed`,
      needsRoot: true,
      risk: 'none',
      commands: [`write ${path}`],
    },
  );
}
