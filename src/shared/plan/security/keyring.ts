/**
 * Repairs gossip keyrings that were changed with `consul keyring`. That command leaves the agents' configuration files alone, whereas a
 * rotation by Raftyard rewrites them: a file with another key therefore means that the secret store is outdated, and nothing is repaired.
 */

import { imageFamily } from '../../consul/index.js';
import { GOSSIP_KEY, GOSSIP_KEY_NEXT, primaryDatacenter, secretPlaceholder } from '../../desired/index.js';
import { CLUSTER_LABEL } from '../../desired/labels.js';
import { commandLine } from '../../shell/quote.js';
import { asAgent, msg, plural, suggest } from '../../text/index.js';
import { canonicalAddress } from '../../values/index.js';
import type { PlanBuilder } from '../builder.js';
import { agentsOf } from '../cluster/migration.js';
import { dataDirectory } from '../cluster/rejoin-age.js';
import type { Draft } from '../draft.js';
import { existingContainer } from '../host/compare.js';
import { mustKeepGossipKeys } from './kept-gossip-keys.js';
import { type KeyringFacts, LAN_KEYRING } from './keyring-types.js';
import { OTHER_KEY } from './secrets.js';

/** An agent that belongs to the cluster: a node of the document that was deployed, or a former node that is still alive. */
interface Agent {
  readonly node: string;
  readonly host: string;
  readonly keyring: KeyringFacts | undefined;
  /** Keyring operations reach it. */
  readonly present: boolean;
  /** Its container, if it is a server that can run keyring operations. */
  readonly operator: string | undefined;
}

function agentsIn({ topology, nodes, facts, membership }: Draft): readonly Agent[] {
  const reports = agentsOf(facts).filter(({ members }) => members !== undefined);
  const reported = new Set(reports.map(({ datacenter }) => datacenter));
  const alive = new Set(
    reports
      .flatMap(({ members = [] }) => members)
      .flatMap((member) => (member.alive ? [canonicalAddress(member.address)] : [])),
  );
  const former = membership.leaving.flatMap(({ at, alive: runs, datacenter, address }) =>
    at === undefined || !runs || nodes.some(({ host }) => host === at.node.host)
      ? []
      : [{ ...at.node, datacenter, advertise: address }],
  );
  return [...nodes, ...former].flatMap(({ node, host, datacenter, advertise }): readonly Agent[] => {
    const found = facts[host];
    const isMember = alive.has(canonicalAddress(advertise));
    if (found?.reachable !== true)
      return [{ node, host, keyring: undefined, present: isMember, operator: undefined }];
    const own = found.containers.filter(({ labels }) => labels[CLUSTER_LABEL] === topology.id);
    if (own.length === 0) return [];
    const running = own.find((container) => container.running);
    const present = running !== undefined && (isMember || !reported.has(datacenter));
    const { agent, keyring } = found;
    // With ACLs, the operations need a leader and the management token, which only servers of the primary datacenter get.
    const allowed =
      !topology.secure.acl || (datacenter === primaryDatacenter(topology) && agent?.leader !== '');
    const operates = present && allowed && (agent?.server ?? running.command.includes('-server'));
    return [{ node, host, keyring, present, operator: operates ? running.name : undefined }];
  });
}

/** How the keyrings differ from the secret store. */
interface Changes {
  readonly agents: readonly Agent[];
  /** Names of the agents whose keyrings differ. */
  readonly changed: readonly string[];
  /** Keys that are not in the store. */
  readonly foreign: readonly string[];
  /** The agents that encrypt with one of those. */
  readonly switched: readonly Agent[];
}

/** Returns the digests of the stored gossip key and, during a rotation, of the next one; none if the store has no key. */
function storedKeys({ topology, options: { secrets } }: Draft): readonly string[] {
  const [key, next] = [GOSSIP_KEY, GOSSIP_KEY_NEXT].map((name) => secrets?.digest(secretPlaceholder(name)));
  if (!topology.secure.gossip || key === undefined) return [];
  return next === undefined ? [key] : [key, next];
}

/** Returns the changes to the keyrings; null if there are none, or if the store is not known to have the cluster's key. */
function changesOf(draft: Draft): Changes | null {
  const stored = storedKeys(draft);
  const agents = agentsIn(draft);
  const adopted = draft.rollOut.change === 'rotation' ? [] : (draft.options.secrets?.secondaryKeys ?? []);
  const isForeign = (key: string): boolean => !stored.includes(key) && !adopted.includes(key);
  if (agents.some(({ keyring }) => keyring !== undefined && isForeign(keyring.configured))) return null;
  const changed = agents.filter(({ keyring }) => keyring?.installed.some(isForeign));
  if (changed.length === 0) return null;
  return {
    agents,
    changed: changed.map(({ node }) => node),
    foreign: [
      ...new Set(changed.flatMap(({ keyring }) => keyring?.installed.filter(isForeign) ?? [])),
    ].sort(),
    switched: changed.filter(({ keyring }) => keyring?.primary.some(isForeign)),
  };
}

/** Adds a step for each server that can repair the keyrings, since each may be alone in its WAN pool. Returns the ID of the last. */
function addRepair(
  builder: PlanBuilder,
  { agents, changed, foreign, switched }: Changes,
  needs: readonly string[],
): readonly string[] {
  const before =
    switched.length > 0
      ? msg`the primary gossip key of ${switched.map(({ node }) => node)} was not installed by Raftyard`
      : msg`a gossip key that Raftyard did not install is accepted by ${changed}`;
  let gate = needs;
  for (const { host, node, operator: container } of agents) {
    if (container === undefined) continue;
    const id = builder.add(
      host,
      { kind: 'keyring-repair', container, remove: foreign },
      {
        node,
        title: msg`Reset the gossip keyrings to the stored key`,
        before,
        after: msg`every agent has only the key in your secret store; nothing is restarted`,
        risk: 'medium',
        commands: ['install', 'use', 'remove'].map(
          (op) =>
            `docker exec ${container} consul keyring -${op} …   # the key is sent over SSH, not as an argument`,
        ),
        needs: gate,
      },
    );
    gate = [id];
  }
  builder.issue({
    severity: 'confirm',
    code: 'foreign-key',
    scope: foreign,
    message: plural(
      foreign.length,
      msg`A gossip key that Raftyard did not install is removed from every agent. Agents outside the document that depend on it are cut off`,
      msg`${foreign.length} gossip keys that Raftyard did not install are removed from every agent. Agents outside the document that depend on them are cut off`,
    ),
    hint: msg`If the stored key was replaced because it leaked, rotate the key${suggest('rotate')}. If someone else has an unfinished rotation, let them finish it first.`,
  });
  return gate;
}

/** Blocks if the only hosts with a newer key are those of leaving nodes, whose files are not compared otherwise. */
function refuseOutdatedKey(builder: PlanBuilder, draft: Draft): void {
  const stored = storedKeys(draft);
  if (stored.length === 0 || builder.issues.some(({ code }) => code === 'other-key')) return;
  for (const { host, keyring } of agentsIn(draft))
    if (keyring !== undefined && !stored.includes(keyring.configured))
      builder.issue({ severity: 'blocker', code: 'other-key', host, ...OTHER_KEY });
}

/** Reports a repair that must wait. A new agent has only the stored key, and cannot join agents that encrypt with another. */
function reportWaiting(builder: PlanBuilder, draft: Draft, changes: Changes, away: readonly Agent[]): void {
  const { agents, changed, switched } = changes;
  const joins = draft.nodes.some(({ host }) => !agents.some((one) => one.host === host));
  builder.issue({
    severity: joins && switched.some(({ present }) => present) ? 'blocker' : 'warning',
    code: 'keyring-waits',
    message: msg`a gossip key that Raftyard did not install is accepted by ${changed}, and cannot be removed yet`,
    hint:
      away.length > 0
        ? msg`Bring back ${away.map(({ node }) => node)}, which may depend on that key, or remove them from the document. Apply again before you add nodes. If a running server is cut off, raftyard doctor has its repair.`
        : msg`Apply again when the servers have a leader and use all of the document’s security settings.`,
  });
}

/**
 * Resets the clients that keyring operations cannot reach, because they have only keys that no member uses. A server in that state may
 * still vote, so it is left alone.
 * @returns whether that repairs all keyrings
 */
function resetCutOff(builder: PlanBuilder, draft: Draft, { agents, changed, foreign }: Changes): boolean {
  const members = agents.filter(({ present }) => present);
  if (members.length === 0 || members.some(({ node, keyring }) => !keyring || changed.includes(node)))
    return false;
  const clients = draft.nodes.flatMap((node) => {
    const found = draft.facts[node.host];
    if (node.role !== 'client' || found?.reachable !== true) return [];
    const container = existingContainer(node, found);
    const isStale = found.keyring?.primary.every((key) => foreign.includes(key)) === true;
    const isClient =
      container !== undefined && !(found.agent?.server ?? container.command.includes('-server'));
    return isClient && isStale && changed.includes(node.node) ? [{ node, container }] : [];
  });
  for (const { node, container } of clients) {
    const { name, id, image, running } = container;
    const mountedAt = imageFamily(image).dataDir;
    builder.lane(node).add(
      { kind: 'keyring-reset', name, id, mountedAt, restart: running },
      {
        title: msg`Reset the gossip keyring of ${node.node}`,
        before: msg`${node.node} is cut off, because it encrypts with a gossip key that the other agents lack`,
        after: msg`its keyring is moved aside, and it starts with the key in your secret store`,
        risk: 'medium',
        needsRoot: true,
        commands: [
          `cd "$(${dataDirectory(name, mountedAt)})"`,
          commandLine(['mv', LAN_KEYRING, `${LAN_KEYRING}.before-reset`]),
          ...(running ? [commandLine(['docker', 'restart', name])] : []),
        ],
      },
    );
  }
  return clients.length === changed.length;
}

/** Repairs the keyrings before anything else happens on the hosts. During a rotation, {@link removeKeysAfterRotation} does it. */
export function repairKeyrings(builder: PlanBuilder, draft: Draft): void {
  if (mustKeepGossipKeys(draft.facts, draft.options.secrets)) return;
  refuseOutdatedKey(builder, draft);
  const changes = changesOf(draft);
  if (changes === null || draft.rollOut.change === 'rotation') return;
  if (draft.rollOut.change !== 'roll-out' && resetCutOff(builder, draft, changes)) return;
  const { agents, switched } = changes;
  // An agent that misses the repair would come back with a key that the others no longer have.
  const away = agents.filter((one) => !one.present && (one.keyring === undefined || switched.includes(one)));
  const reachable = agents.some(({ node, present }) => present && changes.changed.includes(node));
  const operable = agents.some(({ operator }) => operator !== undefined);
  if (away.length > 0 || !reachable || !operable || draft.rollOut.change === 'roll-out') {
    reportWaiting(builder, draft, changes, reachable ? away : agents.filter(({ present }) => !present));
    return;
  }
  const [id] = addRepair(builder, changes, [...new Set(builder.last.values())]);
  if (id !== undefined) for (const { name } of draft.topology.hosts) builder.last.set(name, id);
}

/** Removes foreign keys once a rotation has ended. Repairing first would put the old key back in use, although it may have leaked. */
export function removeKeysAfterRotation(builder: PlanBuilder, draft: Draft): void {
  const promoted = builder.steps.find(({ action }) => action.kind === 'secret-promote');
  const changes = promoted === undefined ? null : changesOf(draft);
  if (promoted === undefined || changes === null) return;
  const agents = changes.agents.filter(({ host }) => draft.membership.placed.has(host));
  addRepair(builder, { ...changes, agents }, [promoted.id]);
}

/** An agent without peers keeps keyring requests queued, and the first node that joins runs them in any order. */
export function warnOfQueuedRequests(builder: PlanBuilder, draft: Draft): void {
  if (!builder.steps.some(({ action }) => action.kind === 'keyring' || action.kind === 'keyring-repair'))
    return;
  // A rotation waits for the agents that the plan starts.
  if (draft.rollOut.change === 'rotation' && draft.rollOut.now.size > 1) return;
  const [only, ...others] = agentsIn(draft).filter(({ present }) => present);
  if (only === undefined || others.length > 0) return;
  builder.issue({
    severity: 'warning',
    code: 'keyring-queued',
    node: only.node,
    message: msg`${only.node} is the only agent, so a removed gossip key can reappear when another node joins`,
    hint: msg`Restart ${asAgent(only.node)} before you add a node.`,
  });
}
