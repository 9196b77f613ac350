/** How often the ports of a host are tried from its containers. */
import { afterEach, expect, it, vi } from 'vitest';
import type { HostConnection } from '../../../src/main/host/types.js';
import { readBlocked } from '../../../src/main/probes/own-host.js';

type Trial = Parameters<typeof readBlocked>[2];

const ADDRESS = '192.0.2.1';
const on = (NetworkID: string) => ({
  Id: NetworkID,
  State: 'running',
  NetworkSettings: { Networks: { own: { NetworkID, Gateway: '172.18.0.1' } } },
});
const TRIAL = {
  firewall: { kind: 'ufw', active: true },
  addresses: [{ address: ADDRESS, interface: 'eth0' }],
  containers: [on('a')],
  services: [{ name: 'db', address: '', port: 3306 }],
};
const OPEN = 'open 0\nopen 1\ntested 7';

/** Returns a function that reads a new connection, and tells whether it tried a port. */
function connect(output = OPEN) {
  const docker = {
    listNetworks: async () => ['a', 'b'].map((Id) => ({ Id, Driver: 'bridge', Internal: false })),
    getContainer: () => ({ inspect: async () => ({ HostConfig: {}, State: { Pid: 7 } }) }),
  };
  const connection = {
    host: { name: 'docker01', advertise: ADDRESS },
    docker: async () => docker,
  } as unknown as HostConnection;
  return async (change: object = {}): Promise<boolean> => {
    const run = vi.fn(async () => output);
    await readBlocked(connection, run, { ...TRIAL, ...change } as unknown as Trial);
    return run.mock.calls.length > 0;
  };
}

afterEach(() => void vi.useRealTimers());

it('repeats a passed trial only after an hour, or on another connection', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 });
  const tries = connect();
  expect(await tries()).toBe(true);
  vi.setSystemTime(3_599_999);
  expect([await tries(), await connect()()]).toEqual([false, true]);
  vi.setSystemTime(3_600_000);
  expect([await tries(), await tries()]).toEqual([true, false]);
});

it.each([
  ['a service', { services: [{ name: 'db', address: '', port: 3307 }] }],
  ['a network', { containers: [on('a'), on('b')] }],
  ['the firewall', { firewall: { kind: 'iptables', active: true } }],
])('repeats it when %s changes', async (_, change) => {
  const tries = connect();
  expect([await tries(), await tries(change), await tries(change)]).toEqual([true, true, false]);
});

it.each([
  ['failed', 'tested 7'],
  ['could not run', ''],
])('always repeats a trial that %s', async (_, output) => {
  const tries = connect(output);
  expect([await tries(), await tries()]).toEqual([true, true]);
});
