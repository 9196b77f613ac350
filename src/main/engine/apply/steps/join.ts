import { agentToken } from '../../../../shared/desired/index.js';
import { toEnvelope } from '../../../../shared/errors.js';
import { english, msg } from '../../../../shared/text/index.js';
import { retry } from '../../../lib/wait.js';
import { type Action, agentOf, agentWith, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

const DEADLINE_MS = 20_000;
const PAUSE_MS = 40;
/**
 * A join that takes this long to fail means dropped packets, and a retry would fail too: the firewalls of all hosts are open before the
 * first container starts. An agent that is not up yet refuses immediately; Consul's own timeout is ten seconds.
 */
const SILENT_MS = 5_000;

/** Joins a server to the clients that it has left. One that is down finds the server at its next start. */
async function joinAgain({ addresses }: Action<'join'>, context: StepContext): Promise<StepResult> {
  const api = agentWith(context, agentToken(context.step.node ?? ''));
  await Promise.all(
    addresses.map((address) =>
      retry({ everyMs: 500, withinMs: DEADLINE_MS, signal: context.signal, isTransient: () => true }, () =>
        api.join(address),
      ).catch((error: unknown) => context.output(`${address}: ${english(toEnvelope(error).message)}\n`)),
    ),
  );
  return 'done';
}

/**
 * Joins all addresses in parallel as soon as the local agent answers, instead of waiting for the first interval of `-retry-join`. Failed
 * joins are only reported: the quorum step verifies the cluster.
 * Source: https://developer.hashicorp.com/consul/api-docs/agent#join-agent
 */
export async function joinAgents(action: Action<'join'>, context: StepContext): Promise<StepResult> {
  if (action.again) return await joinAgain(action, context);
  // A join needs agent:write, and no token is valid before there is a leader. Each attempt would only add errors to the agent's log.
  if (context.topology.secure.acl) return 'skipped';
  const { absent } = context.apply;
  const own = context.step.node ?? '';
  const datacenter = context.nodes.get(own)?.datacenter ?? '';
  const api = agentOf(context);
  // Do not wait for agents that were not started.
  const never = new Set(
    [...context.nodes].flatMap(([name, { address }]) => (absent.has(name) ? [address] : [])),
  );
  const joinOne = async (address: string): Promise<boolean> => {
    if (absent.has(own) || never.has(address)) return false;
    const times = { everyMs: PAUSE_MS, withinMs: DEADLINE_MS };
    const ask = async (): Promise<'joined' | 'refused' | 'silent'> => {
      // There is already a quorum: -retry-join was faster.
      if (context.apply.quorum.has(datacenter)) return 'joined';
      const asked = performance.now();
      return await api.join(address).then(
        () => 'joined',
        () => (performance.now() - asked > SILENT_MS ? 'silent' : 'refused'),
      );
    };
    return (await pollInStep(context, times, ask, (answer) => answer !== 'refused')) === 'joined';
  };
  const results = await Promise.all(action.addresses.map(joinOne));
  action.addresses.forEach((address, index) => {
    if (results[index] === true) return;
    const why = never.has(address)
      ? msg`could not join ${address} yet; its agent was not started`
      : msg`could not join ${address} yet; -retry-join keeps trying`;
    context.output(`${english(why)}\n`);
  });
  return 'done';
}
