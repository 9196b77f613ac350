/** Plans one host: the steps that depend on no other host, and the work deferred to its agent's turn. */

import { combined, hooks } from '../../capabilities/contract/index.js';
import type { OnHost } from '../../capabilities/contract/plan.js';
import { LAST_STAGE } from '../../desired/index.js';
import { backupContainerName, CLUSTER_LABEL, CONFIG_LABEL } from '../../desired/labels.js';
import type { DesiredNode } from '../../desired/types.js';
import { sha256Hex } from '../../digest.js';
import { type Message, msg } from '../../text/index.js';
import { isIpAddress } from '../../values/index.js';
import type { Lane, PlanBuilder } from '../builder.js';
import { PLAN_PARTS } from '../capabilities.js';
import { formerAddress, hasAddress, hasLostAddress } from '../cluster/addresses.js';
import { newlyFollows } from '../cluster/autopilot.js';
import {
  type Membership,
  missesNewNodes,
  previousContainer,
  recordedNodes,
} from '../cluster/former-nodes.js';
import { joinTargets } from '../cluster/migration.js';
import { addRejoin, type Refused, refusedBlocker } from '../cluster/rejoin-age.js';
import { hasFiles } from '../cluster/restart-files.js';
import { containerNeed } from '../cluster/steps.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../facts.js';
import { openAmong } from '../open-work/rules.js';
import type { PlanOptions } from '../options.js';
import { addReload, certificateNeed } from '../security/certificates.js';
import { needsSecretToStart } from '../security/secret-guard.js';
import { addSecretFiles, secretNeeds, startedWithoutToken } from '../security/secrets.js';
import { inForceBefore, type RollOut, reachedOf } from '../security/stages.js';
import type { PlanIssue } from '../types.js';
import { existingContainer, isOurs } from './compare.js';
import { hasUnusableDocker } from './containers.js';
import { dataMoveIssues, leavesNamedVolume, unusedVolumeBlocker, volumeToCopy } from './data-move.js';
import { hasEarlierScript } from './earlier-script.js';
import { addRestartResume } from './engine-restart.js';
import { digestAt } from './files.js';
import { addFirewall, leftOpen } from './firewall.js';
import { firewallNeed } from './firewall-need.js';
import { startIssue, startsFirewall } from './firewall-start.js';
import { addImage, imageBlocker } from './image.js';
import {
  adoptedBlocker,
  adoptedStays,
  adoptedTelemetry,
  conflicts,
  emptyLogBlocker,
  grpcBlocker,
  hostBlockers,
  leftoverContainer,
  upgradeBlocker,
} from './issues.js';
import { addServiceFiles, beforeTokens, NO_SERVICES, serviceIssues, servicesNeed } from './services.js';
import { snapProblem } from './snap.js';
import type { CapabilityState } from './steps.js';
import {
  addFiles,
  addRecord,
  addRecordBeforeRestart,
  addVolume,
  type FirewallNeed,
  type HostInput,
  lateNameFile,
  recordedState,
} from './steps.js';
import { apiElsewhere, newContainerIssues } from './successor.js';
import { securedBlocker, versionBlocker } from './versions.js';
import type { Leadership, Need, NodeWork, RestartFiles } from './work.js';

export interface NodeOptions extends PlanOptions {
  readonly rollOut: RollOut;
  readonly membership: Membership;
  /** State of the datacenter. */
  readonly leadership: Leadership;
  /** MinQuorum of the datacenter follows the number of its servers. */
  readonly follows: boolean;
  /** Servers that Consul would refuse to start. */
  readonly refused: Refused;
}

/** Returns the issues that stop work on a host, or need attention first. */
function firstIssues(
  input: HostInput,
  existing: ContainerFacts | undefined,
  foreign: boolean,
  { refused, leadership }: NodeOptions,
  need: Need,
): readonly PlanIssue[] {
  const { node, facts, adopted, archive } = input;
  // Without the list of containers, the node's own agent would look like a foreign program, and its data like none.
  if (hasUnusableDocker(facts)) return hostBlockers(node, facts, undefined);
  const stays =
    existing?.running === true && leadership !== 'leaderless' && (need === 'none' || need === 'later');
  const upgrade = foreign ? null : upgradeBlocker(node, facts, existing, need === 'replace');
  const extra = [
    imageBlocker(node, facts, archive),
    grpcBlocker(node),
    versionBlocker(node),
    securedBlocker(node),
    startsFirewall(node, facts) ? startIssue(facts) : null,
    upgrade,
    foreign || upgrade?.severity === 'blocker' ? null : emptyLogBlocker(node, facts, existing),
    adopted ? adoptedStays(node, existing) : null,
    adopted ? adoptedTelemetry(node) : null,
    adopted ? null : snapProblem(node, facts),
  ];
  return [
    ...hostBlockers(node, facts, foreign && !adopted ? undefined : existing),
    ...(adopted && node.secret !== undefined ? [adoptedBlocker(node)] : []),
    ...extra.flatMap((issue) => (issue === null ? [] : [issue])),
    ...conflicts(input, existing),
    ...(need === 'run' ? newContainerIssues(node, facts, input.all, leadership) : []),
    ...(need === 'run' ? unusedVolumeBlocker(node, facts) : []),
    ...(need === 'run' || need === 'replace' ? apiElsewhere(node) : []),
    ...refusedBlocker(node, refused),
    ...hooks(PLAN_PARTS, 'hostIssues').flatMap((issues) => issues(input, stays)),
  ];
}

/** Returns warnings for containers of this cluster that belong to no node of the document. */
const orphans = (
  { node, facts }: HostInput,
  known: readonly (ContainerFacts | undefined)[],
): readonly PlanIssue[] =>
  facts.containers
    .filter((container) => container.labels[CLUSTER_LABEL] === node.clusterId && !known.includes(container))
    .map(({ name }) => ({
      severity: 'warning',
      code: 'orphan',
      host: node.host,
      message: msg`${name} belongs to this cluster, but not to any node in the document; destroy removes it`,
    }));

interface Wanted {
  readonly need: Need;
  readonly why: readonly Message[];
  readonly held?: readonly Message[];
}

/** Returns whether a client would find no server after its next start, because all of its join addresses are leaving or gone. */
function losesServers({ node, membership, all }: HostInput, existing: ContainerFacts | undefined): boolean {
  if (node.role !== 'client' || existing === undefined) return false;
  const wanted = joinTargets(node.container.command);
  const targets = joinTargets(existing.command);
  if (targets.some((address) => wanted.includes(address))) return false;
  if (membership.leaving.length + membership.hosts.length > 0 || membership.readdressed) return true;
  const isGone = (address: string): boolean =>
    isIpAddress(address) && Object.values(all).every((one) => one.reachable && !hasAddress(one, address));
  return targets.length > 0 && targets.every(isGone);
}

/** Adds the reasons for a recreation that a comparison of the containers does not show. */
function withOwnReasons(input: HostInput, existing: ContainerFacts | undefined, found: Wanted): Wanted {
  if (input.movesData === true)
    return { need: 'replace', why: [...(found.need === 'replace' ? found.why : []), msg`data volume`] };
  return losesServers(input, existing) && found.need === 'later'
    ? { need: 'replace', why: [msg`server addresses`] }
    : found;
}

/**
 * Returns whether a recreation was interrupted after it had stopped the old container, which may not start with the new files. A recreation
 * opens a record, writes the successor's start script, turns the restart policy off, stops the container, and renames it. The policy alone
 * proves nothing, because users turn it off too.
 */
function isHalfReplaced(node: DesiredNode, facts: ReachableFacts, existing: ContainerFacts): boolean {
  const isSetAside = existing.name === backupContainerName(node.container.name);
  const wasInterrupted = openAmong(facts.work ?? []).length > 0;
  const scriptLabel = facts.workdir.scriptValues?.find((line) => line.includes(`${CONFIG_LABEL}=`));
  const hasSuccessorScript = scriptLabel?.includes(`=${existing.labels[CONFIG_LABEL]}`) === false;
  const wasStoppedForIt = existing.restart === 'no' && wasInterrupted && hasSuccessorScript;
  return !existing.running && (isSetAside || wasStoppedForIt);
}

/** Returns what is planned for a container: without a leader it is only started, unless a user typed the cluster's name. */
function allowed(
  { node, facts }: HostInput,
  existing: ContainerFacts | undefined,
  wanted: Wanted,
  options: NodeOptions,
): Wanted {
  if (wanted.need !== 'replace' || existing === undefined) return wanted;
  if (options.leadership !== 'leaderless' || options.withoutLeader === node.clusterName) return wanted;
  if (hasLostAddress(node, facts, existing)) return wanted;
  if (isHalfReplaced(node, facts, existing)) return wanted;
  return { need: existing.running ? 'none' : 'start', why: [], held: wanted.why };
}

/** Returns a node's container. One that keeps restarting over a damaged secret file counts as stopped, although Docker calls it running. */
function containerOf(
  node: DesiredNode,
  facts: ReachableFacts,
  { rollOut, secrets }: NodeOptions,
): ContainerFacts | undefined {
  const existing = existingContainer(node, facts);
  if (existing === undefined || !needsSecretToStart(node, facts, existing)) return existing;
  // Docker does not report the loop in the moment of each start, and the plan must be the same then.
  const isEmpty = [undefined, sha256Hex('')].includes(digestAt(facts, node.secret?.path ?? ''));
  if (!existing.restarting && !(isEmpty && facts.agent === undefined)) return existing;
  const needed = secretNeeds({ node, facts, adopted: false }, rollOut, secrets, 'stopped');
  return needed.some(({ path }) => path === node.secret?.path) ? { ...existing, running: false } : existing;
}

function addAdoption(lane: Lane, { id, name }: ContainerFacts): void {
  lane.add(
    { kind: 'adopt', id, name },
    {
      title: msg`Adopt the running container ${name}`,
      before: msg`not managed by Raftyard`,
      after: msg`recorded as part of this cluster; container and volume are not changed`,
      risk: 'none',
      needsRoot: true,
      undo: msg`destroy does not change an adopted container`,
    },
  );
}

const capabilityState = (host: OnHost, moment: 'before' | 'after'): CapabilityState =>
  combined(hooks(PLAN_PARTS, 'hostState').map((state) => state(host, moment)));

/** Returns the firewall rules to close at the end, and the state recorded after that, when the capabilities are done too. */
function endingOf(input: HostInput, firewall: FirewallNeed): Pick<NodeWork, 'ending'> {
  const { stale: rules, ours } = firewall;
  const { leaving, stuck, gone } = input.membership;
  const forgotten = leaving.length + gone.length > 0;
  if (rules.length === 0 && !(forgotten && input.node.role === 'server')) return {};
  const nodes = recordedNodes({ ...input.membership, leaving: [], gone: [], stuck });
  const closed = new Set(rules);
  const state = recordedState(
    { ...input, capabilityState: capabilityState(input, 'after') },
    {
      ...firewall,
      ours: ours.filter((rule) => !closed.has(rule)),
    },
  );
  return { ending: { rules, state: { ...state, ...(state.nodes === undefined ? {} : { nodes }) } } };
}

/**
 * Adds the steps that a host can run before its agent's turn, and all of its issues.
 * @returns the node's planning state; null if an issue prevents any work there
 */
export function planNode(
  node: DesiredNode,
  facts: ReachableFacts,
  all: Facts,
  options: NodeOptions,
  builder: PlanBuilder,
): NodeWork | null {
  const { leadership, rollOut } = options;
  const previous = previousContainer(node, options.membership);
  const existing = previous === undefined ? containerOf(node, facts, options) : undefined;
  const foreign = existing !== undefined && !isOurs(existing, node);
  const recorded = facts.workdir.state?.adopted === true && facts.workdir.state.clusterId === node.clusterId;
  const adopted = foreign && (recorded || options.adopt === true);
  const lane = builder.lane(node);
  const movesData = !foreign && leavesNamedVolume(node, facts, existing);
  const input: HostInput = {
    node,
    facts,
    all,
    adopted,
    archive: options.archive === true,
    membership: options.membership,
    capabilityState: capabilityState({ node, facts }, 'before'),
    minQuorum: options.follows,
    keepsScript: hasEarlierScript(node, facts, existing),
    movesData,
  };

  const found = containerNeed(node, facts, existing, adopted, leadership !== 'new');
  const { need, why, held } = allowed(input, existing, withOwnReasons(input, existing, found), options);
  const issues = firstIssues(input, existing, foreign, options, need);
  for (const issue of issues) builder.issue(issue);
  if (issues.some(({ severity }) => severity === 'blocker' || severity === 'conflict')) return null;
  const aside = leftoverContainer(node, facts, existing);
  for (const orphan of orphans(input, [existing, aside, previous])) builder.issue(orphan);

  const firewall = firewallNeed(input);
  for (const issue of leftOpen(input, firewall)) builder.issue(issue);
  const runs = existing?.running === true;
  const agent = !runs ? 'stopped' : need === 'replace' ? 'recreated' : 'stays';
  const needed = secretNeeds(input, rollOut, options.secrets, agent);
  const tls = certificateNeed(node, facts, existing, needed, options.secrets);
  const urgent = tls.unusable ? tls.files : [];
  const secrets = needed.filter((file) => !urgent.includes(file));
  // Files that a container reads at start stay unchanged while that container stays.
  const services = held === undefined ? servicesNeed(input, options.secrets) : NO_SERVICES;
  serviceIssues(node, facts, existing, adopted, builder);
  for (const issue of dataMoveIssues(node, facts, { existing, aside }, need)) builder.issue(issue);

  const creating = need === 'run' || need === 'replace';
  const newlyAdopted = adopted && !recorded;
  // While ACLs are being enabled, the files of services stay until every agent has its token.
  const servicesNow = rollOut.active.has('acl') ? beforeTokens(services) : services;
  const files: RestartFiles = { input, firewall, secrets, services: servicesNow };
  const waits = runs && need !== 'replace' && rollOut.change === 'roll-out';
  const stops = waits
    ? reachedOf(rollOut, node.node) < LAST_STAGE
    : leadership === 'led' && need === 'replace';
  // The start script of an earlier version is no change by itself, but any other change of the host replaces it.
  const renewing = { ...input, keepsScript: false };
  const turn = (stops || held !== undefined) && hasFiles(files) ? { ...files, input: renewing } : undefined;
  const conditions = { secrets: options.secrets, flushesFirewall: firewall.disable || firewall.enable };
  const capabilities = hooks(PLAN_PARTS, 'prepareHost', 'dns').map((prepare) => prepare(input, conditions));
  const changes =
    creating ||
    need === 'start' ||
    aside !== undefined ||
    firewall.missing.length > 0 ||
    firewall.disable ||
    firewall.enable ||
    hasFiles({ ...files, services }) ||
    tls.outdated ||
    newlyAdopted ||
    (options.minQuorum === true && newlyFollows(input)) ||
    capabilities.some((one) => one.changes);
  addRestartResume(lane, facts);
  const written = changes ? renewing : input;
  if (turn !== undefined) addRecordBeforeRestart(lane, input, firewall);
  else if (changes || missesNewNodes(input)) addRecord(lane, input, recordedState(written, firewall));
  if (newlyAdopted && existing !== undefined) addAdoption(lane, existing);
  addFirewall(lane, input, firewall);
  for (const { addSteps } of capabilities) addSteps?.(lane);
  addSecretFiles(lane, urgent);
  if (turn === undefined) {
    addFiles(lane, written);
    addSecretFiles(lane, secrets, waits ? inForceBefore(rollOut, node.node, 1) : undefined);
    addServiceFiles(lane, servicesNow);
  }
  const goesOn = turn === undefined && (need === 'none' || need === 'later') && rollOut.change !== 'roll-out';
  // Without a leader, a client accepts no token for a reload, or has not even finished starting.
  const isCutOff = tls.outdated || startedWithoutToken(input, options.secrets);
  const restarts = goesOn && isCutOff && node.role === 'client' && (facts.agent?.leader ?? '') === '';
  // An agent that cannot start on its old address takes no reload, and its successor reads the new files.
  const canReload = runs && (facts.agent !== undefined || formerAddress(node, existing) === undefined);
  const reloads = tls.unusable ? canReload : goesOn && tls.outdated && !restarts;
  const repaired = reloads ? [addReload(lane, facts)] : [];
  if (creating) {
    addImage(lane, input);
    addVolume(lane, input);
  }
  addRejoin(lane, node, existing, options.refused);
  // Without a leader, the recreation cannot verify the new agent, and leaves the original data for a later step to remove.
  const unverified = need === 'replace' && leadership !== 'led' && volumeToCopy(node, existing) !== undefined;
  const nameFile = lateNameFile(input);
  return {
    node,
    facts,
    existing,
    ...(nameFile === undefined ? {} : { nameFile }),
    aside: aside ?? (unverified ? existing : undefined),
    need,
    why,
    ...(held === undefined ? {} : { held }),
    services,
    ...(tls.unusable ? { certificates: { repaired } } : {}),
    ...(restarts ? { certificates: { restart: 'always' } } : {}),
    ...(turn === undefined ? {} : { turn }),
    ...endingOf(written, firewall),
    ...combined(capabilities.map(({ deferred }) => deferred(() => recordedState(written, firewall)))),
  };
}
