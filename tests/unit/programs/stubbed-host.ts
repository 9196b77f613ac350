/** A host in a temporary folder, on which a program runs as it is. It has the basic tools, and otherwise only the stubs of a test. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { TestRunner } from 'vitest';
import { SEARCH_PATH } from '../../../src/shared/shell/quote.js';
import { temporaryFolder } from '../../support/temporary.js';

/** With `busybox`, the tools are those of BusyBox too. */
export type Shell = 'dash' | 'bash' | 'busybox';

/** Each shell costs minutes, so those after Debian's own count as further cases. */
export const POSIX_SHELLS: readonly Shell[] = TestRunner.matchesTags(['further'])
  ? ['dash', 'bash', 'busybox']
  : ['dash'];

/** None of these reaches a service of the computer that runs the tests. */
const TOOLS =
  `awk base64 basename cat chmod chown cksum cmp cp cut date dd df dirname du env find flock grep gzip head id ln ls mkdir mkfifo mktemp mv
od readlink rm rmdir sed seq setsid sha256sum sleep sort stat tail tar tee timeout touch tr true uniq wc xargs`.split(
    /\s+/,
  );

/** The directories of a host that are moved into the folder. */
const HOST_PATHS = /(?<![\w.$}/*-])\/(?:etc|opt|proc|run|srv|sys|var)\b/g;

const DEADLINE_MS = 60_000;

const pathOf = (program: string): string =>
  execFileSync('sh', ['-c', 'which "$1"', 'sh', program], { encoding: 'utf8' }).trim();

const toolFolders = new Map<Shell, string>();

function toolsFor(shell: Shell): string {
  const known = toolFolders.get(shell);
  if (known !== undefined) return known;
  const folder = temporaryFolder('tools-');
  const applets =
    shell === 'busybox' ? execFileSync('busybox', ['--list'], { encoding: 'utf8' }).split('\n') : [];
  const own = pathOf(shell);
  for (const tool of TOOLS) symlinkSync(applets.includes(tool) ? own : pathOf(tool), join(folder, tool));
  symlinkSync(own, join(folder, 'sh'));
  symlinkSync(pathOf('bash'), join(folder, 'bash'));
  toolFolders.set(shell, folder);
  return folder;
}

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The calls of stubs during this run, each with its arguments. */
  readonly calls: readonly string[];
}

export class StubbedHost {
  readonly root = temporaryFolder('host-');
  readonly #stubs = join(this.root, 'stubs');
  readonly #calls = join(this.root, 'calls');
  readonly #tools: string;

  /** `sync` and `sleep` begin as stubs that return at once. */
  constructor(shell: Shell) {
    this.#tools = toolsFor(shell);
    mkdirSync(this.#stubs);
    this.stub({ sync: '', sleep: '' });
  }

  /** Returns where a path of the host is on this computer. */
  path(path: string): string {
    return join(this.root, path);
  }

  /** Writes a file. The paths of the host in a text are moved into the folder, as those in a program are. */
  write(path: string, content: string | Uint8Array): void {
    mkdirSync(dirname(this.path(path)), { recursive: true });
    writeFileSync(this.path(path), typeof content === 'string' ? this.#inside(content) : content);
  }

  /** Returns the text of a file; undefined if it does not exist. */
  read(path: string): string | undefined {
    return existsSync(this.path(path)) ? this.#outside(readFileSync(this.path(path), 'utf8')) : undefined;
  }

  /**
   * Replaces commands by lines of dash, and records their calls. A stub finds the host's folder in `$ROOT`, and the real tools in its PATH.
   * null removes a stub.
   */
  stub(commands: Readonly<Record<string, string | null>>): void {
    for (const [name, body] of Object.entries(commands)) {
      const file = join(this.#stubs, name);
      const script = `#!/bin/dash\nprintf '%s\\0' "${name} $*" >>"$ROOT/calls"\nPATH=${this.#tools}\n${this.#inside(body ?? '')}\n`;
      rmSync(file, { force: true });
      if (body !== null) writeFileSync(file, script, { mode: 0o755 });
    }
  }

  /** Runs a file of the host, and ends whatever that leaves in its process group. A program that does not end gets the code null. */
  async run(path: string, args: readonly string[] = []): Promise<Outcome> {
    writeFileSync(this.#calls, '');
    const isBash = /^#!.*bash/.test(readFileSync(this.path(path), 'utf8'));
    const child = spawn(join(this.#tools, isBash ? 'bash' : 'sh'), [this.path(path), ...args], {
      cwd: this.root,
      env: { PATH: `${this.#stubs}:${this.#tools}`, ROOT: this.root, TMPDIR: this.root },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    const deadline = setTimeout(() => endGroup(child.pid), DEADLINE_MS);
    const output = Promise.all([text(child.stdout), text(child.stderr)]);
    const [code] = await once(child, 'exit');
    clearTimeout(deadline);
    endGroup(child.pid);
    const [stdout, stderr] = await output;
    const calls = this.#outside(readFileSync(this.#calls, 'utf8')).split('\0').slice(0, -1);
    return {
      code,
      stdout: this.#outside(stdout),
      stderr: this.#outside(stderr),
      calls: calls.map((call) => call.trimEnd()),
    };
  }

  #inside(content: string): string {
    return content.replaceAll(SEARCH_PATH, ':').replace(HOST_PATHS, (path) => this.root + path);
  }

  #outside(content: string): string {
    return content.replaceAll(this.root, '');
  }
}

function endGroup(leader: number | undefined): void {
  if (leader === undefined) return;
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group has already ended.
  }
}
