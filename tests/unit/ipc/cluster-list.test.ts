import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { ClusterList } from '../../../src/main/features/watch/cluster-list.js';
import { Questions } from '../../../src/main/ipc/questions.js';
import { problem } from '../../../src/shared/live/problems.js';
import { asNode, english, msg } from '../../../src/shared/text/index.js';
import { temporaryFolder } from '../../support/temporary.js';

it('after an answer, restarts only the watches that needed a prompt', async () => {
  const ignore = (): void => undefined;
  const keeper = { durable: false, get: () => null, set: ignore, forget: ignore };
  const paths = ['three-servers', 'dns'].map((name) => resolve(`assets/examples/${name}.raftyard`));
  const signals: AbortSignal[] = [];
  const clusterList = new ClusterList({
    file: join(temporaryFolder('raftyard-yard-'), 'yard.json'),
    watch: (_topology, prompts, _onAlert, { signal }) => {
      if (signals.push(signal) === 2) void prompts.secret({ host: 'a', kind: 'password', prompt: '' });
      return new Promise(ignore);
    },
    prompts: new Questions({ send: ignore }, keeper, ignore).unattended,
    recent: () => paths,
    onChange: ignore,
    onAlert: ignore,
  });
  for (const path of paths) await clusterList.setWatched(path, true);
  for (let answers = 0; answers < 2; answers += 1) {
    clusterList.restartPrompted();
    await clusterList.refresh();
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, true, false]);
  }
});

it('names machines by their hosts in notifications', async () => {
  const ignore = (): void => undefined;
  const keeper = { durable: false, get: () => null, set: ignore, forget: ignore };
  const path = resolve('assets/examples/three-servers.raftyard');
  const began = [problem('node-failed', { datacenter: 'dc1' }, msg`${asNode('node1')} has failed`)];
  const told: string[] = [];
  const clusterList = new ClusterList({
    file: join(temporaryFolder('raftyard-yard-'), 'yard.json'),
    watch: (_topology, _prompts, onAlert) => {
      onAlert({ healthy: false, began, ended: [] });
      return new Promise(ignore);
    },
    prompts: new Questions({ send: ignore }, keeper, ignore).unattended,
    recent: () => [path],
    onChange: ignore,
    onAlert: (_cluster, alert) => told.push(...alert.began.map(({ message }) => english(message))),
  });
  await clusterList.setWatched(path, true);
  expect(told).toEqual(['docker01 has failed']);
});
