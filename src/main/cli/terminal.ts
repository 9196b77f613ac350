/** Implements the command line's input and output with the process. */
import { createInterface } from 'node:readline';
import { RaftyardError } from '../../shared/errors.js';
import { msg } from '../../shared/text/index.js';
import type { Io, Output } from './io.js';
import { standardInput } from './standard-input.js';

const cancelled = (): RaftyardError => new RaftyardError('cancelled', msg`cancelled`);

/** Wraps a stream of the process as an output. */
export function output(
  stream: NodeJS.WritableStream & Partial<Pick<NodeJS.WriteStream, 'isTTY' | 'columns' | 'rows'>>,
): Output {
  let failure: NodeJS.ErrnoException | undefined;
  const fail = (error: unknown): void => {
    failure ??= error as NodeJS.ErrnoException;
  };
  stream.on('error', fail);
  return {
    write: (text) => {
      if (failure !== undefined) return;
      try {
        stream.write(text);
      } catch (error) {
        fail(error);
      }
    },
    written: async () => {
      // An error is emitted after the callbacks of the same tick.
      if (failure === undefined)
        await new Promise<void>((resolve) => stream.write('', () => setImmediate(resolve)));
      return failure === undefined || failure.code === 'EPIPE' ? null : failure;
    },
    get isTTY() {
      return stream.isTTY === true;
    },
    get columns() {
      // A terminal that was given no size reports 0.
      return stream.columns || 80;
    },
    get rows() {
      return stream.rows || undefined;
    },
  };
}

function ask(question: string): Promise<string | null> {
  return new Promise((resolve, reject) => {
    const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: true });
    let answered = false;
    lines.once('SIGINT', () => {
      answered = true;
      lines.close();
      process.stderr.write('\n');
      reject(cancelled());
    });
    lines.once('close', () => {
      process.stdin.pause();
      if (!answered) resolve(null);
    });
    lines.question(question, (answer) => {
      answered = true;
      lines.close();
      resolve(answer);
    });
  });
}

export interface Typed {
  readonly line: string;
  readonly end?: 'enter' | 'cancel' | 'eof';
}

/** Applies typed characters to a hidden line. */
export function typed(line: string, input: string): Typed {
  let now = line;
  for (const character of input) {
    if (character === '\r' || character === '\n') return { line: now, end: 'enter' };
    if (character === '\x03') return { line: now, end: 'cancel' };
    if (character === '\x04') return { line: now, end: now === '' ? 'eof' : 'enter' };
    if (character === '\x7f' || character === '\b') now = [...now].slice(0, -1).join('');
    else if (character === '\x15') now = '';
    else if (character >= ' ') now += character;
  }
  return { line: now };
}

function askHidden(question: string): Promise<string | null> {
  const { stdin, stderr } = process;
  return new Promise((resolve, reject) => {
    let line = '';
    stderr.write(question);
    stdin.setRawMode(true);
    stdin.setEncoding('utf8');
    const stop = (): void => {
      stdin.off('data', read);
      stdin.setRawMode(false);
      stdin.pause();
      stderr.write('\n');
    };
    const read = (chunk: Buffer | string): void => {
      const next = typed(line, chunk.toString());
      line = next.line;
      if (next.end === undefined) return;
      stop();
      if (next.end === 'cancel') reject(cancelled());
      else resolve(next.end === 'eof' ? null : line);
    };
    stdin.on('data', read);
    stdin.resume();
  });
}

export interface ProcessIo extends Io {
  /** Cancels the running command, like the first Ctrl-C; returns false if none is running. */
  cancel(): boolean;
}

/** Returns the input and output of the current process. */
export function processIo(): ProcessIo {
  const stdout = output(process.stdout);
  const stderr = output(process.stderr);
  const listeners = new Set<(isRepeated: boolean) => void>();
  return {
    stdout,
    stderr,
    raw: { stdin: standardInput, stdout: process.stdout, stderr: process.stderr },
    env: process.env,
    now: Date.now,
    // Prompts use standard error, so that standard output contains only the result.
    interactive: process.stdin.isTTY === true && process.stderr.isTTY === true,
    ask,
    askHidden,
    onInterrupt: (listener) => {
      const insistent = (): void => listener(true);
      const closed = (): void => listener(false);
      listeners.add(listener);
      process.on('SIGINT', insistent).on('SIGTERM', insistent).on('SIGHUP', closed);
      return () => {
        listeners.delete(listener);
        process.off('SIGINT', insistent).off('SIGTERM', insistent).off('SIGHUP', closed);
      };
    },
    cancel: () => {
      for (const listener of listeners) listener(false);
      return listeners.size > 0;
    },
    abandon: (code) => process.exit(code),
  };
}
