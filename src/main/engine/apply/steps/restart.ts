import { msg } from '../../../../shared/text/index.js';
import { dockerError } from '../../../host/docker/errors.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import { isAgentHealthy, rollingRestart } from '../gate.js';
import type { StepResult } from '../scheduler.js';
import { assertRunning } from './containers.js';
import { discardBackups, restoreBackups } from './former-files.js';
import { restartWithoutLeaving } from './halt.js';

/** How long a client has to reconnect by itself before it is restarted. */
const RECONNECT = { everyMs: 500, withinMs: 5000 };

/** Restarts an agent of a running cluster once quorum holds without it, and waits until it has recovered. */
export async function restartContainer(
  action: Action<'container-restart'>,
  context: StepContext,
): Promise<StepResult> {
  try {
    const node = context.step.node ?? '';
    if (
      action.unlessBack === true &&
      (await pollInStep(context, RECONNECT, () => isAgentHealthy(context, node), Boolean))
    )
      return 'skipped';
    const container = (await context.connection.docker()).getContainer(action.name);
    if (action.leaderless === true) {
      await restartWithoutLeaving(context.connection, container, false);
      return 'done';
    }
    await rollingRestart(
      context,
      node,
      () => restartWithoutLeaving(context.connection, container, context.nodes.get(node)?.role === 'client'),
      () => assertRunning(context, container, action.name),
      { restoreFiles: context.apply.former.has(node) ? () => restoreBackups(context) : undefined },
    );
    discardBackups(context);
    return 'done';
  } catch (error) {
    throw dockerError(context.connection.host.name, msg`cannot restart ${action.name}`, error);
  }
}
