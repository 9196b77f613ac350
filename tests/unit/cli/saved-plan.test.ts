import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { applied, bare, cluster, document, done, folder, reset, topology } from './fake-cluster.js';
import { fakeIo, raftyard } from './fake-io.js';

beforeEach(reset);

describe('a saved plan', () => {
  const saved = join(folder, 'plan.json');
  const save = async (facts: Facts = bare) =>
    expect((await raftyard(['plan', document, '--out', saved], fakeIo(), cluster({ facts }))).code).toBe(0);

  it('is planned again and applied when nothing changed', async () => {
    await save();
    const ran = await raftyard(['apply', saved, '--yes'], fakeIo(), cluster());
    expect(ran.code).toBe(0);
    expect(ran.stderr).not.toContain('changed since');
    expect(applied).toEqual([planApply(topology, bare)]);
  });

  it('is the same when the known releases are old, which only adds a note', async () => {
    await save();
    const before = readFileSync(saved, 'utf8');
    const today = '2999-01-01';
    const planned = await raftyard(['plan', document, '--out', saved], fakeIo({ today }), cluster());
    expect([planned.code, readFileSync(saved, 'utf8')]).toEqual([0, before]);
    expect(planned.stderr).toContain('knowledge of Consul’s releases');
  });

  it('never runs steps that someone put into the file', async () => {
    await save();
    const content = JSON.parse(readFileSync(saved, 'utf8')) as { plan: { steps: unknown[] } };
    content.plan.steps = [
      { id: 'x', host: 'docker01', action: { kind: 'file-remove', path: '/etc/passwd' } },
    ];
    writeFileSync(saved, JSON.stringify(content));
    await raftyard(['apply', saved, '--yes'], fakeIo(), cluster());
    expect(applied).toEqual([planApply(topology, bare)]);
  });

  it.each([
    ['y', 0],
    ['n', 1],
  ])('asks about the new plan when the hosts changed; %j exits with %i', async (answer, code) => {
    await save(done);
    const ran = await raftyard(['apply', saved], fakeIo({ tty: true, answers: [answer] }), cluster());
    expect(ran.code).toBe(code);
    expect(ran.stderr).toContain('changed since');
    expect(applied).toHaveLength(code === 0 ? 1 : 0);
  });

  it('uses the current document, or the saved copy if the file is gone', async () => {
    await save();
    writeFileSync(document, serialiseTopology({ ...topology, raftMultiplier: 5 }));
    const changed = await raftyard(['apply', saved, '--yes'], fakeIo(), cluster());
    expect(changed.stderr).toContain('changed since');
    rmSync(document);
    const gone = await raftyard(['apply', saved, '--yes'], fakeIo(), cluster());
    expect(gone.stderr).not.toContain('changed since');
    expect(gone.code).toBe(0);
  });

  it('is refused when it is incomplete', async () => {
    writeFileSync(saved, '{"raftyardPlan": 1}');
    expect((await raftyard(['apply', saved, '--yes'], fakeIo(), cluster())).code).toBe(64);
    writeFileSync(saved, '{"raftyardPlan": 2}');
    expect((await raftyard(['apply', saved, '--yes'], fakeIo(), cluster())).code).toBe(64);
  });
});
