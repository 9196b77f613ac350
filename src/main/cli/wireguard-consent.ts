/** Consent to installing wireguard-tools, which `--yes` does not give. */
import { RaftyardError } from '../../shared/errors.js';
import type { Plan } from '../../shared/plan/types.js';
import { msg, nameList } from '../../shared/text/index.js';
import type { App } from './app.js';

export interface InstallOptions {
  /** Allows every package that the hosts lack. */
  readonly installDocker?: boolean;
  readonly installWireguard?: boolean;
}

function unacceptedHosts({ steps }: Pick<Plan, 'steps'>, options: InstallOptions): string[] {
  if (options.installDocker === true || options.installWireguard === true) return [];
  return steps.flatMap(({ host, action }) => (action.kind === 'tunnel-install' ? host : []));
}

/** @throws RaftyardError usage unless the options allow the installation */
export function refuseWireguard(plan: Pick<Plan, 'steps'>, options: InstallOptions): void {
  const hosts = unacceptedHosts(plan, options);
  if (hosts.length === 0) return;
  throw new RaftyardError('usage', msg`this plan installs wireguard-tools on ${nameList(hosts)}`, {
    hint: msg`Nothing was changed. To accept that, run raftyard apply with ${'--install-wireguard'}.`,
  });
}

export async function confirmWireguard(
  app: Pick<App, 'confirm'>,
  plan: Pick<Plan, 'steps'>,
  options: InstallOptions,
): Promise<boolean> {
  const hosts = unacceptedHosts(plan, options);
  return hosts.length === 0 || (await app.confirm(msg`Install wireguard-tools on ${nameList(hosts)}?`));
}
