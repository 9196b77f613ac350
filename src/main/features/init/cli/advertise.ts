/** Takes advertise addresses from the interfaces of hosts that a list has only by a forwarded port or a name. */
import {
  advertiseOffers,
  isForwarded,
  needsAdvertise,
} from '../../../../shared/features/inventory/advertise.js';
import type { ListedHost } from '../../../../shared/features/inventory/index.js';
import { type Login, loginOf } from '../../../../shared/features/inventory/new-document.js';
import { msg } from '../../../../shared/text/index.js';
import { sshSettings } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';

/** Returns the hosts with the addresses that were found. Connects only if `detect` is set or the user agrees. */
export async function withAdvertise(
  app: App,
  hosts: readonly ListedHost[],
  shared: Login,
  detect: boolean,
): Promise<readonly ListedHost[]> {
  const lacking = hosts.filter(needsAdvertise);
  if (lacking.length === 0) return hosts;
  const mayAsk = app.io.interactive && !app.json && lacking.some(({ address }) => isForwarded(address));
  const question = msg`Hosts behind a forwarded port need an advertise address. Connect, and read it from their interfaces?`;
  if (!detect && !(mayAsk && (await app.confirm(question)))) {
    app.note(msg`to take missing advertise addresses from the hosts' interfaces, add --detect-advertise`);
    return hosts;
  }
  const { addressesOfHosts } = await import('../addresses.js');
  const found = await addressesOfHosts(
    await app.cluster(),
    lacking.map((host) => ({
      name: host.name,
      address: host.address,
      advertise: '',
      ssh: sshSettings({ ...shared, ...loginOf(host) }),
    })),
    app.signal,
  );
  const offers = advertiseOffers(found.map(({ addresses }) => addresses));
  return hosts.map((host) => {
    const index = lacking.indexOf(host);
    if (index < 0) return host;
    const [advertise, ...others] = (offers[index] ?? []).map(({ address }) => address);
    const { message, hint } = found[index]?.error ?? {};
    if (message !== undefined) app.note(msg`cannot read the addresses of ${host.name}: ${message}`);
    else if (advertise === undefined)
      app.note(msg`${host.name} has no address that other hosts can reach. Give it a private network.`);
    else if (others.length > 0) app.note(msg`chose ${advertise} for ${host.name}, which also has ${others}`);
    if (hint !== undefined) app.note(hint);
    return advertise === undefined ? host : { ...host, advertise };
  });
}
