/** Verifies a node's services in the catalog. */

import { mismatchedServices } from '../../../../shared/desired/index.js';
import { notesOf } from '../../../../shared/desired/services.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { cutOutput, isCut, KEEP_OUTPUT_WHOLE, storedBody } from '../../../../shared/live/cut-output.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { NO_BODY } from '../../../../shared/topology/services-shape.js';
import type { HealthCheck } from '../../../consul/client.js';
import { joinReasons } from '../../agents/servers.js';
import { type Action, agentOf, pollInStep, retryUntilReady, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

/** A refused agent retries its registration after 15 to 30 seconds, which can happen more than once around an election. */
const DEADLINE_MS = 120_000;
const PAUSE_MS = 250;

/** A check first runs at a random time within its interval. `status` reports on those that take longer than this. */
const FIRST_RUN_MS = 30_000;

/** A reload keeps the output that a check had with its former size. */
const hasRun = ({ output }: HealthCheck): boolean =>
  output !== '' && (storedBody(output) ?? '').length <= NO_BODY;

/** Warns of the node's checks whose one byte of a response is part of a character. */
async function noteCutOutputs(name: string, context: StepContext): Promise<void> {
  const limited = (allNodes(context.topology).find(({ node }) => node.name === name)?.node.services ?? [])
    .flatMap(({ checks }) => checks)
    .filter(({ http, output_max_size }) => http !== undefined && output_max_size === NO_BODY)
    .map(notesOf);
  if (limited.length === 0) return;
  const checks = await pollInStep(
    context,
    { everyMs: PAUSE_MS, withinMs: FIRST_RUN_MS },
    async () => (await agentOf(context).agentChecks()).filter(({ notes }) => limited.includes(notes)),
    (found) => found.every(hasRun),
  );
  for (const { service } of checks.filter(isCut))
    context.apply.notes?.push(msg`${cutOutput(service, name)}. ${KEEP_OUTPUT_WHOLE}`);
}

/** Waits until the catalog matches the node's services in the document. @throws RaftyardError consul-api after two minutes */
export async function waitForServices(action: Action<'services'>, context: StepContext): Promise<StepResult> {
  const node = context.step.node ?? '';
  const api = agentOf(context);
  const lacking = async (): Promise<Text | null> => {
    const registered = await api.registeredServices(node);
    const { missing, left } = mismatchedServices(action.registered, action.gone, registered);
    if (missing.length + left.length === 0) return null;
    return joinReasons([
      ...(missing.length === 0 ? [] : [msg`not registered as defined in the document: ${missing}`]),
      ...(left.length === 0 ? [] : [msg`still registered: ${left}`]),
    ]);
  };
  const why = await pollInStep(context, { everyMs: PAUSE_MS, withinMs: DEADLINE_MS }, () =>
    lacking().catch((error: unknown) => toEnvelope(error).message),
  );
  if (why === null) {
    await retryUntilReady(context, () => noteCutOutputs(node, context));
    return 'done';
  }
  throw new RaftyardError('consul-api', msg`services of ${node}: ${why}`, {
    host: context.connection.host.name,
    hint: msg`Check the agent’s log. A service that was registered with the same id over the HTTP API has to be deregistered first.`,
    retryable: true,
  });
}
