/**
 * Computes each agent's stage in the TLS, gossip and ACL rollout. Uses the stage that an agent reports, capped until its restart at the
 * stage in effect when its file was written.
 */

import { type DesiredNode, LAST_STAGE, type Stage, type Stages, templateOf } from '../../desired/index.js';
import type { SecurePart } from '../../topology/index.js';
import type { KeptSettings } from '../../topology/kept-security.js';
import type { AgentFacts, Facts, HostFacts, InForce } from '../facts.js';
import { existingContainer, isOurs } from '../host/compare.js';
import { digestAt } from '../host/files.js';
import { restartDueOf } from './restart-due.js';

type Reached = 0 | Stage;

/** Reported stages: 0 is off (unencrypted), the others as in desired/secrets. A check that an adopted agent keeps off counts as on. */
const STAGE_OF: Readonly<Record<SecurePart, (agent: AgentFacts, kept: KeptSettings) => Reached>> = {
  gossip({ gossip }, kept) {
    if (gossip?.encrypted !== true) return 0;
    if (!gossip.verifyOutgoing && kept.encryptVerifyOutgoing !== false) return 1;
    return gossip.verifyIncoming || kept.encryptVerifyIncoming === false ? LAST_STAGE : 2;
  },
  tls({ tls, server }, kept) {
    if (tls?.configured !== true) return 0;
    const meets = (check: keyof typeof tls & keyof KeptSettings): boolean =>
      tls[check] || kept[check] === false;
    if (!meets('verifyOutgoing')) return 1;
    return meets('verifyServerHostname') && (!server || meets('verifyIncoming')) ? LAST_STAGE : 2;
  },
  /** An agent does not report whether it has its token: the second round is repeated, which does no harm. */
  acl({ acl }, kept) {
    if (acl?.enabled !== true) return 0;
    return acl.deny || kept.defaultPolicy === 'allow' ? LAST_STAGE : 1;
  },
};

type Reaches = ReadonlyMap<SecurePart, Reached>;

export interface RollOut {
  /** The plan's change: enable parts, rotate the gossip key, or neither. Parts are enabled first. */
  readonly change: 'roll-out' | 'rotation' | 'none';
  /** Parts that have not reached their last stage on every agent. */
  readonly active: ReadonlySet<SecurePart>;
  /** Stages that each running agent of ours has reached, and with which a stopped one starts, by node name. */
  readonly now: ReadonlyMap<string, Reaches>;
}

/** Returns the lowest stage that a node's agent has reached, of the parts being rolled out. */
export function reachedOf({ active, now }: RollOut, node: string): Reached {
  const reaches = [...active].map((part) => now.get(node)?.get(part) ?? 0);
  return Math.min(LAST_STAGE, ...reaches) as Reached;
}

/** Returns the stages for a node's secret file when all parts being rolled out are at `stage`, or beyond. */
export function stagesAt({ active, now }: RollOut, node: string, stage: Stage): Stages {
  return Object.fromEntries(
    [...active].map((part) => [part, Math.max(stage, now.get(node)?.get(part) ?? 0) as Stage]),
  );
}

/** Returns the effective stages, for the parts being rolled out, of a node that has completed all rounds before `round`. */
export function inForceBefore({ active, now }: RollOut, node: string, round: Stage): InForce {
  return Object.fromEntries(
    [...active].map((part) => [part, Math.max(round - 1, now.get(node)?.get(part) ?? 0) as Reached]),
  );
}

type Digest = (template: string) => string | undefined;

const STAGES = [1, 2, LAST_STAGE] as const;

/** Returns every way to give each part a stage, the lowest first. */
const combinationsOf = (parts: readonly SecurePart[]): [SecurePart, Stage][][] =>
  parts.reduce<[SecurePart, Stage][][]>(
    (known, part) => known.flatMap((others) => STAGES.map((stage) => [...others, [part, stage]])),
    [[]],
  );

/**
 * Returns the stages with which a stopped agent will start, as after an interrupted recreation: those of its secret file. Undefined if it
 * runs, or has another file.
 */
function stagesAtStart(node: DesiredNode, found: HostFacts | undefined, digest: Digest): Reaches | undefined {
  const { secret } = node;
  if (secret === undefined || found?.reachable !== true) return undefined;
  const existing = existingContainer(node, found);
  const written = digestAt(found, secret.path);
  if (existing === undefined || existing.running || !isOurs(existing, node) || written === undefined)
    return undefined;
  const stages = combinationsOf(secret.parts.map(({ part }) => part)).find(
    (one) => digest(templateOf(secret, Object.fromEntries(one))) === written,
  );
  return stages && new Map(stages);
}

/**
 * Computes the rollout: parts below their last stage on any agent are active. All agents must then take part: one that misses a round is
 * cut off by the next.
 * @param rotate a new gossip key is to replace the current one
 */
export function rollOutOf(
  nodes: readonly DesiredNode[],
  facts: Facts,
  rotate: boolean,
  digest?: Digest,
): RollOut {
  const now = new Map<string, Reaches>();
  const active = new Set<SecurePart>();
  for (const { node, host, secret } of nodes) {
    const found = facts[host];
    const agent = found?.reachable === true && found.workdir.state !== undefined ? found.agent : undefined;
    if (agent === undefined || secret === undefined) continue;
    const due = found?.reachable === true ? restartDueOf(found) : undefined;
    const reaches = new Map(
      secret.parts.map(({ part }) => {
        // For an unreported part, checkUnreported blocks the plan unless the host's file confirms this.
        const reported =
          agent.unreported?.[part] === undefined ? STAGE_OF[part](agent, secret.kept ?? {}) : LAST_STAGE;
        return [part, Math.min(reported, due?.inForce[part] ?? reported) as Reached] as const;
      }),
    );
    now.set(node, reaches);
    for (const [part, reached] of reaches) if (reached < LAST_STAGE) active.add(part);
  }
  const change = active.size > 0 ? 'roll-out' : rotate ? 'rotation' : 'none';
  if (change === 'none' || digest === undefined) return { change, active, now };
  for (const node of nodes) {
    const stages = stagesAtStart(node, facts[node.host], digest);
    if (stages !== undefined) now.set(node.node, stages);
  }
  return { change, active, now };
}
