/** Copies the document's images to every host, and changes nothing else. */

import { planImages } from '../../../shared/operations/copy-images/plan.js';
import { checkHosts } from '../../../shared/plan/checks/index.js';
import type { PlanOptions } from '../../../shared/plan/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';

interface CopyRequest {
  readonly options: Pick<PlanOptions, 'archive' | 'archiveKnown'>;
}

export const define = (topology: Topology, { options }: CopyRequest): PlanDefinition => ({
  describe: () => ({
    operation: 'images',
    purpose: msg`This copies images to the hosts of ${topology.name}.`,
  }),
  usesArchive: true,
  checks: (facts) => checkHosts(topology, facts, options),
  plan: ({ facts }) => planImages(topology, facts, options),
});
