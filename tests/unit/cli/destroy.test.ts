import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { applied, cluster, document, done, folder, reset, topology } from './fake-cluster.js';
import { fakeIo, raftyard } from './fake-io.js';

beforeEach(reset);

describe('destroy', () => {
  it('asks before removing, and does not prompt when nothing is left', async () => {
    const no = await raftyard(
      ['destroy', document],
      fakeIo({ tty: true, answers: ['n'] }),
      cluster({ facts: done }),
    );
    expect([no.code, applied.length]).toEqual([130, 0]);
    const nothing = await raftyard(['destroy', document, '--yes'], fakeIo(), cluster());
    expect([nothing.code, applied.length]).toEqual([0, 0]);
    const yes = await raftyard(['destroy', document, '--yes'], fakeIo(), cluster({ facts: done }));
    expect([yes.code, applied.map((plan) => plan.kind)]).toEqual([0, ['destroy']]);
  });

  it('keeps data on request', async () => {
    const kinds = () => applied.at(-1)?.steps.map((step) => step.action.kind) ?? [];
    await raftyard(['destroy', document, '--yes'], fakeIo(), cluster({ facts: done }));
    expect(kinds()).toContain('volume-remove');
    await raftyard(['destroy', document, '--yes', '--keep-data'], fakeIo(), cluster({ facts: done }));
    expect(kinds()).not.toContain('volume-remove');
  });
});

describe('a cluster with the label production', () => {
  const file = join(folder, 'production.raftyard');
  writeFileSync(file, serialiseTopology({ ...topology, label: 'Production' }));

  it.each([
    [['--yes'], [], 64],
    [['--yes', '--production', 'another'], [], 64],
    [['--yes', '--production', topology.name], [], 0],
    [[], ['y', 'y'], 130],
    [[], ['y', topology.name], 0],
  ])('is destroyed only with its name: %j, %j', async (options, answers, code) => {
    const ended = await raftyard(
      ['destroy', file, ...options],
      fakeIo({ tty: true, answers }),
      cluster({ facts: done }),
    );
    expect([ended.code, applied.length]).toEqual([code, code === 0 ? 1 : 0]);
  });

  it('plans no change for the label, and needs no name for a harmless operation', async () => {
    expect(await raftyard(['apply', file, '--yes'], fakeIo(), cluster({ facts: done }))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('0 changes'),
    });
  });
});
