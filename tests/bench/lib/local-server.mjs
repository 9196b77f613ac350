/** A real Consul server on this computer's loopback, and bulk writes to a server. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Stop } from '../../../scripts/lib/run.mjs';
import { freePort, output } from './hosts.mjs';

const START_MS = 60_000;
const TRANSACTION = 64;
const WRITERS = 8;

/** Runs the program of an image as a server on this computer's loopback, while `use` runs. */
export async function withServer(hosts, image, use) {
  const program = join(hosts.folder, 'consul');
  const copy = `id=$(docker create ${image}) && docker cp -L $id:/bin/consul - | tar -xO | base64 -w0; docker rm -v $id >&2`;
  writeFileSync(program, await hosts.ssh(hosts.list[0], copy), { encoding: 'base64', mode: 0o755 });
  return await withAgent(program, hosts.folder, ['-bootstrap', '-node=node1'], use);
}

/** Runs a program as a server with these flags, while `use` runs. */
export async function withAgent(program, folder, flags, use) {
  const own = mkdtempSync(join(folder, 'consul-'));
  const settings = join(own, 'consul.json');
  const [version, major, minor] = /(\d+)\.(\d+)\.\d+/.exec(await output(program, ['version']));
  const ports = { dns: -1, ...((major > 1 || minor >= 14) && { grpc_tls: -1 }) };
  for (const name of ['http', 'server', 'serf_lan', 'serf_wan']) ports[name] = await freePort();
  writeFileSync(
    settings,
    JSON.stringify({
      ports,
      data_dir: join(own, 'data'),
      disable_update_check: true,
    }),
  );
  const argv = ['agent', '-server', ...flags, '-bind=127.0.0.1', `-config-file=${settings}`];
  const server = spawn(program, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(server, 'close');
  const limit = setTimeout(() => server.kill('SIGKILL'), START_MS);
  try {
    await new Promise((resolve, reject) => {
      createInterface({ input: server.stdout }).on(
        'line',
        (line) => line.includes('Synced node info') && resolve(),
      );
      ended.then(() => reject(new Stop('Consul did not start.')), reject);
    }).finally(() => clearTimeout(limit));
    const [address, gossip] = [`http://127.0.0.1:${ports.http}`, `127.0.0.1:${ports.serf_lan}`];
    return await use({ program, version, pid: server.pid, address, gossip });
  } finally {
    server.kill('SIGKILL');
    await ended;
  }
}

/** Sends operations to a transaction endpoint, in any order. */
export async function transact(url, operations) {
  const left = [...operations];
  const write = async () => {
    while (left.length > 0) {
      const response = await fetch(url, { method: 'PUT', body: JSON.stringify(left.splice(-TRANSACTION)) });
      const text = await response.text();
      if (!response.ok) throw new Stop(`Consul refused a transaction: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}
