/** The practice hosts of a story, and documents for them. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { trustKey } from '../../../dist/main/store/known-hosts.js';
import { root, Stop } from '../run.mjs';

const NAME = process.env.RAFTYARD_TEST_RANGE ?? 'pictures';

async function range(...argv) {
  const all = [join(root, 'bin', 'raftyard.js'), 'range', ...argv, '--name', NAME];
  return (await promisify(execFile)(process.execPath, all)).stdout;
}

/** Removes the hosts with everything on them. */
export const removeHosts = () => range('down');

/**
 * Starts fresh practice hosts.
 * @param {number} count
 * @param {string} home Raftyard's folder of the app, which learns their keys
 * @param {string[]} consul options of `raftyard range up` that select the Consul
 */
export async function startHosts(count, home, consul) {
  await removeHosts();
  await range('up', '--hosts', String(count), '--yes', ...consul);
  const { engine, hosts, identity, images } = JSON.parse(await range('status', '--json'));
  const docker = new Docker({ socketPath: engine.socket });
  const started = [];
  for (const { address, container, hostKey } of hosts) {
    const machine = docker.getContainer(container);
    const [type, key] = hostKey.split(' ');
    const trust = (own) => trustKey(join(home, 'known_hosts'), own, 22, type, key);
    const run = async (script) => {
      const exec = await machine.exec({ Cmd: ['sh', '-ec', script], AttachStdout: true, Tty: true });
      const said = await text(await exec.start({ Tty: true }));
      if ((await exec.inspect()).ExitCode !== 0) throw new Stop(`${script} failed on ${container}: ${said}`);
      return said;
    };
    await trust(address);
    const entry = { address, ssh: { user: 'root', identity, agent: false } };
    started.push({ entry, image: images[0], machine, run, trust });
  }
  return started;
}

/** Returns entries of hosts that refuse every connection: addresses of this computer's loopback. */
export const deadHosts = (count) =>
  Array.from({ length: count }, (_, index) => {
    const end = `${Math.floor(index / 250)}.${(index % 250) + 1}`;
    return { address: `127.1.${end}`, advertise: `198.18.${end}`, ssh: { user: 'root', port: 1 } };
  });

/** Returns a topology with a node on each of these entries of hosts: up to three servers, then clients. */
export function topologyOn(name, image, entries) {
  const hosts = entries.map((entry, index) => ({
    name: `docker${String(index + 1).padStart(2, '0')}`,
    ...entry,
  }));
  const nodes = hosts.map((host, index) => ({
    name: `node${index + 1}`,
    host: host.name,
    role: index < 3 ? 'server' : 'client',
    ...(index === 0 ? { bootstrap: true } : {}),
  }));
  return {
    raftyard: 2,
    id: randomUUID(),
    name,
    image,
    secure: false,
    disableUpdateCheck: true,
    datacenters: [{ name: 'dc1', nodes }],
    hosts,
  };
}
