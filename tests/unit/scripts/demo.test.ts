/** The demo's document, and the program that counts its failed requests. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { onPracticeHosts } from '../../../scripts/lib/demo-document.mjs';
import { visitor } from '../../../scripts/lib/demo-redeploy.mjs';
import { documentFromHosts } from '../../../src/shared/features/inventory/new-document.js';
import { readTopology } from '../../../src/shared/topology/index.js';

it('changes only the ID, the hosts and the private ports of a new document', () => {
  const hosts = [1, 2, 3].map((number) => ({
    name: `docker0${number}`,
    address: '127.0.0.1',
    advertise: `198.19.0.1${number}`,
    ssh: { user: 'root', port: 2200 + number },
  }));
  const practice = { id: 'a95ac7ce-9ff0-4a2c-aea0-6e147b56c80e', hosts };
  const listed = hosts.map(({ name, advertise }) => ({ name, address: advertise }));
  const written = documentFromHosts({ name: 'shop', hosts: listed, discovery: true });
  const text = onPracticeHosts(written, practice);
  expect(readTopology(text).topology).toBeDefined();
  expect(parse(text)).toEqual({ ...parse(written), ...practice, privatePorts: ['consul', 5432] });
});

it('counts errors, broken connections and cut answers as failed, and waits for the last request', async () => {
  let received = 0;
  const server = createServer((request, page) => {
    const number = ++received;
    if (number === 1) page.writeHead(200, { release: 'v1' }).end();
    else if (number === 2) page.writeHead(500, { release: 'v1' }).end();
    else if (number === 3) request.socket.destroy();
    else if (number === 4) page.writeHead(200, { release: 'v1' }).write('half', () => page.destroy());
    else {
      if (number === 5) running.child.kill('SIGTERM');
      setTimeout(() => page.writeHead(200, { release: 'v2' }).end(), 100);
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const running = promisify(execFile)(process.execPath, ['-e', visitor(`http://127.0.0.1:${port}`)]);
  const { stdout } = await running.finally(() => server.close());
  expect(JSON.parse(stdout.trim().split('\n').at(-1) ?? '')).toEqual({
    sent: received,
    failed: 3,
    releases: { v1: 1, v2: received - 4 },
  });
});
