/** Hosts that are set up like Ubuntu servers: an administrator with a sudo password, and ufw instead of firewalld. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { topologyOf } from '../../src/main/engine/state/topology-of.js';
import { FULLY_SECURED } from '../../src/shared/topology/index.js';
import { givenSuite } from '../integration/support/given.js';
import { install } from '../integration/support/packages.js';
import { RESTART_DOCKER, range, rootScript } from '../integration/support/range.js';
import { run } from '../story/cluster-life.js';
import { rangeTopology } from '../support/plain-range.js';
import { cluster } from './support.js';

const on = cluster({ deploy: false });

it('has the sudo and core utilities of its suite', async () => {
  const makers = givenSuite().suite === 'newest' ? /sudo-rs.*uutils/s : /Sudo version.*GNU/s;
  for (const versions of await on.life.everywhere('sudo --version 2>&1; sudo mkdir --version'))
    expect(versions).toMatch(makers);
});

it('deploys a secured cluster, saves a snapshot and destroys the cluster', async ({ onTestFinished }) => {
  const { life } = on;
  for (const { name } of life.plain.hosts)
    if ((await rootScript(life.plain, name, 'command -v ufw || true')) === '')
      await install(life.plain, name, 'ufw', 'ucf');
  onTestFinished(async () => {
    await life.everywhere('ufw --force reset');
  });
  await life.everywhere(
    `set -e; systemctl disable -q --now firewalld; ufw allow 22/tcp; ufw --force enable; ${RESTART_DOCKER}`,
  );
  const state = () => life.everywhere('ufw status verbose; docker ps -aq; docker volume ls -q; ls -A /opt');
  const before = await state();

  life.write({ secure: FULLY_SECURED, hosts: topologyOf(rangeTopology(range.name, { user: 'pw' })).hosts });
  await life.apply('--allow-secret-references');
  for (const rules of await state())
    expect(rules).toMatch(/^Status: active.*deny \(incoming\).*8301.*raftyard/s);
  await life.putValue();
  await life.valueKept();
  await life.nothingLeft();
  await run(0, 'snapshot', 'save', life.file, '--out', join(life.folder, 'saved.snap'), ...life.unlock);

  await run(0, 'destroy', life.file, '--yes', '--no-snapshot');
  expect(await state()).toEqual(before);
});
