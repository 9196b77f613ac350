/** `raftyard apply` brings the hosts to the state that the document describes. */

import { overlappingTokensOf } from '../../../shared/desired/acl.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import { expectationAfter } from '../../../shared/settled/plan.js';
import { msg } from '../../../shared/text/index.js';
import { applicationNamed } from '../../../shared/topology/applications.js';
import type { Topology } from '../../../shared/topology/types.js';
import { datacenterOf } from '../../engine/access/ssh.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { continueReplacement, REPLACEMENT_PARTS } from '../rotate/replacement.js';
import {
  type DocumentOptions,
  makeMissingSecrets,
  planApplied,
  remainingApply,
  requireAcls,
  withApplicationCheck,
  withOmittedChoices,
} from './document.js';
import { spareLocalSnapshots } from './spare.js';
import { hasTakenEffect, rotationWork } from './token-rotation.js';

interface ApplyRequest {
  readonly options: DocumentOptions;
}

export function define(topology: Topology, { options }: ApplyRequest): PlanDefinition {
  const { name } = topology;
  const { rotation, limit, overwrite, startEmpty = [] } = options;
  if (rotation !== undefined) {
    applicationNamed(topology, rotation.application);
    requireAcls(topology);
  }
  /** The rotation that the last plan contains. */
  let planned = rotation;
  return {
    ...REPLACEMENT_PARTS,
    // Any apply can turn out to be an upgrade.
    describe: ({ issues }) =>
      issues.some(({ code }) => code === 'upgrade')
        ? { operation: 'upgrade', purpose: msg`This upgrades Consul in ${name}.` }
        : { operation: 'apply', purpose: msg`This applies changes to ${name}.` },
    secrets: (access, create) => access.of(topology, { create }),
    usesArchive: true,
    inspect: (preflight, _site, imageArchive) => {
      for (const datacenter of startEmpty) datacenterOf(topology, datacenter);
      return preflight({
        limit,
        needsImages: imageArchive === undefined && topology.pull?.mirror === undefined,
      });
    },
    checks: (facts) => checkHosts(topology, facts, options),
    plan: (inputs) => {
      planned = rotation && hasTakenEffect(rotation, inputs) ? undefined : rotation;
      const plan = planApplied(topology, inputs, { ...options, rotation: planned });
      return withApplicationCheck(topology, inputs, withOmittedChoices(topology, inputs, options, plan));
    },
    work: () => ({
      scope: limit?.toSorted().join(),
      arguments: [
        ...(options.adopt ? ['--adopt'] : []),
        ...(options.keepData ? ['--keep-data'] : []),
        ...(limit ? ['--limit', ...limit] : []),
      ],
      ...(rotation && rotationWork(rotation)),
    }),
    revision: { overwrite, startsEmpty: startEmpty.length > 0, compare: true },
    begin: (facts) => spareLocalSnapshots(topology, facts, startEmpty),
    makeSecrets: async (secrets, plan) => {
      await makeMissingSecrets(secrets, plan);
      await continueReplacement(secrets, plan);
      if (planned?.step === 'begin')
        for (const token of overlappingTokensOf(planned.application)) await secrets.overlapToken(token);
    },
    settled: expectationAfter,
    remaining: remainingApply(topology, options),
  };
}
