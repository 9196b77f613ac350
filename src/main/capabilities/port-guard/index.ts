/** The container API and the private ports in preflight, apply, status and restore. */

import { guardPaths } from '../../../shared/capabilities/port-guard/desired/guard.js';
import { fileAt } from '../../../shared/plan/host/files.js';
import type { MainPart } from '../contract.js';
import { containerApiFacts } from './preflight.js';
import { checkApiAnswer, setApiGuard } from './steps.js';
import { tryPrivatePorts } from './trial.js';

export const portGuardMain = {
  inspectedFiles: guardPaths,
  preflightScript: null,
  hostFacts: containerApiFacts,
  aclFacts: null,
  filesToMove: (clusterId, workdir, facts) =>
    guardPaths(clusterId, workdir)
      .filter((path) => fileAt(facts, path) !== undefined)
      .map((path) => ({ path, ours: true })),
  factsAfterMove: (_here, { containerApi }) => (containerApi === undefined ? {} : { containerApi }),
  steps: {
    'api-guard': setApiGuard,
    'api-check': checkApiAnswer,
    'private-trial': tryPrivatePorts,
  },
  aroundRestart: null,
  afterApply: null,
  health: null,
  afterLookup: null,
  afterRestore: null,
} satisfies MainPart;
