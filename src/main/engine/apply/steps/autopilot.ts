/** Changes autopilot's configuration. */

import { type AutopilotValues, autopilotChanges } from '../../../../shared/consul/index.js';
import { WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { ConsulApi } from '../../../consul/client.js';
import { type Action, agentWith, retryUntilReady, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/**
 * Sets values with check-and-set and verifies them; retries if another client changed the configuration meanwhile. Skipped if they are
 * already set, or if this Consul version has no MinQuorum.
 * Source: https://developer.hashicorp.com/consul/api-docs/operator/autopilot#update-configuration
 *
 * @throws RaftyardError consul-api if the value cannot be set; cancelled
 */
export async function writeAutopilot(
  api: ConsulApi,
  values: AutopilotValues,
  context: Pick<StepContext, 'connection' | 'signal'>,
): Promise<StepResult> {
  let result: StepResult = 'skipped';
  await retryUntilReady(context, async () => {
    const found = await api.autopilotConfiguration();
    if (found === null || autopilotChanges(values, found.values).length === 0) return;
    if (await api.setAutopilot(found, values)) {
      result = 'done';
      if (autopilotChanges(values, (await api.autopilotConfiguration())?.values).length === 0) return;
    }
    throw new RaftyardError(
      'consul-api',
      msg`another client is changing the autopilot configuration at the same time`,
      {
        host: context.connection.host.name,
        hint: msg`Find out what else is changing it, then apply again.`,
        retryable: true,
      },
    );
  });
  return result;
}

/** Runs {@link writeAutopilot} on the step's agent. */
export const setAutopilot = (action: Action<'autopilot'>, context: StepContext): Promise<StepResult> =>
  writeAutopilot(agentWith(context, WRITE_TOKEN), action, context);
