/** Lets hosts that are listed by their public addresses advertise those of a private network. */
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { mayBeRented } from '../../../../shared/features/inventory/advertise.js';
import type { ListedHost } from '../../../../shared/features/inventory/index.js';
import { datacenterOf, type Login, loginOf } from '../../../../shared/features/inventory/new-document.js';
import { firstOf, type Message, msg } from '../../../../shared/text/index.js';
import { sshSettings } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';

function obstacleTo(hosts: readonly ListedHost[]): Message | undefined {
  if (hosts.length < 2) return msg`it needs at least two hosts`;
  if (new Set(hosts.map(datacenterOf)).size > 1) return msg`the hosts are in several datacenters`;
  return hosts.some(({ advertise }) => advertise) ? msg`the list already has advertise addresses` : undefined;
}

async function find(app: App, hosts: readonly ListedHost[], shared: Login): Promise<string[] | undefined> {
  const { findPrivateNetwork } = await import('../private-network.js');
  const logins = hosts.map((host) => ({
    name: host.name,
    address: host.address,
    advertise: '',
    ssh: sshSettings({ ...shared, ...loginOf(host) }),
  }));
  return await findPrivateNetwork(await app.cluster(), logins, app.signal);
}

async function offered(app: App, hosts: readonly ListedHost[], shared: Login): Promise<string[] | undefined> {
  app.note(msg`logging in to look for a private network; --no-private-network skips this`);
  const addresses = await find(app, hosts, shared).catch((error: unknown) => {
    if (app.signal.aborted) throw error;
    app.note(msg`cannot look for a private network: ${toEnvelope(error).message}`);
    return undefined;
  });
  if (addresses === undefined) return undefined;
  const question = msg`The hosts also reach each other at ${firstOf(addresses, 5)}. Use this private network for the cluster?`;
  return (await app.confirm(question, true)) ? addresses : undefined;
}

async function required(app: App, hosts: readonly ListedHost[], shared: Login): Promise<string[]> {
  const obstacle = obstacleTo(hosts);
  const addresses = obstacle === undefined ? await find(app, hosts, shared) : undefined;
  if (addresses !== undefined) return addresses;
  const reason = obstacle ?? msg`the hosts have no private addresses at which they all reach each other`;
  throw new RaftyardError('usage', msg`cannot use --private-network: ${reason}`, {
    hint: msg`Leave out the option. No document was written.`,
  });
}

/**
 * Returns the hosts with the addresses of their private network, if the option asks for it or the user accepts it in a terminal.
 * @throws RaftyardError usage if the option asks for a network that they do not have; errors of the connections
 */
export async function withPrivateNetwork(
  app: App,
  hosts: readonly ListedHost[],
  shared: Login,
  wanted: boolean | undefined,
): Promise<readonly ListedHost[]> {
  const mayAsk = wanted === undefined && app.io.interactive && !app.json;
  const isOffered =
    mayAsk && obstacleTo(hosts) === undefined && hosts.every(({ address }) => mayBeRented(address));
  if (wanted !== true && !isOffered) return hosts;
  const addresses = await (wanted ? required : offered)(app, hosts, shared);
  return hosts.map((host, index) =>
    addresses?.[index] === undefined ? host : { ...host, advertise: addresses[index] },
  );
}
