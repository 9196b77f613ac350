import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { sections } from '../../../src/main/host/script-sections.js';
import { parseUsage, usageScript } from '../../../src/main/probes/usage.js';
import { temporaryFolder } from '../../support/temporary.js';

const NOW_S = Math.floor(Date.now() / 1000);

function usageWith(files: Readonly<Record<string, string>>) {
  const root = temporaryFolder('raftyard-usage-');
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return parseUsage(sections(execFileSync('sh', ['-c', `${usageScript(root)}true`], { encoding: 'utf8' })));
}

it('reads the memory, the load and the uptime', () => {
  expect(
    usageWith({
      'proc/loadavg': '0.42 0.30 0.25 1/312 4711\n',
      'proc/uptime': '86400.57 170000.00\n',
      'proc/meminfo':
        'MemTotal:        4000000 kB\nMemFree:          100000 kB\nMemAvailable:    2500000 kB\n',
      'proc/stat': 'cpu  1 2 3\ncpu0 1 1 1\ncpu1 0 1 2\nbtime 1700000000\n',
    }),
  ).toEqual({ freeMemoryKib: 2_500_000, load: 0.42, processors: 2, uptimeS: 86_400.57 });
});

it('leaves out what is missing or malformed', () => {
  expect(usageWith({})).toEqual({});
  expect(usageWith({ 'proc/loadavg': '-1 0 0\n', 'proc/uptime': '1e999 0\n' })).toEqual({});
});

const redHat = (booted: number) => ({
  'etc/system-release': '',
  'lib/modules/5.14.0/vmlinuz': '',
  'proc/stat': `btime ${booted}\n`,
});

it.each([
  ['Debian after a kernel update', { 'run/reboot-required': '' }, true],
  ['Debian with unattended-upgrades', { 'etc/kernel/postinst.d/unattended-upgrades': '' }, false],
  ['Ubuntu', { 'usr/share/update-notifier/notify-reboot-required': '' }, false],
  ['a system on which nothing would ask for one', { 'etc/debian_version': '' }, undefined],
  ['Red Hat with a kernel installed since the boot', redHat(NOW_S - 3600), true],
  ['Red Hat that has booted since', redHat(NOW_S + 3600), false],
  ['Red Hat without the time of the boot', { ...redHat(0), 'proc/stat': '' }, undefined],
])('tells whether a reboot is pending on %s', (_, files, expected) => {
  expect(usageWith(files).needsReboot).toBe(expected);
});
