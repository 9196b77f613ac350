import type { Text } from '../../../../shared/text/index.js';
import type { GateContext } from '../context.js';
import { recordServices } from '../gate.js';

export { Regression } from './regression.js';

export interface ApplicationCheck {
  /** Records the agent again. Call it right before the stop, after any other wait. */
  refresh(): Promise<void>;
  /** Waits until what worked has returned. @throws Regression */
  verify(): Promise<void>;
  /** Waits again after going back. @returns what has still not returned, or null */
  afterRollback(): Promise<Text | null>;
}

export async function withApplicationCheck<T>(
  context: GateContext,
  node: string,
  work: (applications: ApplicationCheck) => Promise<T>,
): Promise<T> {
  let back = await recordServices(context, node);
  return await work({
    refresh: async () => {
      back = await recordServices(context, node);
    },
    verify: async () => void (await back()),
    afterRollback: () => back(),
  });
}
