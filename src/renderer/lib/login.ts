/** SSH login to a host: its settings, its jump hosts and the connection test. */
import { toEnvelope } from '../../shared/errors.js';
import type { HostInput, HostTest } from '../../shared/ipc/index.js';
import type { HostFields } from '../../shared/topology/index.js';
import { bracketed, endpoint } from '../../shared/values/index.js';
import { call, cancellable } from './ipc.js';

/** Returns the connection settings of a host, without the fields that only Consul uses and without empty fields. */
export function inputOf({ advertise: _advertise, advertiseWan: _wan, jump, ...host }: HostFields): HostInput {
  const given = Object.fromEntries(Object.entries(host).filter(([, value]) => value !== ''));
  return {
    ...given,
    name: host.name,
    address: host.address,
    ...(jump === undefined || jump.length === 0 ? {} : { jump: [...jump] }),
  };
}

/** Returns the jump hosts of a host, including the jump hosts of those. */
export function jumpsOf(host: HostInput, all: readonly HostInput[]): HostInput[] {
  const found = new Map<string, HostInput>();
  const waiting = [...(host.jump ?? [])];
  for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
    const next = all.find((entry) => entry.name === name);
    if (next === undefined || name === host.name || found.has(name)) continue;
    found.set(name, next);
    waiting.push(...(next.jump ?? []));
  }
  return [...found.values()];
}

/** Formats a login: `root@192.0.2.1:2222`. */
export function loginOf({ user, address, port }: Pick<HostFields, 'user' | 'address' | 'port'>): string {
  const where = port === undefined || port === 22 ? bracketed(address) : endpoint(address, port);
  return `${user === undefined || user === '' ? 'root' : user}@${where}`;
}

/**
 * Tests the login to a host: key, authentication, Docker. Changes nothing on the host; a failure is returned as a result.
 *
 * @param all hosts that include the jump hosts
 */
export async function testHost(
  host: HostInput,
  all: readonly HostInput[],
  signal?: AbortSignal,
): Promise<HostTest> {
  try {
    return await cancellable('test', signal, (task) =>
      call('hosts:test', { task, host, others: jumpsOf(host, all) }),
    );
  } catch (error) {
    return { host: host.name, ok: false, error: toEnvelope(error, host.name) };
  }
}

/** Formats the result of a test: `Debian GNU/Linux 12 · Docker 24.0.7 · 340 ms`. */
export function testFacts({ os, docker, readyMs }: HostTest, noDocker: string): string {
  const facts = [
    os,
    docker === undefined ? noDocker : `Docker ${docker}`,
    readyMs === undefined ? undefined : `${readyMs} ms`,
  ];
  return facts.filter((fact) => fact !== undefined).join(' · ');
}
