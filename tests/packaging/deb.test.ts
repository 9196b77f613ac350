/** The deb package: built with dpkg-deb, and installed, used and removed in a clean Debian system. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Arch, build, Platform } from 'electron-builder';
import { chromium } from 'playwright';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { debWithDpkg } from '../../scripts/lib/deb.mjs';
import { debianMirror } from '../../src/main/range/mirror.js';
import { temporaryFolder } from '../support/temporary.js';
import { root } from './support.js';

const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { maxBuffer: 32e6 })).stdout;

const folder = temporaryFolder('raftyard-deb-');
let deb: string;

describe.runIf(process.platform === 'linux')('the deb package', () => {
  beforeAll(async () => {
    chmodSync(folder, 0o755);
    await build({
      targets: Platform.LINUX.createTarget('deb', Arch.x64),
      projectDir: root,
      prepackaged: dirname(inject('shipped').executable),
      publish: 'never',
      config: {
        extends: join(root, 'electron-builder.yml'),
        directories: { output: folder },
        electronVersion: '33.2.1',
      },
      effectiveOptionComputed: debWithDpkg(['-Znone']),
    });
    deb = join(folder, readdirSync(folder).find((name) => name.endsWith('.deb')) ?? 'no package');
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('declares its libraries, and holds the app, its command and its desktop files, owned by root', async () => {
    expect(await run('dpkg-deb', '--field', deb, 'Package', 'Depends')).toMatch(
      /^Package: raftyard\nDepends: .*libnss3.*libx11-xcb1/,
    );
    const lines = (await run('dpkg-deb', '--contents', deb)).trim().split('\n');
    expect(lines.filter((line) => !/^(drwxr-xr-x|-rwxr-xr-x|-rw-r--r--) root\/root /.test(line))).toEqual([]);
    expect(lines.map((line) => `${line.slice(0, 4)} ${line.split(' .').at(-1)}`)).toEqual(
      expect.arrayContaining([
        '-rwx /opt/Raftyard/raftyard',
        '-rwx /opt/Raftyard/resources/bin/raftyard',
        '-rw- /usr/share/applications/raftyard.desktop',
        '-rw- /usr/share/mime/packages/raftyard.xml',
        '-rw- /usr/share/icons/hicolor/256x256/apps/raftyard.png',
      ]),
    );
  });

  // Needs root and mmdebstrap.
  describe('in a clean Debian system', { tags: ['further'] }, () => {
    const system = join(folder, 'system');
    const DOCUMENT = '/home/user/my cluster.raftyard';
    /** Returns the arguments of unshare that run a script in the system. Its processes and mounts end with it. */
    const inside = (user: 'root' | 'user', script: string): string[] => [
      ...['--mount', '--pid', '--fork', '--kill-child', `--root=${system}`, '--mount-proc'],
      ...[
        'env',
        '-i',
        'PATH=/usr/sbin:/usr/bin:/sbin:/bin',
        'LANG=C.UTF-8',
        'sh',
        '-c',
        '"$@"; exit $?',
        'init',
        'runuser',
        '-u',
        user,
        '--',
        'bash',
        '-ec',
        script,
      ],
    ];
    const as = (user: 'root' | 'user', script: string) => run('unshare', ...inside(user, script));

    beforeAll(async () => {
      // Besides the package and its dependencies, only tools that look at the result. The display is outside.
      const include = [
        `--include=${deb}`,
        '--include=desktop-file-utils,libglib2.0-bin,bash-completion,passwd',
      ];
      const options = [
        '--variant=essential',
        '--dpkgopt=force-unsafe-io',
        '--hook-dir=/usr/share/mmdebstrap/hooks/file-mirror-automount',
      ];
      await run('mmdebstrap', ...options, ...include, 'bookworm', system, ...(await debianMirror()));
      await run('chroot', system, 'useradd', '--create-home', 'user');
      await as('root', 'mkdir -p /dev/shm; chmod 1777 /dev/shm');
      cpSync(join(root, 'assets/examples/three-servers.raftyard'), join(system, DOCUMENT));
    }, 900_000);

    test.each(['user', 'root'] as const)('runs commands for %s, without Node or a display', async (user) => {
      expect(await as(user, `command -v node || raftyard validate '${DOCUMENT}' --json`)).toContain(
        '"findings"',
      );
    });

    test('completes commands in bash, and has a manual page', async () => {
      const typed = 'COMP_WORDS=(raftyard sna); COMP_CWORD=1; _raftyard; echo "$COMPREPLY"';
      expect(await as('user', `. /usr/share/bash-completion/completions/raftyard; ${typed}`)).toBe(
        'snapshot\n',
      );
      expect(await as('user', 'cat /usr/share/man/man1/raftyard.1')).toContain('.TH RAFTYARD 1');
    });

    test('has a valid desktop entry, which is the default for documents', async () => {
      await as('user', 'desktop-file-validate /usr/share/applications/raftyard.desktop');
      expect(await as('user', `gio info -a standard::content-type '${DOCUMENT}'`)).toContain(
        'application/vnd.raftyard+yaml',
      );
      expect(await as('user', 'gio mime application/vnd.raftyard+yaml')).toMatch(
        /^Default.*raftyard\.desktop$/m,
      );
    });

    test.each([
      ['the command', () => 'raftyard'],
      [
        'the desktop entry',
        () =>
          /^Exec=(\S+) %F$/m.exec(
            readFileSync(join(system, 'usr/share/applications/raftyard.desktop'), 'utf8'),
          )?.[1],
      ],
    ])(
      'opens a document in the window of a normal user, by %s',
      async (_name, program) => {
        const display = inject('display')['DISPLAY'] ?? process.env['DISPLAY'];
        const script = `RAFTYARD_HOME=$(mktemp -d) DISPLAY=${display} ${program()} --remote-debugging-port=0 '${DOCUMENT}'`;
        const app = spawn('unshare', inside('user', script), { stdio: ['ignore', 'ignore', 'pipe'] });
        const ended = once(app, 'exit');
        let output = '';
        app.stderr.on('data', (chunk: Buffer) => {
          output += chunk.toString('utf8');
        });
        try {
          await vi.waitFor(() => expect(output).toContain('DevTools listening'), { timeout: 60_000 });
          const browser = await chromium.connectOverCDP(/ws:\S+/.exec(output)?.[0] ?? '');
          const texts = () =>
            Promise.all(
              browser
                .contexts()
                .flatMap((context) => context.pages().map((page) => page.locator('body').textContent())),
            );
          await expect
            .poll(async () => (await texts()).join(), { timeout: 60_000 })
            .toContain('three servers');
          await browser.close();
        } finally {
          app.kill('SIGKILL');
          await ended;
        }
      },
      150_000,
    );

    test('keeps its command through a reinstallation, and leaves no file when it is removed', async () => {
      cpSync(deb, join(system, 'new.deb'));
      await as('root', 'dpkg --install /new.deb && raftyard --version && dpkg --purge raftyard');
      expect(await as('root', 'mkdir -p /opt; find /usr /opt /etc -iname "*raftyard*"')).toBe('');
      expect(await as('user', 'gio mime application/vnd.raftyard+yaml')).not.toContain('raftyard.desktop');
    }, 150_000);
  });
});
