/** An SSH server in this process that counts what it is asked. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { onTestFinished } from 'vitest';
import { createConnector } from '../../../src/main/host/index.js';
import { newKeyPair } from '../../../src/main/range/state.js';
import { sshSettings } from '../../../src/shared/topology/index.js';
import type { Host } from '../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../support/temporary.js';
import { sayOpenFailed } from './denied-sshd.js';

/** Connects to a server that opens sessions as slowly as a distant one. Its commands find programs in `folder` first. */
export async function distantHost(
  maxSessions = 10,
  more: Partial<Host> = {},
  forwards: boolean | 'denied' = true,
) {
  const seen = { logins: [] as string[], commands: [] as string[], sessions: 0, refused: 0, forwards: 0 };
  const folder = realpathSync(temporaryFolder('round-trips-'));
  const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
  const server = new ssh2.Server({ hostKeys: [newKeyPair().private] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      seen.logins.push(
        context.method === 'publickey' && context.signature !== undefined ? 'signed' : context.method,
      );
      if (context.method === 'publickey') context.accept();
      else context.reject(['publickey']);
    });
    client.on('session', (accept, reject) => {
      if (seen.sessions >= maxSessions) {
        seen.refused += 1;
        return void reject();
      }
      seen.sessions += 1;
      accept().on('exec', (accepted, _reject, { command }) => {
        seen.commands.push(command);
        const start = setTimeout(() => {
          const [channel, child] = [accepted(), spawn('sh', ['-c', command], { env })];
          client.setMaxListeners(0).once('close', () => child.kill());
          channel.pipe(child.stdin).on('error', () => undefined);
          child.stdout.pipe(channel, { end: false });
          child.stderr.pipe(channel.stderr, { end: false });
          child.on('close', (code) => {
            seen.sessions -= 1;
            channel.exit(code ?? 1);
            channel.end();
          });
        }, 40);
        client.setMaxListeners(0).once('end', () => clearTimeout(start));
      });
    });
    // Without a handler, ssh2 refuses forwarding as prohibited.
    if (!forwards) return;
    if (forwards === 'denied') {
      sayOpenFailed(client);
      client.on('tcpip', (_accept, reject) => reject());
      return;
    }
    client.on('tcpip', (accept, reject, { destPort }) => {
      seen.forwards += 1;
      const socket = connect(destPort, '127.0.0.1', () => {
        const channel = accept();
        socket.off('error', reject).on('error', () => channel.end());
        channel.pipe(socket).pipe(channel);
      }).on('error', reject);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const identity = join(folder, 'key');
  writeFileSync(identity, newKeyPair().private);
  const prompts = { hostKey: async () => true, secret: async () => null };
  const pool = createConnector({
    hosts: [],
    trustStore: join(folder, 'trust'),
    knownHosts: [],
    sshConfig: [],
    prompts,
  });
  onTestFinished(async () => {
    await pool.close();
    server.close();
  });
  const ssh = sshSettings({
    port: (server.address() as AddressInfo).port,
    user: 'ops',
    identity,
    agent: false,
  });
  const { connection } = await pool.connect({
    name: 'box',
    address: '127.0.0.1',
    advertise: '',
    ssh,
    ...more,
  });
  return { connection, seen, folder };
}
