/** How long Stop and Restart wait for Docker, which responds only when the container has ended. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import Docker from 'dockerode';
import { expect, it, onTestFinished, vi } from 'vitest';
import { DockerAgent } from '../../../src/main/host/docker/agents.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { askDocker } from '../../../src/main/operations/start-container/turns.js';

it.each([
  ['stop', 120, 100, true],
  ['restart', 120, 100, true],
  ['stop', -1, 3600, true],
  ['stop', 120, 211, false],
  ['stop', undefined, 100, false],
] as const)(
  'a %s with the timeout %s waits for %i seconds: %s',
  async (change, stopSeconds, seconds, waits) => {
    const engine = createServer();
    await once(engine.listen(0, '127.0.0.1'), 'listening');
    const { port } = engine.address() as AddressInfo;
    const agent = new DockerAgent(async () => connect(port, '127.0.0.1'), 'docker01');
    const docker = new Docker({ agent, host: '127.0.0.1', port } as Docker.DockerOptions);
    const connection = {
      host: { name: 'docker01' },
      docker: async () => docker,
    } as unknown as HostConnection;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => {
      vi.useRealTimers();
      engine.close().closeAllConnections();
    });
    const outcome = askDocker(connection, change, { id: 'a', name: 'db', stopSeconds }).catch(
      ({ code }) => code,
    );
    const response: ServerResponse = (await once(engine, 'request'))[1];
    vi.advanceTimersByTime(seconds * 1000);
    response.writeHead(204).end();
    expect(await outcome).toBe(waits || 'timeout');
  },
);
