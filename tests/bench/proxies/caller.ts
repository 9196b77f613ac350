/** Runs in a container as `node caller.mjs FILE`, where the file has a {@link Plan}. Prints a line for each attempt, and finishes them on SIGTERM. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

export interface Caller {
  readonly title: string;
  readonly url: string;
  /** It looks the name up and connects for each request, instead of using fetch's pool of connections. */
  readonly reconnects?: boolean;
}

export interface Plan {
  readonly callers: readonly Caller[];
  readonly timeoutMs: number;
}

export interface Attempt {
  /** The caller's title. */
  readonly caller: string;
  readonly method: string;
  /** When it began, in milliseconds since 1970. */
  readonly at: number;
  readonly ms: number;
  /** The host that answered. A failed attempt has an error instead. */
  readonly host?: string;
  readonly error?: string;
}

interface Answer {
  readonly status: number;
  readonly page: string;
}

const EVERY_MS = 100;
/** It also ends if the benchmark was killed. */
const LONGEST_MS = 60 * 60_000;

const { callers, timeoutMs }: Plan = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8'));

async function send({ url, reconnects }: Caller, method: string): Promise<Answer> {
  const body = method === 'POST' ? 'an order' : null;
  const signal = AbortSignal.timeout(timeoutMs);
  if (reconnects) {
    const [response] = await once(request(url, { method, signal, agent: false }).end(body), 'response');
    return { status: response.statusCode, page: await text(response) };
  }
  const response = await fetch(url, { method, body, signal });
  return { status: response.status, page: await response.text() };
}

async function attempt(caller: Caller, method: string): Promise<void> {
  const at = Date.now();
  const outcome = await send(caller, method).then(
    ({ status, page }) => (status === 200 ? { host: page } : { error: `status ${status}` }),
    (error: Error) => ({ error: String(error.cause ?? error) }),
  );
  const line: Attempt = { caller: caller.title, method, at, ms: Date.now() - at, ...outcome };
  console.log(JSON.stringify(line));
}

// A proxy that alternates between two hosts would send every POST to the same one if the methods alternated too.
const METHODS = ['GET', 'GET', 'POST', 'POST'];
let tick = 0;
const timer = setInterval(() => {
  const method = METHODS[tick++ % METHODS.length] ?? 'GET';
  for (const caller of callers) void attempt(caller, method);
}, EVERY_MS);
const stop = () => clearInterval(timer);
setTimeout(stop, LONGEST_MS).unref();
process.on('SIGTERM', stop);
