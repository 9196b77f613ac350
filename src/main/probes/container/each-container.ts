/** Limits the memory used for engine responses, since the host controls the number of containers and the size of each response. */
import PQueue from 'p-queue';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';

const AT_ONCE = 8;
const MAX = 1000;

/**
 * Queries the engine about each container, a few at a time. Returns the answers in the same order.
 * @throws RaftyardError docker-failed if there are too many, and the first error of `ask`
 */
export async function eachContainer<C, T>(
  containers: readonly C[],
  ask: (container: C) => Promise<T>,
): Promise<T[]> {
  if (containers.length > MAX)
    throw new RaftyardError(
      'docker-failed',
      msg`Docker lists ${containers.length} containers to inspect; Raftyard inspects at most ${MAX}`,
    );
  return await new PQueue({ concurrency: AT_ONCE }).addAll(containers.map((one) => () => ask(one)));
}
