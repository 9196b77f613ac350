/** The steps that planning and applying share: secrets for a change, facts, and the plan. */

import { CAPABILITY_NAMES } from '../../../shared/capabilities/contract/index.js';
import { DESIRED_PARTS } from '../../../shared/desired/capabilities.js';
import { capabilityImages } from '../../../shared/desired/capability-images.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { withoutOldAgents } from '../../../shared/operations/adopt/plan.js';
import { withBaselineSteps } from '../../../shared/plan/applications/baseline-steps.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import type { Facts } from '../../../shared/plan/facts.js';
import type { ArchivedImages } from '../../../shared/plan/host/image.js';
import { blockingIssues, changeCount, NEW_HOLDER } from '../../../shared/plan/index.js';
import { keepsGossipKeys } from '../../../shared/plan/security/kept-gossip-keys.js';
import type { SnapshotAccess } from '../../../shared/plan/snapshot-source.js';
import type { Plan } from '../../../shared/plan/types.js';
import { isUnread } from '../../../shared/plan/unread.js';
import { lastDuration, mergedRuns } from '../../../shared/run/history.js';
import { isMessage, msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { withOldAgents, withStoppedAgents } from '../../operations/adopt/preflight.js';
import { restartFacts } from '../../operations/restart/preflight.js';
import { memoryStore } from '../../store/secrets/memory.js';
import { NoPassphrase } from '../../store/secrets/no-passphrase.js';
import { requireManagementToken } from '../access/management.js';
import { datacenterOf } from '../access/ssh.js';
import { legacyTokens, unsupportedTokens } from '../acl/legacy.js';
import { ArchiveSource } from '../apply/archive-source.js';
import { checkRevision, noteRevision } from '../lineage/check.js';
import { knownClusters } from '../lineage/known.js';
import { LocalRecords } from '../lineage/local-records.js';
import { withEffects } from '../preflight/effects/index.js';
import { preflight } from '../preflight/index.js';
import type { SecretAccess } from '../secrets/access.js';
import {
  type Change,
  type KeptSecrets,
  planChange,
  refuseChange,
  replacesAll,
  undoesAdoption,
} from '../secrets/change.js';
import { ClusterSecrets } from '../secrets/index.js';
import { withReadToken } from '../secrets/tokens.js';
import { snapshotRefusals } from '../snapshots/access.js';
import { Journal } from '../state/journal.js';
import type { UseCaseContext } from '../types.js';
import { plannedRequest } from './request.js';
import type { Caller, PlannedChange } from './types.js';

/** Changes that create the secret store if there is none. */
const CREATES: ReadonlySet<Change['kind']> = new Set(['apply', 'reset-acl']);

/** Changes that do not apply the document, and so neither undo nor record a revision. */
const KEEPS_DOCUMENT: ReadonlySet<Change['kind']> = new Set([
  'images',
  'install-docker',
  'recover',
  'restart',
]);

/** Changes that are planned as an apply. */
const APPLIES: ReadonlySet<Change['kind']> = new Set(['apply', 'rotate', 'reset-acl']);

const overwrites = (change: Change): boolean =>
  (change.kind === 'apply' && change.options.overwrite === true) ||
  (change.kind === 'destroy' && change.overwrite === true);

type Refused = SnapshotAccess['refused'];

/** Plans again without the servers that refuse a snapshot, until another server provides one or the plan reports that none can. */
async function withWorkingSnapshots(
  make: (refused: Refused) => Plan,
  check: (plan: Plan) => Promise<Refused>,
  refused: Refused = {},
): Promise<Plan> {
  const plan = make(refused);
  const found = blockingIssues(plan).length === 0 ? await check(plan) : {};
  if (Object.keys(found).every((host) => host in refused)) return plan;
  return await withWorkingSnapshots(make, check, { ...refused, ...found });
}

/** Plans changes for one caller. */
export class Planner {
  constructor(
    private readonly caller: Pick<Caller, 'onPreflight' | 'prepareHosts'>,
    private readonly secrets: SecretAccess,
  ) {}

  /**
   * Runs the preflight.
   * @param needsImages the change cannot run on practice hosts unless this computer provides the images of the capabilities
   * @throws RaftyardError cancelled, image-unavailable
   */
  async facts(
    topology: Topology,
    context: UseCaseContext,
    secrets: KeptSecrets,
    needsImages = false,
  ): Promise<Facts> {
    if (capabilityImages(topology).length > 0)
      await this.caller.prepareHosts?.(topology, context.signal).catch((error: unknown) => {
        if (needsImages || toEnvelope(error).code !== 'image-unavailable') throw error;
      });
    const done = this.caller.onPreflight?.(topology.hosts.length);
    const facts = await preflight(topology, withReadToken(context, secrets), secrets).finally(done);
    // After an interruption hosts appear unreachable: draw no conclusions from that.
    context.signal?.throwIfAborted();
    return facts;
  }

  /** Plans a change, and adds what it will do to the cluster's applications. */
  async planned(
    topology: Topology,
    change: Change,
    context: UseCaseContext,
    secrets: KeptSecrets,
    imageArchive: string | undefined,
  ): Promise<PlannedChange> {
    const planned = await this.withoutEffects(topology, change, context, secrets, imageArchive);
    // While ACLs are being enabled, the read token may not exist yet.
    const orAnonymous = planned.plan.steps.some(({ action }) => action.kind === 'acl-bootstrap');
    const reading = withReadToken(context, secrets, { orAnonymous });
    return { ...planned, plan: await withEffects({ ...planned, context: reading }) };
  }

  /** Runs the preflight and plans a change, adding the journal's records of similar plans. */
  async withoutEffects(
    topology: Topology,
    change: Change,
    context: UseCaseContext,
    secrets: KeptSecrets,
    imageArchive: string | undefined,
  ): Promise<PlannedChange> {
    const { limit, startEmpty = [] } = change.kind === 'apply' ? change.options : {};
    for (const name of startEmpty) datacenterOf(topology, name);
    const needsImages =
      change.kind === 'apply' && imageArchive === undefined && topology.pull?.mirror === undefined;
    const inspect = (limited: UseCaseContext): Promise<Facts> =>
      this.facts(topology, limited, secrets, needsImages);
    const found =
      change.kind === 'restart'
        ? await restartFacts(topology, change.request, context, secrets, inspect)
        : await inspect({ ...context, limit });
    const facts =
      change.kind === 'adopt'
        ? await withOldAgents(change.adoption, found, withReadToken(context, secrets), secrets)
        : change.kind === 'destroy'
          ? await withStoppedAgents(topology, found, context)
          : found;
    const legacy = await unsupportedTokens(topology, facts, () => legacyTokens(topology, context, secrets));
    const journal = new Journal(context.journalDir, topology.id);
    const runs = mergedRuns([journal.runs()]);
    const records = new LocalRecords(context.journalDir, topology.id);
    const known = await knownClusters(topology.id, records, secrets, runs);
    const made = await withWorkingSnapshots(
      (refused) => {
        const plan = planChange(change, topology, facts, secrets, legacy, refused, known);
        return APPLIES.has(change.kind) ? withBaselineSteps(plan, topology, facts) : plan;
      },
      (plan) => snapshotRefusals(topology, plan, context, secrets),
    );
    const keepsDocument = KEEPS_DOCUMENT.has(change.kind) || undoesAdoption(change);
    if (keepsDocument) await noteRevision({ topology, facts, records }, context);
    const { plan, baseline } = keepsDocument
      ? { plan: made, baseline: undefined }
      : await checkRevision(
          made,
          { topology, facts, known, records, runs, startsEmpty: startEmpty.length > 0 },
          overwrites(change),
          context,
        );
    const changes = changeCount(plan);
    const applicable = blockingIssues(plan).length === 0;
    const request = plannedRequest({ topology, facts, plan, change, baseline });
    const lastMs = lastDuration(runs, plan, request.title);
    const rehearsal = changes === 0 ? undefined : journal.rehearsals().find((one) => one.plan === plan.id);
    return {
      topology,
      change,
      facts,
      checks: checkHosts(
        topology,
        change.kind === 'adopt' ? withoutOldAgents(topology, facts, change.adoption.hosts) : facts,
        'options' in change && change.kind !== 'recover' ? change.options : {},
      ),
      plan,
      request,
      changes,
      applicable,
      ...defined({ lastMs, rehearsal }),
      needsConfirmation: applicable && (changes > 0 || plan.issues.some(({ code }) => code === NEW_HOLDER)),
      imageArchive,
      secrets,
      baseline,
    };
  }

  /** Plans what is left after a change. @throws RaftyardError cancelled */
  async remaining(
    topology: Topology,
    change: Change,
    context: UseCaseContext,
    secrets: KeptSecrets,
  ): Promise<Plan> {
    const options = {
      ...(change.kind === 'apply' ? change.options : {}),
      rotation: undefined,
      snapshot: false,
    };
    const facts = await preflight(
      topology,
      withReadToken({ ...context, limit: options.limit }, secrets),
      secrets,
    );
    const again = change.kind === 'reset-acl' ? planChange(change, topology, facts, secrets) : undefined;
    // An apply cannot compare files whose gossip key the store lacks, and would continue with a pending CA. The reset has said so.
    if (again !== undefined && (keepsGossipKeys(again) || secrets?.replacingCa === true))
      return { ...again, steps: [], issues: again.issues.filter(isUnread) };
    return planChange({ kind: 'apply', options }, topology, facts, secrets);
  }

  /** Adds the information about the given image archive that the plan needs. */
  async withArchive(topology: Topology, change: Change, path: string | undefined): Promise<Change> {
    if (
      (change.kind !== 'apply' && change.kind !== 'images' && change.kind !== 'adopt') ||
      path === undefined
    )
      return change;
    const archive = new ArchiveSource(path, topology);
    const images: ArchivedImages = {};
    for (const name of CAPABILITY_NAMES) {
      const image = DESIRED_PARTS[name].image?.(topology);
      if (image !== undefined && !isMessage(await archive.of(image).image())) images[name] = true;
    }
    const archiveKnown = { ...(await archive.known()), ...images };
    return { ...change, options: { ...change.options, archive: true, archiveKnown } };
  }

  /** A secured cluster needs a secret store before it is created; a key rotation needs the existing secrets. */
  async secretsFor(topology: Topology, change: Change, create: boolean): Promise<KeptSecrets> {
    if (change.kind === 'images' || change.kind === 'install-docker') return undefined;
    if (change.kind === 'destroy') return await this.#secretsToDestroy(topology, change);
    // A recovery only queries the agents, so it needs no secrets without ACLs.
    if (change.kind === 'recover') return await this.secrets.forQueries(topology);
    // One agent can be restarted while the vault is locked; the gate and the check report what they cannot read.
    if (change.kind === 'restart' && change.request.node !== undefined)
      return await this.secrets.forQueries(topology).catch(() => null);
    if (change.kind === 'restart') {
      const stored = await this.secrets.forQueries(topology);
      return topology.secure.acl ? requireManagementToken(topology, stored) : stored;
    }
    if (change.kind === 'adopt') return await this.#secretsToAdopt(topology, change, create);
    refuseChange(topology, change);
    const secrets = await this.secrets.of(topology, { create: create && CREATES.has(change.kind) });
    if (change.kind === 'rotate' && secrets === null)
      throw new RaftyardError('secrets-needed', msg`there is no vault yet, so there is no key to rotate`, {
        hint: msg`Apply the document first. If the cluster already runs, restore its recovery kit${suggest('restore-kit')}, or take the secrets from the hosts${suggest('reclaim')}.`,
      });
    if (replacesAll(change)) secrets?.assumeExposed();
    return secrets;
  }

  /** The cluster's existing secrets are held in memory until the plan is confirmed. A run that continues needs them from the store. */
  async #secretsToAdopt(
    topology: Topology,
    { adoption }: Extract<Change, { kind: 'adopt' }>,
    create: boolean,
  ): Promise<KeptSecrets> {
    if (adoption.undo) {
      const stored = await this.secrets.forQueries(topology);
      return topology.secure.acl ? requireManagementToken(topology, stored) : stored;
    }
    if (Object.keys(adoption.secrets).length === 0) return await this.secrets.of(topology, { create: false });
    const secrets =
      (await this.secrets.of(topology, { create })) ?? (await ClusterSecrets.of(topology, memoryStore()));
    secrets.inherit(adoption.secrets);
    return secrets;
  }

  /**
   * A destroy needs secrets only for its snapshot. If the passphrase cannot be prompted for, it continues without them and the plan reports
   * that; a wrong passphrase is an error.
   */
  async #secretsToDestroy(
    topology: Topology,
    { keepData, snapshot }: Extract<Change, { kind: 'destroy' }>,
  ): Promise<KeptSecrets> {
    if (snapshot === false || (keepData && topology.data !== 'anonymous')) return undefined;
    try {
      return await this.secrets.forQueries(topology);
    } catch (error) {
      if (error instanceof NoPassphrase) return null;
      if (!(error instanceof RaftyardError) || error.code === 'cancelled') throw error;
      throw new RaftyardError(error.code, error.text, {
        hint: msg`The vault is needed only for the snapshot. You can continue without a snapshot${suggest('no-snapshot')}.`,
        cause: error,
      });
    }
  }

  /** Creates the secrets unless the plan is blocked; applyPlan reports that before it changes anything. */
  async complete(change: Change, plan: Plan, secrets: KeptSecrets): Promise<void> {
    if (blockingIssues(plan).length === 0) await this.secrets.complete(change, secrets, plan);
  }
}
