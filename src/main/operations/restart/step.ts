/** The step that restarts an agent as its host has it, behind the gate and the application check. */
import { RaftyardError } from '../../../shared/errors.js';
import { restartedNodes } from '../../../shared/operations/restart/scope.js';
import type { RestartTarget } from '../../../shared/plan/operation-data/restart.js';
import { quote } from '../../../shared/shell/quote.js';
import { asAgent, msg } from '../../../shared/text/index.js';
import { refusePeerList } from '../../engine/agents/peer-list.js';
import {
  type Action,
  agentOf,
  pollInStep,
  type StepContext,
  stopIfCancelled,
} from '../../engine/apply/context.js';
import { rollingRestart, waitUntilSafeToStop } from '../../engine/apply/gate.js';
import { asOverridable } from '../../engine/apply/overridable.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { assertRunning } from '../../engine/apply/steps/containers.js';
import { restartWithoutLeaving } from '../../engine/apply/steps/halt.js';
import { dockerError } from '../../host/docker/errors.js';
import { readUnit } from '../../probes/agent/unit.js';
import { type Inspected, inspectAgent } from './inspect.js';
import { markRestarted, startDigest } from './progress.js';
import { tokenProbes } from './tokens.js';
import { assertUnitRuns, restartUnit } from './unit.js';

const DEPENDENTS = { everyMs: 500, withinMs: 120_000 };

/** @throws RaftyardError conflict if the agent would not start; plan-outdated if the restart would do more than the plan showed */
async function inspectAgain(
  planned: RestartTarget,
  node: string,
  { connection, topology }: StepContext,
): Promise<Inspected> {
  const [place] = restartedNodes(topology, { node });
  const inspected = place && (await inspectAgent(connection, topology, place));
  if (
    inspected !== undefined &&
    inspected.target.version === planned.version &&
    inspected.target.dependents.every((unit) => planned.dependents.includes(unit))
  )
    return inspected;
  throw new RaftyardError(
    'plan-outdated',
    msg`${asAgent(node)} was not stopped: its Consul version or its dependent units have changed since the plan`,
    {
      host: connection.host.name,
      hint: msg`Plan again, review the plan, and apply it.`,
    },
  );
}

/** They may have no health check, and must not go down on one host after the other. */
async function waitForDependents(context: StepContext, units: readonly string[]): Promise<void> {
  const { connection } = context;
  for (const unit of units) {
    // systemd starts no unit that it cannot load.
    if ((await readUnit(connection, unit)).LoadState !== 'loaded') continue;
    context.progress(undefined, msg`waiting: ${unit}`);
    const read = async (): Promise<string> => (await readUnit(connection, unit)).ActiveState;
    const state = await pollInStep(context, DEPENDENTS, read, (now) => now === 'active' || now === 'failed');
    if (state !== 'active')
      throw new RaftyardError(
        'command-failed',
        msg`${unit} stopped with the agent, and has not started again`,
        {
          host: connection.host.name,
          hint: msg`See \`journalctl -u ${quote(unit)}\` on the host.`,
        },
      );
  }
}

/** @throws RaftyardError blocked, plan-outdated, quorum-not-reached, command-failed, docker-failed; Regression */
export async function restartAgent(
  action: Action<'agent-restart'>,
  context: StepContext,
): Promise<StepResult> {
  const { connection, step } = context;
  const { node = '' } = step;
  const { alone, anyway = false, quorumWaitMs } = action;
  const inspected = await inspectAgain(action.target, node, context);
  const { target, running, process, next } = inspected;
  const { name, version, dependents } = target;
  const ungated = anyway || !running;
  if (alone && !ungated) await waitUntilSafeToStop(context, node, quorumWaitMs).catch(asOverridable);
  const container = target.form === 'container' ? (await connection.docker()).getContainer(name) : undefined;
  if (container && !running && !connection.host.unmanaged && context.nodes.get(node)?.role === 'server') {
    const { Id, Config, State } = await container.inspect();
    if (!State.Running) await refusePeerList(connection, { name, id: Id, image: Config.Image });
  }
  const restart = async (): Promise<void> => {
    const leaves = await agentOf(context)
      .self()
      .then(
        (self) => self.leaves,
        () => true,
      );
    stopIfCancelled(context);
    if (container === undefined)
      await restartUnit(connection, name, running ? { pid: process?.pid ?? 0, leaves } : undefined);
    else
      await restartWithoutLeaving(connection, container, leaves).catch((error: unknown) => {
        throw dockerError(connection.host.name, msg`cannot restart ${name}`, error);
      });
  };
  const alive = (): Promise<void> =>
    container === undefined ? assertUnitRuns(connection, name) : assertRunning(context, container, name);
  const digest = alone ? undefined : await startDigest(connection, context.topology, inspected);
  await rollingRestart(context, node, restart, alive, {
    version,
    ungated,
    alone,
    moreProbes: next && process && ((before) => tokenProbes(context, next, process.pid, before)),
    restartsApplications: dependents.length > 0,
  });
  await waitForDependents(context, dependents);
  if (digest !== undefined) await markRestarted(connection, context.topology, digest);
  return 'done';
}
