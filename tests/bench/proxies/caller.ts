/** Runs in a container as `node caller.mjs URL…`. Calls each URL through fetch's pool of connections, and prints a line for each attempt. */

export interface Attempt {
  readonly url: string;
  readonly method: string;
  /** When it began, in milliseconds since 1970. */
  readonly at: number;
  readonly ms: number;
  /** The host that answered. A failed attempt has an error instead. */
  readonly host?: string;
  readonly error?: string;
}

const EVERY_MS = 100;
const TIMEOUT_MS = 5000;
/** It also ends if the benchmark was killed. */
const LONGEST_MS = 60 * 60_000;

async function request(url: string, method: string): Promise<Pick<Attempt, 'host' | 'error'>> {
  try {
    const body = method === 'POST' ? 'an order' : null;
    const response = await fetch(url, { method, body, signal: AbortSignal.timeout(TIMEOUT_MS) });
    const text = await response.text();
    return response.ok ? { host: text } : { error: `status ${response.status}` };
  } catch (error) {
    return { error: String((error as Error).cause ?? error) };
  }
}

async function attempt(url: string, method: string): Promise<void> {
  const at = Date.now();
  const outcome = await request(url, method);
  console.log(JSON.stringify({ url, method, at, ms: Date.now() - at, ...outcome } satisfies Attempt));
}

// A proxy that alternates between two hosts would send every POST to the same one if the methods alternated too.
const METHODS = ['GET', 'GET', 'POST', 'POST'];
let tick = 0;
const timer = setInterval(() => {
  const method = METHODS[tick++ % METHODS.length] ?? 'GET';
  for (const url of process.argv.slice(2)) void attempt(url, method);
}, EVERY_MS);
setTimeout(() => clearInterval(timer), LONGEST_MS);
