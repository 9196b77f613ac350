import { failedCheckPath, MARKED_CHECKS } from '../../../shared/plan/cluster/check-markers.js';
import type { StepContext } from './context.js';

/** Leaves a marker on the host if the step is a check that later plans must repeat. @throws the step's error */
export async function recordFailure(
  { step, connection, topology, cutOff }: StepContext,
  error: unknown,
): Promise<never> {
  const kind = MARKED_CHECKS.find((check) => check === step.action.kind);
  if (kind !== undefined)
    // Ignore a failure to write the marker: the check's own error is more useful.
    await connection
      .writeFile(failedCheckPath(topology.workdir, kind), '', 0o644, { signal: cutOff })
      .catch(() => undefined);
  throw error;
}
