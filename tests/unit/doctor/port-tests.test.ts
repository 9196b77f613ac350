import { expect, it } from 'vitest';
import { type Peer, testPorts } from '../../../src/main/features/doctor/inspect/ports.js';
import { settingsOf } from '../../../src/main/probes/agent/settings.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { gapOf, visibleIn } from '../../../src/shared/reading.js';
import { msg } from '../../../src/shared/text/index.js';

/** Returns a server whose host gets an answer from every port except those of node2, while they are silent. */
function server(number: number, ask: Peer['ask'], isSilent: () => boolean): Peer {
  const address = `192.0.2.${number}`;
  const script = async (_: string, ports: readonly string[]) => ({
    stdout: [...ports.filter((port) => !(isSilent() && port.includes('/192.0.2.2/'))), 'tested'].join('\n'),
  });
  return {
    node: `node${number}`,
    machine: { connection: { script }, facts: { addresses: [address] } } as unknown as Peer['machine'],
    settings: { ...settingsOf(undefined), server: true, advertise: address },
    containerAddress: undefined,
    key: undefined,
    ask,
  };
}

it.each([
  ['answers', undefined, true],
  ['is slow', 'timeout', true],
  ['has stopped', 'consul-api', false],
  ['was restarted', undefined, false],
] as const)('judges the silent ports of an agent that %s', async (_, code, isBlocked) => {
  let silent = true;
  const ask = async (): Promise<void> => {
    silent = isBlocked || code !== undefined;
    if (code !== undefined) throw new RaftyardError(code, msg`no answer`);
  };
  const ports = await testPorts([server(1, ask, () => silent), server(2, ask, () => silent)]);
  expect(visibleIn(ports)?.some(({ result }) => result === 'blocked')).toBe(isBlocked);
  expect(gapOf(ports)?.code).toBe(isBlocked ? undefined : 'agent-stopped');
});
