/** The consent that the command line needs before a service loses its last instance. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { run } from '../../../src/main/cli/run.js';
import * as dependents from '../../../src/main/engine/preflight/effects/datacenter.js';
import { complete, unavailable } from '../../../src/shared/reading.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { deployed, servers } from '../plan/six-hosts.js';
import { applied, cluster, document, folder, reset } from './fake-cluster.js';
import { fakeIo } from './fake-io.js';

/** @param names null: the catalog cannot be read */
function losing(names: readonly string[] | null): void {
  const lost = (names ?? []).map((service) => ({ service, nodes: ['node4'] }));
  vi.spyOn(dependents, 'readDatacenter').mockResolvedValue({
    services: names ? complete({ singles: [], lost }) : unavailable({ cause: 'failed', reason: 'timeout' }),
    sessions: complete([]),
  });
}

async function raftyard(args: readonly string[], answers?: readonly string[]) {
  const io = fakeIo(answers && { tty: true, answers });
  const code = await run([...args, '--no-snapshot'], io, cluster({ facts: deployed(servers(4)) }));
  return { code, out: io.out.join(''), errors: io.errors.join(''), questions: io.questions };
}

const flags = (...names: string[]): string[] => names.flatMap((name) => ['--lose-service', name]);

beforeEach(() => {
  reset();
  writeFileSync(document, serialiseTopology(servers(3)));
  losing(['shop-db']);
});
afterEach(() => vi.restoreAllMocks());

it('begins the plan with the service, and says how to accept its loss', async () => {
  const { out } = await raftyard(['plan', document]);
  expect(out.split('\n')[1]).toMatch(/^confirm service-lost: shop-db will stop answering/);
  expect(out.match(/service-lost/g)).toHaveLength(1);
  expect(out).toContain('apply with --lose-service shop-db.');
});

it.each<[string, string[] | null, string[], string]>([
  ['--yes alone', ['shop-db'], [], '--lose-service shop-db.'],
  ['another name', ['shop-db'], ['shop'], '--lose-service shop-db.'],
  ['one of two names', ['queue', 'shop-db'], ['shop-db'], 'with --lose-service queue.'],
  ['a name, if the catalog is unread', null, ['shop-db'], "--lose-service '*'."],
  ['a name that a shell would run', ['$(id)'], [], "--lose-service '$(id)'."],
])('changes nothing with %s', async (_case, lost, accepted, hint) => {
  losing(lost);
  const { code, errors } = await raftyard(['apply', document, '--yes', ...flags(...accepted)]);
  expect(errors.replace(/\s+/g, ' ')).toContain(hint);
  expect(code).not.toBe(0);
  expect(applied).toEqual([]);
});

it.each<[string[] | null, string[]]>([
  [[], []],
  [
    ['queue', 'shop-db'],
    ['Shop-DB', 'queue', 'gone'],
  ],
  [['shop-db'], ['*']],
  [null, ['*']],
])('applies a plan that loses %j if %j is accepted', async (lost, accepted) => {
  losing(lost);
  const { code, errors } = await raftyard(['apply', document, '--yes', ...flags(...accepted)]);
  expect([code, applied.length], errors).toEqual([0, 1]);
});

it('asks about the loss before the plan at a terminal', async () => {
  const declined = await raftyard(['apply', document], ['n', 'y']);
  expect(declined.questions).toEqual([expect.stringContaining('Accept that shop-db will stop answering?')]);
  expect(applied).toEqual([]);
  expect((await raftyard(['apply', document], ['y', 'y'])).code).toBe(0);
});

it.each([
  ['lists the loss', ['shop-db']],
  ['is older than the service', []],
])('needs the option for a saved plan that %s', async (_case, whenSaved) => {
  const saved = join(folder, 'plan.json');
  losing(whenSaved);
  await raftyard(['plan', document, '--out', saved]);
  losing(['shop-db']);
  expect((await raftyard(['apply', saved, '--yes'])).errors).toContain('shop-db');
  expect(applied).toEqual([]);
  const { code, errors } = await raftyard(['apply', saved, '--yes', ...flags('shop-db')]);
  expect([code, applied.length], errors).toEqual([0, 1]);
});
