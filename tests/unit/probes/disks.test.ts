import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { obstacleFacts } from '../../../src/main/engine/preflight/obstacles.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { DISKS_SCRIPT, DOCKER_SPACE_SCRIPT, parseSpace, printSpace } from '../../../src/main/probes/disks.js';
import { isDiskFull } from '../../../src/shared/probes/disk.js';
import { temporaryFolder } from '../../support/temporary.js';

describe('a file system', () => {
  it.each([
    ['with 255 KiB free', '1024 9000 255 255 1000 500', true],
    ['with 256 KiB free', '1024 9000 256 256 1000 500', false],
    ['with 15 inodes free', '1024 9000 5000 5000 1000 15', true],
    ['with 16 inodes free', '1024 9000 5000 5000 1000 16', false],
    ['that does not count inodes', '1024 9000 5000 5000 0 0', false],
    ['that does not count blocks', '1024 0 0 0 1000 500', false],
  ])('%s gets the same verdict for the agent and in preflight', (_, numbers, isFull) => {
    const line = `${numbers} /opt/my files`;
    expect(parseSpace([line], 'agent').map(isDiskFull)).toEqual([isFull]);
    const facts = obstacleFacts(sections(`obstacle=space\t/opt/my files/a\t/opt/my files\nspace=${line}`));
    expect(facts.obstacles?.map(({ problem }) => problem)).toEqual(isFull ? ['full'] : undefined);
  });

  it('with only reserved blocks left is full for the agent, but not for root', () => {
    const lines = ['4096 9000 450 0 1000 500 /'];
    expect(parseSpace(lines, 'agent').map(isDiskFull)).toEqual([true]);
    expect(parseSpace(lines, 'root').map(isDiskFull)).toEqual([false]);
  });

  it.runIf(process.platform === 'linux')('is reported for each path that exists', () => {
    const { stdout } = spawnSync('sh', ['-c', printSpace('space', '/missing .')], { encoding: 'utf8' });
    expect(parseSpace(sections(stdout).get('space'), 'agent')).toMatchObject([
      { path: '.', free: expect.any(Number) },
    ]);
  });
});

describe.runIf(process.platform === 'linux')("containerd's disk", () => {
  const CONTENT = 'io.containerd.content.v1.content';

  it.each([
    [
      'counts in its default place',
      '#root = "@/other"',
      `var/lib/containerd/${CONTENT}`,
      ['/var/lib/containerd'],
    ],
    [
      'counts where its settings put it',
      'version = 2\nroot = "@/my disk"',
      `my disk/${CONTENT}`,
      ['/my disk'],
    ],
    ['counts in single quotes too', "root = '@/other' # moved", `other/${CONTENT}`, ['/other']],
    ['is not the root of a plugin', '[plugins.a]\n  root = "@/other"', `other/${CONTENT}`, []],
    ['does not count without a content store', '', 'var/lib/containerd', []],
  ])('%s', (_, settings, folder, counted) => {
    const top = temporaryFolder('disks-');
    for (const path of [folder, 'etc/containerd', 'var/lib/docker'])
      mkdirSync(join(top, path), { recursive: true });
    writeFileSync(join(top, 'etc/containerd/config.toml'), settings.replace('@', top));
    const run = (script: string) => {
      const moved = script.replace(/\/(etc|var)\//g, (path) => top + path);
      const df = 'df() { shift; for path; do [ ! -e "$path" ] || echo "$path"; done; }';
      return sections(spawnSync('sh', ['-c', `${df}\n${moved}`], { encoding: 'utf8' }).stdout);
    };
    const expected = ['/var/lib/docker', ...counted].map((path) => top + path);
    expect(run(DISKS_SCRIPT).get('data-k')).toEqual(expected);
    expect(parseSpace(run(DOCKER_SPACE_SCRIPT).get('docker-space'), 'agent').map(({ path }) => path)).toEqual(
      expected,
    );
  });
});
