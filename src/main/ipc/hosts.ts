/** Request handlers for hosts that are not yet part of a cluster: SSH configuration, connection test, secrets. */

import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import type { HostInput, HostTest } from '../../shared/ipc/index.js';
import { msg } from '../../shared/text/index.js';
import { sshSettings } from '../../shared/topology/index.js';
import type { Host } from '../../shared/topology/types.js';
import { isIpAddress } from '../../shared/values/index.js';
import { interfaceAddresses } from '../features/init/addresses.js';
import { findPrivateNetwork } from '../features/init/private-network.js';
import { type HostConnection, withHost } from '../host/index.js';
import type { ClusterOperations } from '../operations/cluster.js';
import { readSshConfig } from '../store/ssh-config/index.js';
import type { Dialogs } from './dialogs.js';
import type { SomeHandlers } from './gateway.js';
import type { Questions } from './questions.js';
import type { Tasks } from './tasks.js';

/** Converts form input to a host. */
export function hostOfInput(input: HostInput): Host {
  const { client, user, port, identity, password, sudoPassword, passphrase, agent, hostKeys, jump } = input;
  const given = Object.fromEntries(
    Object.entries({
      client,
      user,
      port,
      identity,
      password,
      sudoPassword,
      passphrase,
      agent,
      hostKeys,
      jump,
    }).filter(([, value]) => value !== undefined && value !== ''),
  );
  return {
    name: input.name,
    address: input.address,
    advertise: isIpAddress(input.address) ? input.address : '',
    ssh: sshSettings(given),
  };
}

async function describe(connection: HostConnection): Promise<Pick<HostTest, 'os' | 'docker'>> {
  const { stdout } = await connection.script('. /etc/os-release 2>/dev/null; printf %s "$PRETTY_NAME"');
  const os = stdout.trim();
  const docker = await connection
    .docker()
    .then((engine) => engine.version())
    .then(({ Version }) => Version)
    .catch(() => undefined);
  return { ...(os === '' ? {} : { os }), ...(docker === undefined ? {} : { docker }) };
}

/** @param disconnect closes the connections of every cluster */
export function hostHandlers(
  { connections }: ClusterOperations,
  tasks: Tasks,
  questions: Questions,
  dialogs: Dialogs,
  disconnect: () => Promise<void>,
) {
  return {
    'hosts:ssh-config': () => readSshConfig(),
    'hosts:private-network': ({ task, hosts, others }) =>
      tasks.run(task, async (signal) => ({
        addresses:
          (await findPrivateNetwork(
            { connections },
            hosts.map(hostOfInput),
            signal,
            others.map(hostOfInput),
          )) ?? null,
      })),
    'hosts:test': ({ task, host, others }) =>
      tasks.run(task, async (signal): Promise<HostTest> => {
        const all = [host, ...(others ?? [])].map(hostOfInput);
        const wanted = all[0];
        if (wanted === undefined) throw new RaftyardError('usage', msg`no host was specified`);
        try {
          return await connections.use({ hosts: all }, signal, (context) =>
            withHost(wanted, context, async (connection) => ({
              host: wanted.name,
              ok: true,
              readyMs: Math.round(connection.readyMs),
              addresses: await interfaceAddresses(connection),
              ...(await describe(connection)),
            })),
          );
        } catch (error) {
          signal.throwIfAborted();
          return { host: wanted.name, ok: false, error: toEnvelope(error, wanted.name) };
        }
      }),
    'hosts:forget-secrets': async () => {
      questions.forget();
      await disconnect();
    },
    'hosts:choose-identity': async () => {
      const path = await dialogs.openIdentity();
      return path === null ? null : { path };
    },
  } satisfies SomeHandlers;
}
