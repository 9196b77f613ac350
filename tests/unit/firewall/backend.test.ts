/** An engine with the nftables backend has no iptables chains, however that backend was chosen. */
import { expect, it } from 'vitest';
import { dockerChainsBroken, repairDockerChains } from '../../../src/main/host/firewall/docker-chains.js';
import type { HostConnection } from '../../../src/main/host/types.js';

/** A host whose Docker runs, and whose iptables are empty. */
const hostWith = (info: () => Promise<object>) =>
  ({
    host: { name: 'docker01' },
    script: async () => ({ code: 0, stdout: '*filter\n:FORWARD ACCEPT [0:0]\nCOMMIT\n' }),
    docker: async () => ({ info }),
  }) as unknown as HostConnection;

it.each(['nftables', 'nftables+firewalld'])('needs no repair with the backend %s', async (Driver) => {
  const host = hostWith(async () => ({ FirewallBackend: { Driver } }));
  expect(await dockerChainsBroken(host)).toBe(false);
  expect(await repairDockerChains(host, { allowRestart: false })).toBe('none');
});

it.each([{}, { FirewallBackend: { Driver: 'iptables+firewalld' } }])('needs one with %j', async (info) => {
  expect(await dockerChainsBroken(hostWith(async () => info))).toBe(true);
});

it('does not guess if the engine does not answer', async () => {
  const host = hostWith(() => Promise.reject(new Error('no response')));
  await expect(repairDockerChains(host)).rejects.toThrow('no response');
});
