/** `raftyard adopt` replaces imported agents with Raftyard's containers. With `--undo`, it goes back to them. */

import { planAdoption, withoutOldAgents } from '../../../shared/operations/adopt/plan.js';
import { planUndo } from '../../../shared/operations/adopt/undo.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import type { PlanOptions } from '../../../shared/plan/index.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { requireManagementToken } from '../../engine/access/management.js';
import type { PlanDefinition, PlanInputs } from '../../engine/runner/plan-definition.js';
import type { SecretAccess } from '../../engine/secrets/access.js';
import { ClusterSecrets, type KeptSecrets } from '../../engine/secrets/index.js';
import { withReadToken } from '../../engine/secrets/tokens.js';
import { memoryStore } from '../../store/secrets/memory.js';
import { makeMissingSecrets, NO_SECRETS_YET } from '../apply/document.js';
import { continueReplacement } from '../rotate/replacement.js';
import { adoptAgent, returnAgent } from './handover/steps.js';
import { withOldAgents } from './preflight.js';
import { revokedTokenIssues } from './revoked-tokens.js';
import { routedConnector } from './route.js';
import type { Adoption } from './types.js';

interface AdoptRequest {
  readonly adoption: Adoption;
  readonly options: Pick<PlanOptions, 'snapshot' | 'archive' | 'archiveKnown'>;
}

/** The cluster's existing secrets are held in memory until the plan is confirmed. A run that continues needs them from the store. */
async function unlockSecrets(
  topology: Topology,
  adoption: Adoption,
  access: SecretAccess,
  create: boolean,
): Promise<KeptSecrets> {
  if (adoption.undo) {
    const stored = await access.forQueries(topology);
    return topology.secure.acl ? requireManagementToken(topology, stored) : stored;
  }
  if (Object.keys(adoption.secrets).length === 0) return await access.of(topology, { create: false });
  const secrets =
    (await access.of(topology, { create })) ?? (await ClusterSecrets.of(topology, memoryStore()));
  secrets.inherit(adoption.secrets);
  return secrets;
}

function planHandover(
  topology: Topology,
  { adoption, options }: AdoptRequest,
  { facts, secrets, snapshotAccess, known }: PlanInputs,
): Plan {
  const { hosts, issues, undo, oldConfigs, oldServers = [] } = adoption;
  const stored = secrets === undefined ? {} : { secrets: secrets?.forPlan() ?? NO_SECRETS_YET };
  const given = { ...options, ...stored, hosts, issues, snapshotAccess, known };
  if (!undo) return planAdoption(topology, facts, given);
  return planUndo(topology, facts, {
    ...given,
    issues: [...issues, ...revokedTokenIssues(oldServers, secrets)],
    tokensInOldFiles:
      oldConfigs === undefined
        ? undefined
        : secrets?.names.filter((name) => oldConfigs.includes(secrets.value(name))),
    caReplaced: secrets?.caReplaced,
  });
}

export function define(topology: Topology, request: AdoptRequest): PlanDefinition {
  const { name } = topology;
  const { adoption, options } = request;
  return {
    describe: () =>
      adoption.undo
        ? { operation: 'adoption-undo', purpose: msg`This goes back to the old agents of ${name}.` }
        : {
            operation: 'adoption',
            purpose: msg`This replaces the agents of ${name} with Raftyard’s containers.`,
          },
    secrets: (access, create) => unlockSecrets(topology, adoption, access, create),
    route: { from: adoption.source, connector: (direct) => routedConnector(direct, adoption) },
    usesArchive: true,
    inspect: async (preflight, { context, secrets }) =>
      withOldAgents(adoption, await preflight(), withReadToken(context, secrets), secrets),
    checks: (facts) => checkHosts(topology, withoutOldAgents(topology, facts, adoption.hosts), options),
    plan: (inputs) => planHandover(topology, request, inputs),
    revision: adoption.undo ? undefined : {},
    makeSecrets: async (secrets, plan) => {
      if (adoption.undo) return;
      await makeMissingSecrets(secrets, plan);
      await continueReplacement(secrets, plan);
    },
    steps: { 'agent-adopt': adoptAgent, 'agent-return': returnAgent },
  };
}
