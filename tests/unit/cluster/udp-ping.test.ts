/** The UDP probe of the network check, run by a real shell against a socket of the test. */
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { UDP_PING } from '../../../src/main/cluster/apply/steps/network-check.js';
import { temporaryFolder } from '../../temporary.js';

async function probe(answers: boolean, env: NodeJS.ProcessEnv = {}) {
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  const received: string[] = [];
  socket.on('message', (packet, from) => {
    received.push(packet.toString('hex'));
    if (answers) socket.send('ack', from.port, from.address);
  });
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const args = ['-c', UDP_PING, 'sh', '127.0.0.1', '\\000\\012\\001', String(socket.address().port)];
  const { stdout } = await promisify(execFile)('/bin/sh', args, {
    env: { PATH: process.env['PATH'], ...env },
  });
  return { stdout, received };
}

describe.runIf(process.platform === 'linux')('the UDP probe', () => {
  it('sends a packet with a line feed as one datagram, and runs no start-up file', async () => {
    const HOME = temporaryFolder('raftyard-home-');
    const BASH_ENV = join(HOME, '.bashrc');
    writeFileSync(BASH_ENV, 'echo Welcome back\n');
    expect(await probe(true, { HOME, BASH_ENV, SSH_CLIENT: '127.0.0.1 1 22' })).toEqual({
      stdout: 'udp=open\n',
      received: ['000a01'],
    });
  });

  it('reports silence', async () => {
    expect((await probe(false)).stdout).toBe('udp=silent\n');
  });

  it('proves nothing on a host without its programs', async () => {
    expect((await probe(true, { PATH: '/nonexistent' })).stdout).toBe('udp=untested\n');
  });
});
