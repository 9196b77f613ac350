/** `raftyard apply --install-docker` installs Docker on the hosts that have none, and changes nothing else. */

import { planDockerInstall } from '../../../shared/operations/install-docker/plan.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { installDocker } from './step.js';

export const define = (topology: Topology): PlanDefinition => ({
  describe: () => ({
    operation: 'docker-install',
    purpose: msg`This installs Docker on hosts of ${topology.name}.`,
  }),
  plan: ({ facts }) => planDockerInstall(topology, facts),
  steps: { 'docker-install': installDocker },
});
