/**
 * The directory through which a starting `ssh` communicates with this process: its log, its prompts, and the connection through a jump
 * host.
 */
import { execFile } from 'node:child_process';
import { constants, openSync } from 'node:fs';
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { promisify } from 'node:util';
import { pause } from '../../lib/wait.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { textOf } from '../../store/lines.js';
import { newMark } from '../ssh/marker-stream.js';

const run = promisify(execFile);

/** A control socket's path has at most 104 bytes on macOS, and ssh adds 17 while it makes one. */
const LONGEST_FOLDER = 60;

/**
 * Askpass program: `ssh` runs it with a prompt and reads the answer from its output. Both go through the directory, not standard input,
 * which carries the connection in a ProxyJump. The answer goes through a pipe and is never written to a file.
 */
const ASK = `#!/bin/sh
own=$RAFTYARD_FOLDER/ask-$$
printf '%s' "$1" > "$own.question" && mkfifo "$own" || exit 1
echo "$RAFTYARD_MARK $PPID $$ $SSH_ASKPASS_PROMPT" > "$RAFTYARD_FOLDER/log"
exec cat "$own"
`;

/** ProxyCommand: copies the connection from and to two pipes. */
const THROUGH = `#!/bin/sh
exec 3<&0
cat <&3 > "\${0%/*}/up" &
exec cat "\${0%/*}/down"
`;

/** A question of `ssh`, or of an `ssh` that it runs for a jump host. */
export interface SshPrompt {
  /** Process that issued the prompt. */
  readonly pid: number;
  readonly text: string;
  /** A notice, such as to touch a security key, which ssh dismisses itself. */
  readonly notice: boolean;
  answer(text: string): Promise<void>;
}

/** A named pipe stays open when the other side closes it, because this side holds both of its ends. */
function openPipe(path: string, readable: boolean): Socket {
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  const pipe = new Socket({ fd, readable, writable: true });
  pipe.on('error', () => undefined);
  return pipe;
}

async function answerTo(path: string, text: string): Promise<void> {
  // The program opens its end just after announcing the prompt; it may have been stopped since.
  for (let attempt = 0; attempt < 100; attempt += 1) {
    try {
      const pipe = await open(path, constants.O_WRONLY | constants.O_NONBLOCK);
      await pipe.write(`${text}\n`);
      await pipe.close();
      return;
    } catch {
      await pause(10);
    }
  }
}

export interface ExchangeEvents {
  onLine(line: string): void;
  onAsked(asked: SshPrompt): void;
}

/** The folder of one login, and the pipes in it. */
export class Exchange {
  readonly #mark = newMark();
  readonly #pipes: Socket[] = [];
  #end: () => void = () => undefined;

  private constructor(
    readonly folder: string,
    readonly ask: string,
  ) {}

  /**
   * Creates the directory, accessible only to this user.
   * @param home where the askpass program is stored, since temporary directories are often mounted noexec
   */
  static async open(home: string, events: ExchangeEvents): Promise<Exchange> {
    const base = tmpdir().length > LONGEST_FOLDER ? '/tmp' : tmpdir();
    const ask = join(home, 'ssh-askpass');
    if (textOf(ask) !== ASK) await writeFileAtomic(ask, ASK, 0o700);
    const exchange = new Exchange(await mkdtemp(join(base, 'raftyard-')), ask);
    const log = await exchange.#pipe('log');
    let rest = '';
    log.setEncoding('utf8');
    log.on('data', (text: string) => {
      const lines = (rest + text).split(/\r?\n/);
      rest = lines.pop() ?? '';
      for (const line of lines) exchange.#line(line, events);
    });
    return exchange;
  }

  get control(): string {
    return join(this.folder, 'control');
  }

  get log(): string {
    return join(this.folder, 'log');
  }

  /** Variables that make ssh prompt through this directory, even if it has a terminal or no display. */
  get environment(): NodeJS.ProcessEnv {
    return {
      DISPLAY: ':0',
      ...process.env,
      SSH_ASKPASS: this.ask,
      SSH_ASKPASS_REQUIRE: 'force',
      RAFTYARD_FOLDER: this.folder,
      RAFTYARD_MARK: this.#mark,
    };
  }

  /** Returns a ProxyCommand that leads through a channel. */
  async through(channel: Duplex): Promise<string> {
    const path = join(this.folder, 'through');
    await writeFile(path, THROUGH);
    const up = await this.#pipe('up');
    const down = await this.#pipe('down', false);
    up.pipe(channel).pipe(down);
    channel.once('close', () => {
      up.destroy();
      down.destroy();
    });
    // ssh replaces %; its shell reads the rest.
    return `sh '${path.replaceAll('%', '%%')}'`;
  }

  /** Waits until everything that ssh has written to its log is read. */
  async drained(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#end = resolve;
      this.#pipes[0]?.write(`\n${this.#mark}\n`);
    });
  }

  /** Removes the directory. The control socket and the connection through a jump host stay open. */
  async close(): Promise<void> {
    this.#pipes[0]?.destroy();
    await rm(this.folder, { recursive: true, force: true });
  }

  #line(line: string, events: ExchangeEvents): void {
    if (!line.startsWith(this.#mark)) {
      if (line !== '') events.onLine(line);
      return;
    }
    const [, asking, own, hint] = line.split(' ');
    if (asking === undefined) {
      this.#end();
      return;
    }
    const path = join(this.folder, `ask-${own}`);
    void readFile(`${path}.question`, 'utf8')
      .catch(() => '')
      .then((text) =>
        events.onAsked({
          pid: Number(asking),
          text,
          notice: hint === 'none',
          answer: (answer) => answerTo(path, answer),
        }),
      );
  }

  async #pipe(name: string, readable = true): Promise<Socket> {
    const path = join(this.folder, name);
    await run('mkfifo', ['-m', '600', path]);
    const pipe = openPipe(path, readable);
    this.#pipes.push(pipe);
    return pipe;
  }
}
