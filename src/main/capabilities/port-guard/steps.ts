/** Step handlers of the guard. */

import { guardFunctions, guardLayout } from '../../../shared/capabilities/port-guard/desired/guard.js';
import { DEFAULT_BRIDGE } from '../../../shared/desired/index.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import type { CheckAction, GuardAction } from '../../../shared/plan/capability-data/port-guard.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { endpoint } from '../../../shared/values/index.js';
import { pollInStep, type StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runAsRoot } from '../../engine/apply/steps/files.js';

const ANSWER_MS = 30_000;
const PAUSE_MS = 250;

/** Does what the guard's script does with `--remove`, also if that file is gone. The bridge does not matter for that. */
const removal = (guard: string, pipe: string): string =>
  `${SEARCH_PATH}\n${guardFunctions(guard, { bridge: DEFAULT_BRIDGE, api: false }, pipe)}guard_remove`;

/** @throws RaftyardError command-failed */
async function runGuard(
  connection: StepContext['connection'],
  script: string,
  ...args: string[]
): Promise<void> {
  const { code, stderr } = await connection.exec(['sh', script, ...args], { root: true });
  if (code === 0) return;
  throw new RaftyardError(
    'command-failed',
    msg`cannot set the rules that keep other machines out: ${stderr.trim().slice(0, 400) || msg`exit code ${code}`}`,
    {
      host: connection.host.name,
      hint: msg`Check that nft or iptables works on the host, or use api: loopback without privatePorts.`,
    },
  );
}

/** Sets the guard's rules and enables its service, or disables the service and removes the rules. @throws RaftyardError command-failed */
export async function setApiGuard(
  { on, guard, script, unit }: GuardAction,
  { connection, topology }: StepContext,
): Promise<StepResult> {
  if (!on) {
    if (unit !== undefined && (await connection.exec(['systemctl', 'cat', unit], { root: true })).code === 0)
      await runAsRoot(connection, ['systemctl', 'disable', '--now', unit]);
    await runAsRoot(connection, [
      'sh',
      '-c',
      removal(guard, guardLayout(topology.id, topology.workdir).pipe),
    ]);
    return 'done';
  }
  // Run directly first: systemd would keep the reason for a failure in its journal.
  await runGuard(connection, script);
  if (unit !== undefined) {
    // `enable` also makes systemd read the unit's file again.
    await runAsRoot(connection, ['systemctl', 'enable', unit]);
    await runAsRoot(connection, ['systemctl', 'restart', unit]);
  }
  // Until its restart, the service may restore the earlier rules.
  await runGuard(connection, script, '--check');
  return 'done';
}

/** Waits until the HTTP API answers at an address. Any response counts: an agent without a leader answers with an error. */
export async function checkApiAnswer(
  { address, port }: CheckAction,
  context: StepContext,
): Promise<StepResult> {
  const { connection, signal } = context;
  const ask = (): Promise<Text | null> =>
    connection.http({ method: 'GET', address, port, path: '/v1/status/leader', signal }).then(
      () => null,
      (error: unknown) => toEnvelope(error).message,
    );
  const times = { everyMs: PAUSE_MS, withinMs: ANSWER_MS };
  const problem = await pollInStep(context, times, ask, (answer) => answer === null);
  if (problem === null) return 'done';
  throw new RaftyardError(
    'consul-api',
    msg`the API does not respond on ${endpoint(address, port)}: ${problem}`,
    {
      host: connection.host.name,
      hint: msg`Check the agent log for the addresses it listens on.`,
      retryable: true,
    },
  );
}
