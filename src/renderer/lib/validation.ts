/** Validates large documents in a worker, so that the window stays responsive. */
import { type DocumentModel, readModel } from '../../shared/topology/index.js';

export interface ValidationRequest {
  readonly text: string;
  /** Whether the values and the draft are needed too. Receiving them takes time. */
  readonly whole: boolean;
}

export type Validated = Omit<DocumentModel, 'value' | 'draft'> & Partial<DocumentModel>;

interface Job extends ValidationRequest {
  done(result: Validated): void;
}

/** The worker starts after the edit is drawn: on a small computer, the two would compete for the processor. */
const DELAY_MS = 250;

let delay: ReturnType<typeof setTimeout> | undefined;
let worker: Worker | undefined;
let running: Job | undefined;
let waiting: Job | undefined;

function finish(result: (job: Job) => Validated): void {
  const job = running;
  running = undefined;
  if (waiting !== undefined) startWaiting();
  else job?.done(result(job));
}

function startWaiting(): void {
  const job = waiting;
  if (job === undefined || running !== undefined || delay !== undefined) return;
  [running, waiting] = [job, undefined];
  if (worker === undefined) {
    worker = new Worker(new URL('./validation.worker.ts', import.meta.url), { type: 'module' });
    worker.addEventListener('message', (event: MessageEvent<Validated>) => finish(() => event.data));
    // The document must be validated even if that blocks the window.
    worker.addEventListener('error', () => {
      worker?.terminate();
      worker = undefined;
      finish(({ text }) => readModel(text));
    });
  }
  worker.postMessage({ text: job.text, whole: job.whole } satisfies ValidationRequest);
}

/** Validates a text. `done` is not called if another text is requested before the result arrives. */
export function validateLater(request: ValidationRequest, done: Job['done']): void {
  waiting = { ...request, done };
  clearTimeout(delay);
  delay = setTimeout(() => {
    delay = undefined;
    startWaiting();
  }, DELAY_MS);
}
