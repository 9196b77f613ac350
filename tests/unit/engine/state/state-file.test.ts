import { expect, it } from 'vitest';
import {
  parseStateFile,
  readRuns,
  readState,
  writeState,
} from '../../../../src/main/engine/state/state-file.js';
import type { HostConnection } from '../../../../src/main/host/types.js';
import type { PastRun, ReachableFacts } from '../../../../src/shared/plan/facts.js';
import { recordedCluster } from '../../plan/recorded.js';

const runOf = (plan: string): PastRun => ({
  run: plan,
  at: plan,
  who: 'ann@laptop',
  kind: 'apply',
  plan,
  image: 'hashicorp/consul:1.20.1',
  operation: 'apply',
  what: [],
  titles: [],
});

it('keeps the history and the time of the first record when a plan rewrites the state', async () => {
  let content: string | null = 'no JSON';
  const connection = {
    readFile: async () => (content === null ? null : Buffer.from(content)),
    writeFile: async (_path: string, text: string) => {
      content = text;
    },
  } as unknown as HostConnection;
  const state = {
    version: 1,
    clusterId: 'c',
    clusterName: 'shop',
    node: 'node1',
    rules: [],
    firewallDisabled: false,
    files: [],
    madeWorkdir: true,
  } as const;
  const { signal } = new AbortController();
  expect(await readState(connection, 'state')).toBeUndefined();
  await writeState(connection, 'state', state, runOf('p1'), signal);
  const first = await readState(connection, 'state');
  expect(first).toMatchObject({ ...state, lastPlan: 'p1' });
  content = String(content).replaceAll(first?.since ?? '', 'then');
  await writeState(connection, 'state', { ...state, node: 'node2' }, runOf('p2'), signal);
  expect(await readState(connection, 'state')).toMatchObject({
    node: 'node2',
    since: 'then',
    lastPlan: 'p2',
  });
  expect((await readRuns(connection, 'state')).map(({ plan }) => plan)).toEqual(['p1', 'p2']);
});

it('takes secret files without the list of secured parts for gossip encryption', () => {
  const { facts } = recordedCluster('gossip');
  const { secured: _secured, ...stored } = (facts['docker01'] as ReachableFacts).workdir.state ?? {};
  const read = parseStateFile(Buffer.from(JSON.stringify(stored)).toString('base64'));
  expect(read.state?.secured).toEqual(['gossip']);
});
