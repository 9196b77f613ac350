/** Makes the plan of a {@link PlanDefinition}: it inspects the hosts, plans, and checks the plan against the cluster's revisions. */

import { CAPABILITY_NAMES } from '../../../shared/capabilities/contract/index.js';
import { DESIRED_PARTS } from '../../../shared/desired/capabilities.js';
import { capabilityImages } from '../../../shared/desired/capability-images.js';
import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { toEnvelope } from '../../../shared/errors.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import type { Facts } from '../../../shared/plan/facts.js';
import type { ArchivedImages } from '../../../shared/plan/host/image.js';
import { blockingIssues, changeCount, NEW_HOLDER, type PlanOptions } from '../../../shared/plan/index.js';
import { openIn, withoutLeader } from '../../../shared/plan/open-work/facts.js';
import { finishes } from '../../../shared/plan/open-work/rules.js';
import { openWorkIssues } from '../../../shared/plan/open-work/text.js';
import { requestOf } from '../../../shared/plan/request/index.js';
import type { SnapshotAccess } from '../../../shared/plan/snapshot-source.js';
import type { Plan } from '../../../shared/plan/types.js';
import { lastDuration, mergedRuns } from '../../../shared/run/history.js';
import { isMessage } from '../../../shared/text/index.js';
import { readTopology } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { legacyTokens, unsupportedTokens } from '../acl/legacy.js';
import { ArchiveSource } from '../apply/archive-source.js';
import { withFullDisks } from '../apply/full-disk.js';
import { checkRevision, noteRevision } from '../lineage/check.js';
import { knownClusters } from '../lineage/known.js';
import { LocalRecords } from '../lineage/local-records.js';
import { withEffects } from '../preflight/effects/index.js';
import { preflight } from '../preflight/index.js';
import { forgetAccepted } from '../secrets/accepted.js';
import { withReadToken } from '../secrets/tokens.js';
import type { Caller } from '../session.js';
import { snapshotRefusals } from '../snapshots/access.js';
import { Journal } from '../state/journal.js';
import type { KeptSecrets, Site } from '../types.js';
import type { InspectOptions, PlanDefinition } from './plan-definition.js';
import type { PlannedRun, PreflightResult } from './types.js';

type Progress = Pick<Caller, 'onPreflight' | 'prepareHosts'>;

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

/** @param refused the hosts whose servers give no snapshot */
export const snapshotAccessWith = (secrets: KeptSecrets, refused: Refused = {}): SnapshotAccess => ({
  token: (secrets?.token(MANAGEMENT_TOKEN) ?? null) !== null,
  refused,
});

/** Runs the preflight. @throws RaftyardError cancelled, image-unavailable */
export async function inspectHosts(
  caller: Progress,
  { topology, context, secrets }: Site,
  { limit, needsImages = false }: InspectOptions = {},
): Promise<Facts> {
  if (capabilityImages(topology).length > 0)
    await caller.prepareHosts?.(topology, context.signal).catch((error: unknown) => {
      if (needsImages || toEnvelope(error).code !== 'image-unavailable') throw error;
    });
  if (secrets) forgetAccepted(secrets);
  const done = caller.onPreflight?.(topology.hosts.length);
  const facts = await preflight(topology, withReadToken({ ...context, limit }, secrets), secrets).finally(
    done,
  );
  // After an interruption the hosts appear unreachable, and nothing may be concluded from that.
  context.signal.throwIfAborted();
  return facts;
}

/** Runs the preflight, and checks every host for an apply. */
export async function checkedHosts(caller: Progress, site: Site): Promise<PreflightResult> {
  const facts = await inspectHosts(caller, site);
  return { facts, checks: checkHosts(site.topology, facts) };
}

/** Inspects the hosts and plans a change, adding the journal's records of similar plans. */
export async function planWithoutEffects(
  caller: Progress,
  definition: PlanDefinition,
  site: Site,
  imageArchive?: string,
): Promise<PlannedRun> {
  const { topology, context, secrets } = site;
  const { revision } = definition;
  const inspect = (options?: InspectOptions): Promise<Facts> => inspectHosts(caller, site, options);
  const inspectedAt = Date.now();
  const facts = await (definition.inspect?.(inspect, site, imageArchive) ?? inspect());
  const legacy = await unsupportedTokens(topology, facts, () => legacyTokens(topology, context, secrets));
  const journal = new Journal(context.journalDir, topology.id);
  const runs = mergedRuns([journal.runs()]);
  const records = new LocalRecords(context.journalDir, topology.id);
  const known = await knownClusters(topology.id, records, secrets, runs, inspectedAt);
  const open = openIn(topology, facts);
  const inputs = { facts, secrets, legacy, known, open, snapshotAccess: snapshotAccessWith(secrets) };
  const draft = await withWorkingSnapshots(
    (refused) => definition.plan({ ...inputs, snapshotAccess: snapshotAccessWith(secrets, refused) }),
    (plan) => snapshotRefusals(topology, plan, context, secrets),
  );
  const made = await withFullDisks(draft, topology, context);
  if (revision === undefined) await noteRevision({ topology, facts, records }, context);
  const { plan: checked, baseline } =
    revision === undefined
      ? { plan: made, baseline: undefined }
      : await checkRevision(
          made,
          { topology, facts, known, records, runs, startsEmpty: revision.startsEmpty === true },
          revision.overwrite === true,
          context,
        );
  const { operation } = definition.describe(checked);
  const work = definition.work?.(checked, inputs);
  const intent = { operation, ...work };
  const closes = open.filter((one) => finishes(intent, one)).map(({ run }) => run);
  const issues = openWorkIssues(intent, open, withoutLeader(topology, facts));
  const plan = issues.length === 0 ? checked : { ...checked, issues: [...issues, ...checked.issues] };
  const changes = changeCount(plan);
  const applicable = blockingIssues(plan).length === 0;
  // The previous revision is read only if the plan needs it, because reading a large document is slow.
  const previous = revision?.compare === true && changes > 0 ? baseline?.previous : undefined;
  const applied = previous && readTopology(previous.document).topology;
  const request = requestOf({ topology, facts, plan, applied }, operation);
  const lastMs = lastDuration(runs, plan, request.title);
  const rehearsal = changes === 0 ? undefined : journal.rehearsals().find((one) => one.plan === plan.id);
  return {
    topology,
    operation,
    facts,
    checks: definition.checks?.(facts) ?? checkHosts(topology, facts),
    plan,
    request,
    changes,
    applicable,
    ...defined({ lastMs, rehearsal }),
    needsConfirmation:
      applicable && (changes > 0 || closes.length > 0 || plan.issues.some(({ code }) => code === NEW_HOLDER)),
    imageArchive,
    secrets,
    work,
    closes,
    baseline,
  };
}

/** Plans a change, and adds what it will do to the cluster's applications. */
export async function planWithEffects(...given: Parameters<typeof planWithoutEffects>): Promise<PlannedRun> {
  const [, , { context, secrets }] = given;
  const planned = await planWithoutEffects(...given);
  // While ACLs are being enabled, the read token may not exist yet.
  const orAnonymous = planned.plan.steps.some(({ action }) => action.kind === 'acl-bootstrap');
  const reading = withReadToken(context, secrets, { orAnonymous });
  return { ...planned, plan: await withEffects({ ...planned, context: reading }) };
}

/** Returns what a plan needs to know about an image archive. */
export async function archiveOptions(
  topology: Topology,
  path: string,
): Promise<Pick<PlanOptions, 'archive' | 'archiveKnown'>> {
  const archive = new ArchiveSource(path, topology);
  const images: ArchivedImages = {};
  for (const name of CAPABILITY_NAMES) {
    const image = DESIRED_PARTS[name].image?.(topology);
    if (image !== undefined && !isMessage(await archive.of(image).image())) images[name] = true;
  }
  return { archive: true, archiveKnown: { ...(await archive.known()), ...images } };
}
