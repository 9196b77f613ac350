/** The first half of `raftyard apply --install-docker`. */
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';

/** Installs Docker on the hosts that have none, with a plan and a confirmation of its own. Returns the exit code. */
export const installMissingDocker = (
  app: App,
  topology: Topology,
  options: ExecuteOptions,
): Promise<number> =>
  changeCluster(app, topology, options, {
    change: { kind: 'install-docker' },
    question: msg`Install Docker on these hosts?`,
    hasNothingToDo: ({ plan }) => plan.issues.some(({ code }) => code === 'docker-present'),
  });
