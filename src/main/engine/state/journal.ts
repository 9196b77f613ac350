/** The local journal of applies: one JSON line per event, so that an interrupted apply can be reported and continued. */

import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { RaftyardError } from '../../../shared/errors.js';
import type { RecordedRun } from '../../../shared/run/history.js';
import type { Rehearsal } from '../../../shared/run/rehearsal.js';
import type { ProgressEvent } from '../../../shared/run/types.js';
import { msg, renderMessages } from '../../../shared/text/index.js';
import { fileError } from '../../store/file-error.js';
import { messageSchema } from '../../store/message-schema.js';
import { isProvenDead, processIdentity, thisProcess } from '../../store/process-identity.js';
import { parseRuns } from './recorded-runs.js';

/** About 2 MB: the events of some hundred applies. */
const MAX_LINES = 10_000;
/** Number of run start and end events to keep when older events are dropped. */
const MAX_RUNS = 1_000;

const rehearsalSchema = z.object({
  at: z.string(),
  plan: z.string(),
  good: z.boolean(),
  ms: z.number(),
  traffic: z
    .object({
      writePauseMs: z.number(),
      readPauseMs: z.number(),
      written: z.number(),
      lost: z.number().nullable(),
    })
    .nullable(),
  cutIn: messageSchema.nullable(),
  failure: messageSchema.nullable(),
  left: z.array(messageSchema),
  limits: z.array(messageSchema),
});

export interface Interrupted {
  readonly plan: string;
  readonly startedAt: string;
  readonly done: number;
}

interface Entry {
  readonly type?: unknown;
  readonly plan?: unknown;
  readonly at?: unknown;
  readonly state?: unknown;
  readonly run?: unknown;
  readonly process?: unknown;
}

function another(open: Interrupted | null): Interrupted | null {
  return open === null ? null : { ...open, done: open.done + 1 };
}

/** The journal of one cluster; only its owner can read the file. */
export class Journal {
  readonly #path: string;
  #failure: RaftyardError | undefined;

  constructor(directory: string, clusterId: string) {
    this.#path = join(directory, `${clusterId}.jsonl`);
  }

  /** Error of the first event that could not be written; undefined if all were written. */
  get failure(): RaftyardError | undefined {
    return this.#failure;
  }

  /** Writes an event. Omits command output, which may contain secrets. Never throws: a full local disk must not stop a run on the hosts. */
  write(event: ProgressEvent): void {
    if (event.type === 'output') return;
    if (event.type === 'step' && event.progress !== undefined) return;
    this.#append(renderMessages(event));
  }

  #append(entry: object): void {
    const line = `${JSON.stringify({ at: new Date().toISOString(), ...entry })}\n`;
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      // A failed write may have left a partial line.
      appendFileSync(this.#path, this.#failure === undefined ? line : `\n${line}`, { mode: 0o600 });
    } catch (error) {
      this.#failure ??= fileError(msg`cannot write the journal ${this.#path}`, error);
    }
  }

  /** Writes the start or the end of a run; before a start, an overlong journal is shortened. */
  run(run: RecordedRun): void {
    if (run.end === undefined) this.#shorten();
    // Beside the run, where earlier versions ignore it.
    this.#append({ type: 'run', run, ...(run.end === undefined && { process: thisProcess() }) });
  }

  /** Writes a run's progress. */
  progress(run: RecordedRun): void {
    this.#append({ type: 'run-progress', run });
  }

  /** Returns the runs from this computer, oldest first; a run has entries for its start, its progress and its end. */
  runs(): readonly RecordedRun[] {
    return parseRuns(
      this.#entries().flatMap(({ type, run }) => (type === 'run' || type === 'run-progress' ? [run] : [])),
    );
  }

  /** Returns whether the process that began a run on this computer has provably exited. */
  hasExited(id: string): boolean {
    return this.#entries().some(({ run, process }) => {
      const identity = processIdentity.safeParse(process).data;
      return identity !== undefined && parseRuns([run])[0]?.run === id && isProvenDead(identity);
    });
  }

  rehearsed(report: Rehearsal): void {
    this.#append({ type: 'rehearsal', ...report });
  }

  /** Returns the rehearsals on this computer, latest first. */
  rehearsals(): readonly Rehearsal[] {
    return this.#entries()
      .flatMap((entry) => (entry.type === 'rehearsal' && rehearsalSchema.safeParse(entry).data) || [])
      .reverse();
  }

  /** Returns the last apply if it was interrupted before its summary; else null. */
  interrupted(): Interrupted | null {
    let open: Interrupted | null = null;
    for (const event of this.#entries()) {
      if (event.type === 'plan') open = { plan: String(event.plan), startedAt: String(event.at), done: 0 };
      else if (event.type === 'summary') open = null;
      else if (event.type === 'step' && event.state === 'done') open = another(open);
    }
    return open;
  }

  #lines(): readonly string[] {
    try {
      return readFileSync(this.#path, 'utf8').trimEnd().split('\n');
    } catch {
      return [];
    }
  }

  /** Returns the entries; the last line may be incomplete after a kill, and unreadable lines are skipped. */
  #entries(): readonly Entry[] {
    return this.#lines().flatMap((line): readonly Entry[] => {
      try {
        return [JSON.parse(line) as Entry];
      } catch {
        return [];
      }
    });
  }

  /** Removes the older half of a journal that is too long, except for rehearsals, and the starts and ends of runs. */
  #shorten(): void {
    const lines = this.#lines();
    if (lines.length < MAX_LINES) return;
    const half = lines.length / 2;
    const older = lines.slice(0, half).filter((line) => /"type":"(run|rehearsal)"/.test(line));
    const kept = [...older.slice(-MAX_RUNS), ...lines.slice(half)];
    try {
      writeFileSync(`${this.#path}.new`, `${kept.join('\n')}\n`, { mode: 0o600 });
      renameSync(`${this.#path}.new`, this.#path);
    } catch {
      // A full disk is reported by the next entry.
    }
  }
}
