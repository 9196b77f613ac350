/** Runs a host's consecutive file steps in one command, in the plan's order, instead of one or more commands for each. */

import { dirname } from 'node:path/posix';
import type { Step, StepKind } from '../../../shared/plan/types.js';
import { commandLine } from '../../../shared/shell/quote.js';
import type { Action, StepContext } from './context.js';
import { fileScript, keyPathOf, put, putTogether } from './file-script.js';
import type { StepResult } from './scheduler.js';
import { CREATE_DIRECTORIES } from './steps/files.js';
import { needsBackup } from './steps/former-files.js';
import { CREATE_SECRET_DIRECTORIES, renderedFile } from './steps/secrets.js';

type KeyStep = Step & { readonly action: Action<'secret-file'> };

const KINDS: ReadonlySet<StepKind> = new Set<StepKind>(['directory', 'file', 'secret-file', 'file-remove']);
const STEP_MS = 30_000;

/** Each step prints its result. */
const FUNCTIONS = `directories() ( ${CREATE_DIRECTORIES} )
secret_directories() { ${CREATE_SECRET_DIRECTORIES}; }
remove() { rm -f -- "$1"; echo done; }
remove_unchanged() {
  [ -e "$1" ] || { echo skipped; return; }
  found=$(sha256sum < "$1")
  if [ "\${found%% *}" = "$2" ]; then remove "$1"; else echo skipped; fi
}
remove_empty() { if rmdir -- "$1"; then echo done; else echo skipped; fi; }`;

/** Returns the lines of the script for one step. */
function linesOf(
  { action }: Step,
  previous: Step | undefined,
  key: KeyStep | undefined,
  context: StepContext,
): string[] {
  switch (action.kind) {
    case 'directory':
      return [commandLine(['directories', action.path]), 'echo done'];
    case 'file':
      return [put(action, dirname(action.path))];
    case 'secret-file': {
      const directory = dirname(action.path);
      const exists = previous?.action.kind === 'secret-file' && dirname(previous.action.path) === directory;
      const file = renderedFile(action, context);
      return [
        ...(exists ? [] : [commandLine(['secret_directories', action.root, directory])]),
        ...(key === undefined ? [put(file)] : putTogether([file, renderedFile(key.action, context)])),
      ];
    }
    case 'file-remove': {
      const { path, directory, sha256: digest } = action;
      if (directory) return [commandLine(['remove_empty', path])];
      return [commandLine(digest === undefined ? ['remove', path] : ['remove_unchanged', path, digest])];
    }
    default:
      return ['exit'];
  }
}

/** Returns the script for a batch. A step whose content is unavailable ends it, like one that fails. */
function scriptOf(batch: readonly Step[], keys: ReadonlyMap<string, KeyStep>, context: StepContext): string {
  const lines = batch.flatMap((step, index) => {
    try {
      return linesOf(step, batch[index - 1], keys.get(step.id), context);
    } catch {
      return ['exit'];
    }
  });
  return fileScript([FUNCTIONS, ...lines]);
}

/** Returns whether a step only changes its file: it has no gate, backup or restart record, and reads nothing first. */
const isPlain = (step: Step, context: StepContext): boolean =>
  KINDS.has(step.action.kind) &&
  step.turn === undefined &&
  !needsBackup(step, context) &&
  (step.action.kind !== 'secret-file' || (step.action.due ?? step.action.keepsGossipKey) === undefined);

/** The batches of one run. */
export class FileBatches {
  /** The file step that waits for nothing but a step of its host, by the ID of that step. */
  readonly #next = new Map<string, Step>();
  readonly #keys = new Map<string, KeyStep>();
  readonly #results = new Map<string, StepResult>();

  constructor(steps: readonly Step[]) {
    const byId = new Map(steps.map((step) => [step.id, step]));
    for (const step of steps) {
      const { needs, startAfter = [], action, host } = step;
      const [only = ''] = needs;
      if (KINDS.has(action.kind) && needs.length + startAfter.length === 1 && byId.get(only)?.host === host)
        this.#next.set(only, step);
      if (action.kind !== 'secret-file') continue;
      for (const before of needs.map((id) => byId.get(id)))
        if (
          before?.host === host &&
          before.action.kind === 'secret-file' &&
          keyPathOf(before.action.path) === action.path
        )
          this.#keys.set(before.id, { ...step, action });
    }
  }

  /** Returns the step of the key that follows a certificate's step. The certificate's step writes both, and the key's then changes nothing. */
  keyOf({ id }: Step): KeyStep | undefined {
    return this.#keys.get(id);
  }

  /** Returns the result of a step that a batch has completed; else undefined. */
  resultOf({ id }: Step): StepResult | undefined {
    return this.#results.get(id);
  }

  /**
   * Runs a step together with the file steps that follow it.
   * @returns undefined if the step cannot be batched or has failed; its own handler then runs it, and reports the cause
   * @throws errors of the connection
   */
  async run(context: StepContext): Promise<StepResult | undefined> {
    const batch: Step[] = [];
    let next: Step | undefined = context.step;
    for (; next !== undefined && isPlain(next, context); next = this.#next.get(next.id)) batch.push(next);
    if (batch.length === 0) return undefined;
    const { stdout } = await context.connection.exec(['sh', '-s'], {
      root: true,
      stdin: scriptOf(batch, this.#keys, context),
      signal: context.cutOff,
      timeoutMs: batch.length * STEP_MS,
    });
    const results = stdout.split('\n');
    for (const [index, { id }] of batch.entries()) {
      const result = results[index];
      if (result !== 'done' && result !== 'skipped') break;
      this.#results.set(id, result);
    }
    return this.resultOf(context.step);
  }
}
