/** Input and output of the command line: the process in production, a substitute in tests. */
import type { Readable, Writable } from 'node:stream';

export interface Output {
  /** Never throws: work on hosts must not depend on whether its output can be written. */
  write(text: string): void;
  /** Waits until everything is written; returns the error that prevented it, else null. A closed pipe (`| head`) is not an error. */
  written(): Promise<Error | null>;
  readonly isTTY: boolean;
  /** Width in columns; 80 without a terminal. */
  readonly columns: number;
  /** Height in lines, if it is known. */
  readonly rows?: number | undefined;
}

export interface Io {
  readonly stdout: Output;
  readonly stderr: Output;
  /** The streams themselves, for a command that passes another program's bytes through. Standard input is opened by `standardInput`. */
  readonly raw: { stdin(optional?: boolean): Readable; readonly stdout: Writable; readonly stderr: Writable };
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns the time, in milliseconds since 1970. */
  now(): number;
  /** Whether the user can be prompted. */
  readonly interactive: boolean;
  /** Reads one line from the terminal; null at end of input. @throws RaftyardError cancelled on Ctrl-C */
  ask(question: string): Promise<string | null>;
  /** Like {@link ask}, without echo. @throws RaftyardError cancelled on Ctrl-C */
  askHidden(question: string): Promise<string | null>;
  /**
   * Adds a listener for Ctrl-C, SIGTERM and a closed terminal; returns the function that removes it.
   * @param listener receives whether a repeated call means to exit immediately: false for a closed terminal, which often signals twice
   */
  onInterrupt(listener: (isRepeated: boolean) => void): () => void;
  /** Exits the process immediately. */
  abandon(code: number): void;
}
