/** Resolves a name from inside a container, as an application does. */

import { LOOKUP_SCRIPT, NO_TOOL } from '../../../shared/capabilities/dns/desired/lookup-script.js';
import { RESOLVER_OWN_NAME } from '../../../shared/capabilities/dns/desired/resolver.js';
import { RaftyardError } from '../../../shared/errors.js';
import { RESTART_ADVICE } from '../../../shared/probes/dns-outage.js';
import { msg } from '../../../shared/text/index.js';
import type { Action, StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { runOneOff } from '../../engine/apply/steps/one-off.js';
import { dockerError } from '../../host/docker/errors.js';

/** Runs the agent's image on Docker's default bridge, and resolves a name there. @throws RaftyardError command-failed, docker-failed */
export async function proveDns(action: Action<'dns-proof'>, context: StepContext): Promise<StepResult> {
  const { image, name, server, restartDue } = action;
  const host = context.connection.host.name;
  const { code, output } = await runOneOff(context, `getent hosts ${name}`, {
    // A host's two lookups can run at the same time.
    name: `raftyard-lookup-${context.topology.id.slice(0, 8)}${name === RESOLVER_OWN_NAME ? '-resolver' : ''}`,
    Image: image,
    Entrypoint: ['sh', '-c', LOOKUP_SCRIPT, 'sh'],
    Cmd: [name],
    HostConfig: { NetworkMode: 'bridge', ...(server === undefined ? {} : { Dns: [server] }) },
  }).catch((error: unknown) => {
    // An image without a shell does not start.
    if (/executable file not found/.test(String(error))) return { code: NO_TOOL, output: '' };
    throw dockerError(host, msg`cannot start a container that resolves ${name}`, error);
  });
  if (code === NO_TOOL) {
    context.apply.notes?.push(
      msg`${host}: ${name} was not resolved from a container, because ${image} has neither getent nor nslookup.`,
    );
    return 'skipped';
  }
  context.output(`${output}\n`);
  if (code === 0) return 'done';
  if (restartDue)
    throw new RaftyardError(
      'command-failed',
      msg`a container on this host cannot resolve ${name} until Docker is restarted`,
      { host, hint: RESTART_ADVICE },
    );
  const asksConsul = server === undefined || name !== RESOLVER_OWN_NAME;
  throw new RaftyardError(
    'command-failed',
    asksConsul
      ? msg`a container on this host cannot resolve ${name}`
      : msg`a container on this host gets no answer from the resolver at ${server}`,
    {
      host,
      hint: asksConsul
        ? msg`Check that the agent runs, and see the resolver’s log with \`docker logs\`. Then apply again.`
        : msg`Allow containers to reach port 53 of ${server} in the host’s firewall, then apply again. Docker’s settings were not changed.`,
      retryable: true,
    },
  );
}
