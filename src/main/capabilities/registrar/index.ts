/** The registrar in preflight, apply, status and restore. */

import {
  drainUnit,
  redeployPath,
  registrarFiles,
} from '../../../shared/capabilities/registrar/desired/paths.js';
import type { MainPart } from '../contract.js';
import { containersPulse, failedContainers } from './failed-containers.js';
import { registrarProblems } from './health.js';
import { labeledPortsIn } from './labeled-ports.js';
import { missingContainers } from './lookup.js';
import { REDEPLOY_SCRIPT, registrarFacts } from './preflight.js';
import { removeRegistrar, runRegistrar } from './steps.js';
import { withdrawRestored } from './withdraw.js';

export const registrarMain = {
  inspectedFiles: (clusterId, workdir) => {
    const { path, link } = drainUnit(clusterId);
    return [...registrarFiles(workdir), redeployPath(workdir), path, link];
  },
  preflightScript: REDEPLOY_SCRIPT,
  hostFacts: registrarFacts,
  aclFacts: null,
  filesToMove: (_clusterId, workdir, { registrar }) =>
    registrar?.redeploy === undefined
      ? []
      : [{ path: redeployPath(workdir), ours: registrar.redeploy === 'ours' }],
  factsAfterMove: null,
  steps: {
    'registrar-run': runRegistrar,
    'registrar-remove': removeRegistrar,
  },
  aroundRestart: null,
  afterApply: null,
  health: {
    isEnabled: ({ registerContainers }) => registerContainers !== undefined,
    problems: registrarProblems,
    failedContainers,
    labeledPorts: labeledPortsIn,
    pulse: containersPulse,
  },
  afterLookup: missingContainers,
  // `raftyard containers` lists any remaining instances as stale, such as those of a stopped agent.
  afterRestore: withdrawRestored,
} satisfies MainPart;
