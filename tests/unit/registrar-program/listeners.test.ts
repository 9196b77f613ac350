/** The connection with which `redeploy` confirms a TCP check. A server on this computer plays the container. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { Mapper } from '../../../src/registrar/mapper.js';
import { instancesOf } from '../../../src/registrar/redeploy/instances.js';
import { Listeners } from '../../../src/registrar/redeploy/listeners.js';
import { container } from '../container-labels/container.js';

const SETTINGS = { node: 'n1', address: '10.0.0.1', agent: '', dockerSocket: '', statusFile: '' };
const TCP = { SERVICE_CHECK_TCP: 'true' };

/** Returns a function that gives the reasons against a container with this own port. */
function reasonsFor(port: number, labels: Record<string, string>, isBridged = true): () => string[] {
  const web = container('web', {
    labels: { SERVICE_NAME: 'web', ...labels },
    ports: { [`${port}/tcp`]: 81 },
  });
  const Networks = { bridge: { IPAddress: '127.0.0.1', GlobalIPv6Address: '' } };
  const running = [{ ...web, NetworkSettings: { ...web.NetworkSettings, Networks } }];
  const instances = instancesOf(new Mapper(SETTINGS).services(running), running);
  const listeners = new Listeners(() => isBridged);
  return () => listeners.unconfirmed(instances, running);
}

async function unusedServer() {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return { server, port };
}

it('waits until the container listens on its own port, and then connects no more', async () => {
  const { server, port } = await unusedServer();
  const reasons = reasonsFor(port, TCP);
  reasons();
  await sleep(100);
  expect(reasons()).toEqual([expect.stringContaining(`accepts no connection on its own port ${port}`)]);
  let connections = 0;
  server.on('connection', () => connections++).listen(port, '127.0.0.1');
  await expect.poll(reasons).toEqual([]);
  reasons();
  await sleep(100);
  expect(connections).toBe(1);
});

it.each([
  ['an HTTP check', { SERVICE_CHECK_HTTP: '/' }, true],
  ['an address that is on no bridge of the host', TCP, false],
])('leaves %s to the agent', async (_what, labels, isBridged) => {
  expect(reasonsFor((await unusedServer()).port, labels, isBridged)()).toEqual([]);
});
