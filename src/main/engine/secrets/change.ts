/** Changes to a cluster, planned in the same way for the command line and the app. */

import { overlappingTokensOf } from '../../../shared/desired/acl.js';
import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { planAdoption } from '../../../shared/operations/adopt/plan.js';
import { planUndo } from '../../../shared/operations/adopt/undo.js';
import { planImages } from '../../../shared/operations/copy-images/plan.js';
import { planDestroy } from '../../../shared/operations/destroy/plan.js';
import { planDockerInstall } from '../../../shared/operations/install-docker/plan.js';
import { planRecover, type RecoverOptions } from '../../../shared/operations/recover/plan.js';
import { planRestart } from '../../../shared/operations/restart/plan.js';
import type { Rotation } from '../../../shared/plan/capability-data/applications.js';
import type { Facts } from '../../../shared/plan/facts.js';
import {
  type LegacyTokens,
  type PlanOptions,
  type PlanSecrets,
  planApply,
} from '../../../shared/plan/index.js';
import type { RestartRequest } from '../../../shared/plan/operation-data/restart.js';
import type { Exposure } from '../../../shared/plan/security/exposed-access.js';
import { keepsGossipKeys } from '../../../shared/plan/security/kept-gossip-keys.js';
import { aclSeen } from '../../../shared/plan/security/seen.js';
import type { SnapshotAccess } from '../../../shared/plan/snapshot-source.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import { applicationNamed } from '../../../shared/topology/applications.js';
import type { Topology } from '../../../shared/topology/types.js';
import { revokedTokenIssues } from '../../operations/adopt/revoked-tokens.js';
import type { Adoption } from '../../operations/adopt/types.js';
import {
  beginReplacement,
  besideReplacement,
  HELD_FOR_TOKENS,
  replacementOf,
  requireSecrets,
} from '../../operations/rotate/replacement.js';
import type { ClusterSecrets } from './index.js';
import { recognizeGossipKey } from './on-hosts.js';

export type Change =
  | {
      readonly kind: 'apply';
      readonly options: Omit<PlanOptions, 'secrets'> & { readonly rotation?: Rotation | undefined };
    }
  /** Replaces imported agents with Raftyard's containers, or goes back to them. */
  | {
      readonly kind: 'adopt';
      readonly adoption: Adoption;
      readonly options: Pick<PlanOptions, 'snapshot' | 'archive' | 'archiveKnown'>;
    }
  /** Brings the document's image to every host, and changes nothing else. */
  | { readonly kind: 'images'; readonly options: Pick<PlanOptions, 'archive' | 'archiveKnown'> }
  /** Installs Docker on the hosts that have none, and changes nothing else. */
  | { readonly kind: 'install-docker' }
  /** Restarts agents as their hosts have them. `confirmed`: the caller has already asked for a production cluster's name. */
  | { readonly kind: 'restart'; readonly request: RestartRequest; readonly confirmed?: true }
  /** Replaces the gossip key, or with `ca` the CA. `all`: replaces every secret, and revokes the tokens with these accessor IDs. */
  | {
      readonly kind: 'rotate';
      readonly ca?: boolean | undefined;
      readonly all?: Pick<Exposure, 'revoke'>;
    }
  /** Creates a new management token and all missing tokens. */
  | { readonly kind: 'reset-acl' }
  /** Gives the remaining servers of a datacenter without quorum a new list of voters. */
  | { readonly kind: 'recover'; readonly options: RecoverOptions }
  | {
      readonly kind: 'destroy';
      readonly keepData: boolean;
      readonly snapshot?: boolean | undefined;
      readonly overwrite?: boolean | undefined;
    };

/** A cluster's secrets: undefined if its document uses none, null if there is no store yet. */
export type KeptSecrets = ClusterSecrets | undefined | null;

/** Without a store, all secrets are still to be created. */
const NOTHING_YET: PlanSecrets = { rotate: false, digest: () => undefined };

export const undoesAdoption = (change: Change): boolean => change.kind === 'adopt' && change.adoption.undo;

export const replacesAll = (change: Change): boolean => change.kind === 'rotate' && change.all !== undefined;

const rotationOf = (change: Change): Rotation | undefined =>
  change.kind === 'apply' ? change.options.rotation : undefined;

/** Returns whether a change asks for a new gossip key or CA on its own. */
const replaces = (change: Change, secret: 'gossip' | 'ca'): boolean =>
  change.kind === 'rotate' && change.all === undefined && (change.ca === true) === (secret === 'ca');

const revokedBy = (change: Change): readonly string[] =>
  (change.kind === 'rotate' && change.all?.revoke) || [];

/** Rejects a change of keys that the document does not use. @throws RaftyardError usage */
export function refuseChange(topology: Topology, change: Change): void {
  const { secure, name } = topology;
  const { kind } = change;
  const rotation = rotationOf(change);
  if (rotation !== undefined) applicationNamed(topology, rotation.application);
  if (replacesAll(change)) requireSecrets(topology);
  if (replaces(change, 'gossip') && !secure.gossip)
    throw new RaftyardError('usage', msg`${name} has no gossip key to rotate`, {
      hint: msg`Set secure.gossip to true in the document, and apply it first.`,
    });
  if (replaces(change, 'ca') && !secure.tls)
    throw new RaftyardError('usage', msg`${name} has no CA to replace`, {
      hint: msg`Set secure.tls to true in the document, and apply it first.`,
    });
  if ((kind === 'reset-acl' || rotation !== undefined) && !secure.acl)
    throw new RaftyardError('usage', msg`ACLs are not enabled in ${name}`, {
      hint: msg`Set secure.acl to true in the document, and apply it.`,
    });
}

/**
 * Plans a change with the secrets available now.
 * @param legacy see {@link PlanSecrets}
 * @param refused hosts whose servers give no snapshot
 * @param clusters what this computer knows about the clusters with the document's ID
 */
export function planChange(
  change: Change,
  topology: Topology,
  facts: Facts,
  secrets: KeptSecrets,
  legacy?: LegacyTokens,
  refused: SnapshotAccess['refused'] = {},
  clusters?: PlanOptions['known'],
): Plan {
  const snapshotAccess = { token: (secrets?.token(MANAGEMENT_TOKEN) ?? null) !== null, refused };
  if (change.kind === 'destroy')
    return planDestroy(topology, facts, {
      keepData: change.keepData,
      snapshot: change.snapshot,
      snapshotAccess,
    });
  if (change.kind === 'install-docker') return planDockerInstall(topology, facts);
  if (change.kind === 'restart') return planRestart(topology, facts, change.request);
  if (change.kind === 'images') return planImages(topology, facts, change.options);
  if (change.kind === 'recover') return planRecover(topology, facts, { ...change.options, snapshotAccess });
  if (change.kind === 'adopt') {
    const { hosts, issues, undo, oldConfigs, oldServers = [] } = change.adoption;
    const stored = secrets === undefined ? {} : { secrets: secrets?.forPlan() ?? NOTHING_YET };
    const given = { ...change.options, ...stored, hosts, issues, snapshotAccess, known: clusters };
    if (!undo) return planAdoption(topology, facts, given);
    const tokensInOldFiles =
      oldConfigs === undefined
        ? undefined
        : secrets?.names.filter((name) => oldConfigs.includes(secrets.value(name)));
    const all = [...issues, ...revokedTokenIssues(oldServers, secrets)];
    return planUndo(topology, facts, {
      ...given,
      issues: all,
      tokensInOldFiles,
      caReplaced: secrets?.caReplaced,
    });
  }
  const options = { ...(change.kind === 'apply' ? change.options : {}), snapshotAccess, known: clusters };
  if (secrets === undefined) return planApply(topology, facts, options);
  if (secrets !== null) recognizeGossipKey(secrets, facts);
  const rotation = rotationOf(change);
  const known = {
    ...(rotation === undefined ? {} : { rotation }),
    ...(secrets?.forPlan() ?? NOTHING_YET),
    ...(legacy === undefined ? {} : { legacy }),
    ...(replaces(change, 'ca') && { replaceCa: true }),
  };
  const beside = secrets && besideReplacement(secrets);
  if (change.kind === 'reset-acl')
    return planApply(topology, facts, { ...options, secrets: { ...known, ...beside, asked: change.kind } });
  const rotating = replaces(change, 'gossip') && ({ rotate: true, asked: 'rotate' } as const);
  // Tokens that cannot be read cannot be replaced, and that must not block the apply that repairs the cluster.
  const waits =
    change.kind === 'apply' && secrets?.exposure?.stage === 'tokens' && aclSeen(facts) === undefined;
  const replacing = waits ? HELD_FOR_TOKENS : secrets && replacementOf(secrets, revokedBy(change));
  const apart = beside && replaces(change, 'ca') ? ({ leavesExposure: true } as const) : beside;
  return planApply(topology, facts, {
    ...options,
    secrets: { ...known, ...rotating, ...(replacing ?? apart) },
  });
}

/**
 * Creates the secrets that a change needs, but only once its plan is confirmed. Secrets created earlier for hosts that already have their
 * own would be mistaken for the right ones, and every later apply would continue with a pending key. Also allows the plan's hosts to
 * receive them.
 */
export async function makeSecretsFor(change: Change, secrets: KeptSecrets, plan?: Plan): Promise<void> {
  const { kind } = change;
  if (kind === 'destroy' || kind === 'images' || kind === 'install-docker' || kind === 'recover') return;
  if (kind === 'restart' || undoesAdoption(change)) return;
  await secrets?.admit();
  await secrets?.keepRecognized();
  await secrets?.make({
    gossipKey: plan === undefined || !keepsGossipKeys(plan),
    nextCa: replaces(change, 'ca'),
  });
  if (replaces(change, 'gossip')) await secrets?.makeNextKey();
  if (secrets?.exposure !== undefined && kind !== 'reset-acl')
    await beginReplacement(secrets, plan, revokedBy(change));
  const rotation = rotationOf(change);
  if (rotation?.step === 'begin')
    for (const name of overlappingTokensOf(rotation.application)) await secrets?.overlapToken(name);
}
