/**
 * A cluster's lifecycle on real hosts through the command line: deploy, kill and resume, secure while running, destroy; then run its
 * exported scripts, import and adopt.
 */

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { FULLY_SECURED } from '../../src/shared/topology/index.js';
import { afterEarlierSteps } from '../integration/steps.js';
import { bareHosts, rangeDocument } from '../integration/support.js';
import { ClusterLife, run } from './cluster-life.js';

let life: ClusterLife;
let before: string[];

/** An apply that is killed, as by a crash or a power cut, when it begins a step of this kind. */
async function killedAt(kind: string): Promise<void> {
  const child = spawn(process.execPath, ['bin/raftyard.js', 'apply', life.file, '--yes', '--json'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let printed = '';
  child.stdout.on('data', (chunk: Buffer) => {
    printed += chunk.toString();
    if (printed.includes(`/${kind}/`)) child.kill('SIGKILL');
  });
  await new Promise((resolve) => child.once('close', resolve));
  expect(child.signalCode, printed).toBe('SIGKILL');
}

beforeAll(async () => {
  const plain = await rangeDocument();
  await bareHosts(plain);
  life = new ClusterLife(plain);
  before = await life.traced();
});
afterAll(async () => {
  await bareHosts(life.plain);
});

/** Each test continues from the state of the previous one. */
describe('the lifecycle of a cluster on hosts', () => {
  beforeEach(afterEarlierSteps);

  it('plans without changing the hosts', async () => {
    expect(await run(2, 'plan', life.file, '--detailed-exitcode')).toContain('Start server node1');
    expect(await life.traced()).toEqual(before);
  });

  it('deploys a cluster that matches the document, although the apply is killed twice', async () => {
    await killedAt('firewall-open');
    await killedAt('container-run');
    // The journal reports the unfinished run.
    expect(await run(0, 'apply', life.file, '--yes')).toContain('The run started at');
    await run(0, 'status', life.file);
    expect(await life.everywhere("docker ps --format '{{.Names}} {{.State}}'")).toEqual([
      'consul01 running',
      'consul02 running',
      'consul03 running',
    ]);
    const ports = 'firewall-cmd --zone=public --list-ports; firewall-cmd --zone=public --list-rich-rules';
    const [opened = ''] = await life.everywhere(ports);
    expect(opened).toContain('port="8301"');
    expect(opened).not.toContain('8500');
    await life.putValue();
  });

  it('changes nothing the second time', async () => {
    await life.nothingLeft();
    const containers = await life.containers();
    expect(await life.apply()).toMatchObject({ changed: 0 });
    expect(await life.containers()).toEqual(containers);
  });

  it('secures the running cluster and keeps its data', async () => {
    life.write({ secure: FULLY_SECURED });
    await life.apply();
    expect(JSON.parse(readFileSync(life.vault, 'utf8')).kdf).toMatchObject({ N: 2 ** 17, r: 8 });
    const [asked = ''] = await life.everywhere('curl -s http://127.0.0.1:8500/v1/kv/story; true');
    expect(asked).not.toContain('kept');
    await life.valueKept();
    await life.nothingLeft();
  });

  it('destroys the cluster and restores the hosts to their original state', async () => {
    await run(0, 'destroy', life.file, '--yes', '--no-snapshot');
    expect(await life.traced()).toEqual(before);
  });

  it('deploys from the exported start scripts, run by hand', async () => {
    life.write({ firewall: 'leave' });
    await life.runScripts();
  });

  it('imports the cluster and adopts it unchanged', async () => {
    await life.adopted(await life.imported());
  });

  it('destroys the adopted cluster and leaves no container', async () => {
    await run(0, 'destroy', life.file, '--yes', '--no-snapshot');
    expect(await life.everywhere('docker ps -aq')).toEqual(['', '', '']);
  });
});
