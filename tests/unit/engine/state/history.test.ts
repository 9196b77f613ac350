import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { Journal } from '../../../../src/main/engine/state/journal.js';
import { amendState, readRuns } from '../../../../src/main/engine/state/state-file.js';
import type { HostConnection } from '../../../../src/main/host/types.js';
import type { PastRun } from '../../../../src/shared/plan/facts.js';
import { planApply } from '../../../../src/shared/plan/index.js';
import { lastDuration, lastUpgrade, mainTitles, mergedRuns } from '../../../../src/shared/run/history.js';
import { english, msg } from '../../../../src/shared/text/index.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { bareFacts, threeServers } from '../../plan/fixture.js';

const folder = temporaryFolder('raftyard-history-');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const runAt = (at: string, more: Partial<PastRun> = {}): PastRun => ({
  run: at,
  at,
  who: 'ann@laptop',
  kind: 'apply',
  plan: 'p1',
  image: 'hashicorp/consul:1.20.1',
  operation: 'apply',
  what: [],
  titles: [],
  ...more,
});
const end = { at: 'later', result: 'done', changed: 3 } as const;

/** A host with one file. */
function hostWith(content: string | null) {
  const files = { state: content };
  const connection = {
    readFile: async () => (files.state === null ? null : Buffer.from(files.state)),
    writeFile: async (_path: string, text: string) => {
      files.state = text;
    },
  } as unknown as HostConnection;
  return { files, connection };
}

describe('the history on a host', () => {
  it('is stored in the state file without other changes, and is limited in length', async () => {
    const { files, connection } = hostWith(JSON.stringify({ version: 1, clusterId: 'c' }));
    for (let n = 100; n < 140; n += 1) {
      await amendState(Promise.resolve(connection), 'state', runAt(String(n)));
      await amendState(Promise.resolve(connection), 'state', runAt(String(n), { end }));
    }
    expect(JSON.parse(files.state ?? '')).toMatchObject({ version: 1, clusterId: 'c' });
    const runs = await readRuns(connection, 'state');
    expect(runs).toHaveLength(30);
    expect(runs.at(-1)).toEqual(runAt('139', { end }));
  });

  it('keeps the titles of steps for every language', async () => {
    const { connection } = hostWith('{"version":1}');
    const title = msg`Start server ${'node1'}: ${msg`done`} ${3} ${['a', 'b']}`;
    await amendState(Promise.resolve(connection), 'state', runAt('1', { titles: [title] }));
    const [run] = await readRuns(connection, 'state');
    expect(run?.titles?.map(english)).toEqual([english(title)]);
  });

  it('is not written after destroy has removed the state, and tolerates malformed data', async () => {
    const { files, connection } = hostWith(null);
    await amendState(Promise.resolve(connection), 'state', runAt('1'));
    expect(files.state).toBeNull();
    const odd = JSON.stringify({
      history: [{ ...runAt('1'), titles: [{ template: '{0}', values: [null] }] }],
    });
    for (const nonsense of ['{"history":[1,{"run":2},null]}', 'no JSON', '[]', odd])
      expect(await readRuns(hostWith(nonsense).connection, 'state')).toEqual([]);
  });
});

describe('the history of a cluster', () => {
  it('lists each run once, newest first, with its outcome if known', () => {
    const [old, killed] = [runAt('1'), runAt('2')];
    expect(mergedRuns([[old, killed], [{ ...old, end }], [old]])).toEqual([killed, { ...old, end }]);
  });

  it('names the steps that show the purpose of a plan', () => {
    const topology = threeServers();
    const { what, titles } = mainTitles(planApply(topology, bareFacts(topology)));
    expect(what).toHaveLength(3);
    expect(what[0]).toMatch(/^Start server node1/);
    expect(titles.map(english)).toEqual(what);
  });
});

describe('the last upgrade', () => {
  const run = (version: string, agents: number, result: 'done' | 'failed' = 'done'): PastRun =>
    runAt('2026-01-01T10:00:00Z', {
      image: `hashicorp/consul:${version}`,
      agents,
      end: { at: '2026-01-01T10:04:30Z', result, changed: 3 },
    });

  it('is the last run after which agents ran a later Consul', () => {
    const runs = [run('1.15.4', 0), run('1.12.9', 3, 'failed'), run('1.12.9', 1), run('1.12.9', 3)];
    expect(lastUpgrade([...runs, run('1.15.4', 0), run('1.10.12', 3)])).toEqual({
      from: '1.10.12',
      to: '1.12.9',
      ms: 270_000,
    });
  });

  it('is unknown if no run records it', () => {
    expect(lastUpgrade([run('1.10.12', 3), run('1.10.12', 3)])).toBeUndefined();
    expect(lastUpgrade([runAt('1', { end })])).toBeUndefined();
    // The last agent only: the others were upgraded by the run that failed.
    expect(lastUpgrade([run('1.12.9', 1), run('1.12.9', 3, 'failed'), run('1.10.12', 3)])).toBeUndefined();
  });
});

it('estimates a plan’s duration from the last similar run, except for an empty plan', () => {
  const topology = threeServers();
  const plan = planApply(topology, bareFacts(topology));
  const took = (at: string, more: Partial<PastRun>) =>
    runAt('2026-01-01T10:00:00Z', { image: topology.image, end: { ...end, at }, ...more });
  const request = msg`Add ${'node4'}`;
  const same = { agents: 3, mainStep: 'container-run', request: msg`Add ${'node5'}` };
  const small = took('2026-01-01T10:00:30Z', { ...same, agents: 0 });
  const latest = took('2026-01-01T10:00:09Z', same);
  const older = took('2026-01-01T10:01:00Z', same);
  expect(lastDuration([small, latest, older], plan, request)).toBe(9_000);
  expect(lastDuration([small, older], plan, request)).toBe(60_000);
  expect(lastDuration([latest], plan, msg`Start ${'node4'}`)).toBeUndefined();
  expect(lastDuration([small, latest, older], { ...plan, steps: [] }, request)).toBeUndefined();
});

describe('the journal', () => {
  it('keeps runs, and is shortened when it is long', () => {
    const journal = new Journal(folder, 'cluster');
    const path = join(folder, 'cluster.jsonl');
    journal.run(runAt('1'));
    journal.run(runAt('1', { end }));
    for (let n = 0; n < 10_000; n += 1) journal.write({ type: 'plan', plan: String(n), steps: 1 });
    journal.run(runAt('2'));
    expect(readFileSync(path, 'utf8').split('\n').length).toBeLessThan(5_010);
    expect(mergedRuns([journal.runs()])).toEqual([runAt('2'), runAt('1', { end })]);
    expect(journal.interrupted()?.plan).toBe('9999');
  });
});
