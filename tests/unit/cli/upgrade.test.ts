import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import type { ReachableFacts } from '../../../src/shared/plan/facts.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { clusterToUpgrade, type Faults, first, withClient } from '../support/cluster-to-upgrade.js';
import { fakeIo, raftyard } from './fake-io.js';

const folder = temporaryFolder('raftyard-upgrade-');
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const file = join(folder, 'shop.raftyard');
const COMMENT = '# the shop’s cluster\n';

/** What was done to the stand-in cluster, in order. */
const done: string[] = [];

const cluster = (odd: Faults = {}) => clusterToUpgrade(() => readFileSync(file, 'utf8'), done, odd);

beforeEach(() => {
  done.length = 0;
  writeFileSync(file, COMMENT + serialiseTopology(first));
});

describe('upgrade', () => {
  it('shows only the upgrade path on request', async () => {
    const ran = await raftyard(['upgrade', file, '--to', '1.12.9', '--plan'], fakeIo(), cluster());
    expect(ran.code).toBe(0);
    expect(ran.stdout).toMatch(/1\. 1\.10\.12.*2\. 1\.12\.9.*cannot be undone/s);
    expect(ran.stdout).toContain('The last upgrade, from Consul 1.6.10 to 1.8.7, took 4 min 30 s.');
    expect(done).toEqual([]);
  });

  it('notes that the known releases are old', async () => {
    const io = fakeIo({ today: '2999-01-01' });
    const ran = await raftyard(['upgrade', file, '--to', '1.12.9', '--plan'], io, cluster());
    expect([ran.code, ran.stderr]).toEqual([0, expect.stringContaining('knowledge of Consul’s releases')]);
  });

  it('puts all images on all hosts first, then upgrades version by version and updates the document', async () => {
    const services = cluster();
    const ran = await raftyard(['upgrade', file, '--to', '1.12.9', '--yes'], fakeIo(), services);
    expect(ran.stderr + ran.stdout).toContain('runs Consul 1.12.9');
    expect(done).toEqual([
      'images of 1.10.12',
      'images of 1.12.9',
      'snapshot',
      '1.10.12 with 1.10.12 in the document',
      'snapshot',
      '1.12.9 with 1.12.9 in the document',
    ]);
    expect(readFileSync(file, 'utf8').startsWith(COMMENT)).toBe(true);
    done.length = 0;
    const again = await raftyard(['upgrade', file, '--to', '1.12.9', '--yes'], fakeIo(), services);
    expect([again.code, done]).toEqual([0, []]);
    expect(again.stdout).toContain('already');
  });

  it('reports edits made during the upgrade once, and keeps them in the document', async () => {
    const io = fakeIo({ tty: true });
    const ask = async (question: string): Promise<string> => {
      if (question.includes('1.10.12')) appendFileSync(file, 'raftMultiplier: 3\n');
      return 'y';
    };
    const ran = await raftyard(['upgrade', file, '--to', '1.12.9'], { ...io, ask }, cluster());
    expect(ran.code).toBe(0);
    expect(ran.stderr.match(/was edited during the upgrade/g)).toHaveLength(1);
    expect(readFileSync(file, 'utf8')).toMatch(/consul:1\.12\.9.*raftMultiplier: 3/s);
  });

  it('stops at the first version that fails, and leaves the document at that version', async () => {
    const services = cluster({ failing: 'hashicorp/consul:1.10.12' });
    const ran = await raftyard(
      ['upgrade', file, '--to', '1.12.9', '--yes', '--no-snapshot'],
      fakeIo(),
      services,
    );
    expect(ran.code).toBe(1);
    expect(done.slice(2)).toEqual(['1.10.12 with 1.10.12 in the document']);
    expect(readFileSync(file, 'utf8')).toContain('hashicorp/consul:1.10.12');
    expect(ran.stderr).toContain('Run the same command to continue');
  });

  it('changes neither hosts nor document when declined', async () => {
    const before = readFileSync(file, 'utf8');
    const ask = async (...answers: string[]) =>
      await raftyard(['upgrade', file, '--to', '1.10.12'], fakeIo({ tty: true, answers }), cluster());
    expect((await ask('n')).code).toBe(130);
    expect(done).toEqual([]);
    expect((await ask('y', 'n')).code).toBe(130);
    expect(done).toEqual(['images of 1.10.12']);
    expect(readFileSync(file, 'utf8')).toBe(before);
  });

  it('does not start while an agent runs in a container that Raftyard does not re-create', async () => {
    const adopted = (found: ReachableFacts): ReachableFacts => ({
      ...found,
      containers: found.containers.map((container) => ({ ...container, labels: {} })),
    });
    const ran = await raftyard(
      ['upgrade', file, '--to', '1.10.12', '--yes'],
      fakeIo(),
      cluster({ first: adopted }),
    );
    expect([ran.code, done]).toEqual([1, []]);
    expect(ran.stderr).toContain('does not upgrade them: docker01 runs Consul 1.8.7');
    expect(ran.stderr).toContain('remove one container at a time');
    expect(readFileSync(file, 'utf8')).toContain('hashicorp/consul:1.8.7');
  });

  it('skips a client on an unreachable host, warns in advance, and fails at the end', async () => {
    writeFileSync(file, serialiseTopology(withClient));
    const odd = { away: 'docker04' };
    const ran = await raftyard(['upgrade', file, '--to', '1.10.12', '--yes'], fakeIo(), cluster(odd));
    expect(ran.stdout).toMatch(/Skipped because their hosts are unreachable: client1 \(docker04\)\./);
    expect(done).toEqual(['images of 1.10.12', 'snapshot', '1.10.12 with 1.10.12 in the document']);
    expect(ran.stderr).toContain('client1 was skipped because docker04 is unreachable');
    expect(ran.code).toBe(1);
  });

  it('does not start while a server’s host is unreachable', async () => {
    const ran = await raftyard(
      ['upgrade', file, '--to', '1.10.12', '--yes'],
      fakeIo(),
      cluster({ away: 'docker03' }),
    );
    expect([ran.code, done]).toEqual([1, []]);
    expect(ran.stderr + ran.stdout).toContain('docker03 cannot get the image');
  });

  it('is not complete while an agent reports another version or does not respond', async () => {
    const asked = async (first: (found: ReachableFacts) => ReachableFacts) =>
      await raftyard(['upgrade', file, '--to', '1.10.12', '--yes'], fakeIo(), cluster({ first }));
    const old = await asked((found) =>
      found.agent === undefined ? found : { ...found, agent: { ...found.agent, version: '1.8.7' } },
    );
    expect(done.at(-1)).toBe('1.10.12 with 1.10.12 in the document');
    expect(old.code).toBe(1);
    expect(old.stderr).toContain('not all agents run Consul 1.10.12: docker01 runs Consul 1.8.7');
    const silent = await asked(({ agent: _agent, ...found }) => found);
    expect(silent.code).toBe(1);
    expect(silent.stderr).toContain('docker01 does not respond');
    expect(old.stdout + silent.stdout + old.stderr + silent.stderr).not.toMatch(
      /runs Consul 1\.10\.12(,| a)/,
    );
  });

  it('refuses an image archive for an upgrade through several versions', async () => {
    const ran = await raftyard(
      ['upgrade', file, '--to', '1.12.9', '--yes', '--image-archive', 'one.tar'],
      fakeIo(),
      cluster(),
    );
    expect([ran.code, done]).toEqual([64, []]);
  });
});
