/** Holds connections to hosts for the duration of an operation. */

import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Host } from '../../shared/topology/types.js';
import type { HostConnection, HostConnector, HostLease } from './types.js';

/** The connector for hosts, and the signal that aborts dialing. */
export interface HostContext {
  readonly connector: HostConnector;
  readonly signal?: AbortSignal | undefined;
}

/** Returns the connection to a host by its name in the document. */
export type ConnectionOf = (host: string) => Promise<HostConnection>;

/** Connects to a host while `use` runs. @throws errors of connecting and of `use` */
export async function withHost<T>(
  host: Host,
  { connector, signal }: HostContext,
  use: (connection: HostConnection) => Promise<T>,
): Promise<T> {
  const lease = await connector.connect(host, signal);
  try {
    return await use(lease.connection);
  } finally {
    lease.release();
  }
}

/**
 * Connects to several hosts while `use` runs: to each once, on first request.
 * @throws errors of `use`; its `connectionOf` throws errors of connecting
 */
export async function withHosts<T>(
  hosts: readonly Host[],
  { connector, signal }: HostContext,
  use: (connectionOf: ConnectionOf) => Promise<T>,
): Promise<T> {
  const leases = new Map<string, Promise<HostLease>>();
  const connect = (name: string): Promise<HostLease> => {
    const host = hosts.find((entry) => entry.name === name);
    if (host === undefined)
      return Promise.reject(new RaftyardError('internal', msg`no host ${name} in the document`));
    const lease = connector.connect(host, signal);
    leases.set(name, lease);
    // A failed dial may succeed later, so the failure is not cached.
    lease.catch(() => leases.delete(name));
    return lease;
  };
  try {
    return await use(async (name) => (await (leases.get(name) ?? connect(name))).connection);
  } finally {
    for (const result of await Promise.allSettled(leases.values()))
      if (result.status === 'fulfilled') result.value.release();
  }
}
