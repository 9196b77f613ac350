/** Login to the registry of a document's images. */

import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Host, Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { pullReference, registryOf } from '../../../shared/values/index.js';
import type { RegistryLogin } from '../../host/index.js';
import type { ConnectorOptions, HostConnector, RegistryAccount } from '../../host/types.js';

/** Docker's messages for a refused login; a missing image gives the same ones. */
const REFUSED = /unauthorized|authentication required|denied|no basic auth credentials/i;

/** Returns whether a Docker message means that the registry refused access. */
export const wantsLogin = (text: string): boolean => REFUSED.test(text);

export interface Registry {
  /** `docker.io`, `registry.example:5000`. */
  readonly name: string;
  readonly user?: string;
  /**
   * Returns the login; undefined if the document names no user. Prompts for the password when it is first needed, never for a preflight.
   * @param through the host whose Docker Engine or curl sends the request and so gets the login; null: this computer
   * @param options.ask false: do not prompt now
   * @throws RaftyardError auth-failed if there is no password; secrets-needed if a prompt would be required
   */
  login(through: Host | null, options?: { readonly ask: boolean }): Promise<RegistryLogin | undefined>;
  /** Returns whether a Docker message means that access was refused; the next login then prompts again. */
  refused(text: string): boolean;
}

/** Returns the registry account for a document's image; undefined for anonymous pulls. */
export function accountOf({
  image,
  pull,
}: Pick<Topology, 'image'> & { readonly pull?: Topology['pull'] | undefined }): RegistryAccount | undefined {
  const { user, password: reference } = pull ?? {};
  if (user === undefined) return undefined;
  const registry = registryOf(pullReference(image, pull?.mirror));
  return { registry, user, ...(reference === undefined ? {} : { reference }) };
}

/** Hosts of a connector: those of a document, or some named directly by the user. */
export type HostsOf =
  | Pick<Topology, 'id' | 'name' | 'hosts' | 'image' | 'pull' | 'connection'>
  | { readonly id?: never; readonly hosts: readonly Host[] };

/** Returns a document's connector options, so that the connector asks once for everything the document may access. */
export function connectorFor(
  of: HostsOf,
): Pick<ConnectorOptions, 'hosts' | 'document' | 'registry' | 'connection'> {
  if (of.id === undefined) return { hosts: of.hosts };
  const { id, name, hosts, connection } = of;
  if (connection !== undefined) return { hosts, document: { id, name }, connection };
  const registry = accountOf(of);
  return { hosts, document: { id, name }, ...defined({ registry }) };
}

/** Returns the registry of a document's image. */
export function registryFor(
  { image, pull }: Pick<Topology, 'image' | 'pull'>,
  { registries }: Pick<HostConnector, 'registries'>,
): Registry {
  const name = registryOf(pullReference(image, pull?.mirror));
  const account = accountOf({ image, pull });
  const user = account?.user;
  return {
    name,
    ...(user === undefined ? {} : { user }),
    login: async (through, { ask } = { ask: true }) => {
      if (account === undefined || user === undefined) return undefined;
      const password = await registries?.get(account, through, ask);
      if (password !== undefined && password !== null && password !== '')
        return { username: user, password, serveraddress: name };
      if (!ask)
        throw new RaftyardError('secrets-needed', msg`the registry ${name} requires a password for ${user}`);
      registries?.forget(name);
      throw new RaftyardError('auth-failed', msg`there is no password for ${user} at the registry ${name}`, {
        hint: msg`Enter it when prompted, or set pull.password in the document to env:NAME or file:PATH.`,
      });
    },
    refused: (text) => {
      const refused = wantsLogin(text);
      if (refused && user !== undefined) registries?.forget(name);
      return refused;
    },
  };
}
