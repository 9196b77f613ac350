/** Makes a running server present the certificate in its files. */
import { X509Certificate } from 'node:crypto';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { presentedCertificate } from '../../../consul/security.js';
import { dockerError } from '../../../host/docker/errors.js';
import { errorText } from '../../agents/servers.js';
import { pollInStep, type StepContext } from '../context.js';
import { runAsRoot } from './files.js';

/** Docker waits up to a minute before it restarts an agent that exited because of damaged files. */
const RELOAD = { everyMs: 1000, withinMs: 120_000 };

/**
 * Sends SIGHUP, which reloads an agent without a token. Not through `docker kill`: after any signal from that, Docker no longer restarts the
 * container. Source: https://developer.hashicorp.com/consul/commands/reload
 */
export async function sendSighup({ connection, nodes, step }: StepContext): Promise<void> {
  const name = nodes.get(step.node ?? '')?.container ?? '';
  const { State } = await (await connection.docker())
    .getContainer(name)
    .inspect()
    .catch((error: unknown) => {
      throw dockerError(connection.host.name, msg`cannot inspect ${name}`, error);
    });
  if (State.Pid > 0) await runAsRoot(connection, ['sh', '-c', 'kill -HUP "$1"', 'sh', String(State.Pid)]);
}

/**
 * Reloads a server until it presents the certificate at `path`. A server that restarted without a leader accepts no token, and gets a signal.
 * @param reload reloads it through its API
 * @throws RaftyardError consul-api
 */
export async function reloadCertificate(
  context: StepContext,
  path: string,
  reload: () => Promise<void>,
): Promise<void> {
  const { connection, step } = context;
  const wanted = new X509Certificate((await connection.readFile(path)) ?? '').fingerprint256;
  const failure = await pollInStep(context, RELOAD, async () => {
    const refusal = await reload().then(() => null, errorText);
    // Null: it is not listening yet, or sshd refuses TCP forwarding, so rely on the response to the reload.
    if ((await presentedCertificate(connection)) === null) return refusal;
    if (refusal !== null) await sendSighup(context);
    const presents = await pollInStep(
      context,
      { everyMs: 250, withinMs: 5000 },
      async () => (await presentedCertificate(connection))?.fingerprint256 === wanted,
      (same) => same,
    );
    return presents ? null : (refusal ?? msg`the previous certificate is still in use`);
  });
  if (failure === null) return;
  throw new RaftyardError(
    'consul-api',
    msg`${step.node ?? ''} has not loaded its new certificate: ${failure}`,
    {
      host: connection.host.name,
      hint: msg`Check the agent’s log.`,
      retryable: true,
    },
  );
}
