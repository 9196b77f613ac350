/** A slow or failing engine behind channels that, like those of SSH, drop the reason for which they are destroyed. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { pollInStep, type StepContext } from '../../../src/main/engine/apply/context.js';
import { openDocker } from '../../../src/main/host/docker/client.js';
import { SessionBudget } from '../../../src/main/host/ssh/session-budget.js';
import type { HostConnection } from '../../../src/main/host/types.js';
import { readWorkloads } from '../../../src/main/probes/workloads.js';

async function engine(respond: (response: ServerResponse, path: string) => void) {
  const server = createServer(({ url = '' }, response) =>
    url === '/_ping' ? response.end('OK') : respond(response, url.split('?')[0] ?? ''),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  const openSocket = async () => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    const destroy = socket.destroy.bind(socket);
    return Object.assign(socket, { destroy: () => destroy() });
  };
  const unused = () => Promise.reject(new Error('unused'));
  const docker = await openDocker({
    host: 'docker01',
    user: 'root',
    openSocket,
    openStdio: unused,
    script: unused,
    expectSessions: () => new SessionBudget(),
    canRoot: unused,
  });
  const connection = { host: { name: 'docker01' }, docker: async () => docker } as HostConnection;
  const step = { connection, signal: new AbortController().signal } satisfies Partial<StepContext>;
  const inspect = () => docker.getContainer('web').inspect({ abortSignal: AbortSignal.timeout(300) });
  return { docker, connection, step, inspect };
}

const TIMED_OUT = {
  code: 'timeout',
  host: 'docker01',
  message: expect.stringMatching(/^Docker did not respond within \d+ s$/),
};

it('reports a request that reaches its time limit as a timeout', async () => {
  const { inspect } = await engine(() => undefined);
  await expect(inspect()).rejects.toMatchObject(TIMED_OUT);
});

it('does the same in the middle of a response', async () => {
  const { docker, inspect } = await engine((response) => response.write('{'));
  await expect(inspect()).rejects.toMatchObject(TIMED_OUT);
  const archive = docker
    .getContainer('web')
    .getArchive({ path: '/a', abortSignal: AbortSignal.timeout(300) });
  await expect(archive.then(buffer)).rejects.toMatchObject(TIMED_OUT);
});

it('reports a connection that an engine closes without a response', async () => {
  const { docker } = await engine((response) => response.destroy());
  await expect(docker.getContainer('web').start()).rejects.toMatchObject({
    code: 'connection-lost',
    message: 'the connection to Docker was lost before it responded',
  });
});

it('lets a step wait for an engine that is slow for a while', async () => {
  let requests = 0;
  const { step, inspect } = await engine((response) => {
    if (++requests > 2) response.end('{"Name":"/web"}');
  });
  const found = await pollInStep(step, { everyMs: 10, withinMs: 20_000 }, inspect, () => true);
  expect(found.Name).toBe('/web');
});

it('ends that wait in its time if the engine hangs', async () => {
  const { step, inspect } = await engine(() => undefined);
  await expect(pollInStep(step, { everyMs: 10, withinMs: 500 }, inspect)).rejects.toMatchObject(TIMED_OUT);
});

it('reads the containers and bridges of a host with one request each, and says which part is missing', async () => {
  const answers: Readonly<Record<string, unknown>> = {
    '/containers/json': ['web', 'gone', 'broken'].map((Id) => ({ Id, Names: [`/${Id}`] })),
    '/containers/web/json': { Name: '/web', State: { Pid: 7 } },
    '/networks': [{ Name: 'bridge', Driver: 'bridge', IPAM: { Config: [{ Subnet: '172.17.0.0/16' }] } }],
  };
  const asked: string[] = [];
  const { connection } = await engine((response, path) => {
    asked.push(path);
    response.statusCode = path in answers ? 200 : path.includes('gone') ? 404 : 500;
    response.end(JSON.stringify(answers[path] ?? { message: 'the layer is missing' }));
  });
  expect(await readWorkloads(connection)).toMatchObject({
    containers: { state: 'partial', visible: [{ Name: '/web' }], gap: { cause: 'failed' } },
    bridges: { state: 'complete', value: [{ name: 'bridge', subnet: '172.17.0.0/16', routed: false }] },
  });
  expect(asked).toHaveLength(5);
});
