/** Transports for registry requests: directly from this computer, or through curl on a host. */
import { RaftyardError } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { curlConfig, type HostConnection, socketReason } from '../../../host/index.js';
import { parseHttp } from '../../../host/parse-http.js';
import { webRequest } from '../../../store/web.js';
import { type Ask, MAX_BYTES, noAnswer } from './answer.js';

/** Milliseconds for the complete response. */
const WITHIN_MS = 6000;
/** Time limit for all pages together, as a multiple of WITHIN_MS. */
const ALL_PAGES = 4;
const CURL_SECONDS = 10;
const ACCEPT = { accept: 'application/json' };

const tooLong = (url: URL): RaftyardError => noAnswer(url, msg`the response is larger than 2 MB`);
const cancelled = (cause: unknown): RaftyardError =>
  new RaftyardError('cancelled', msg`cancelled`, { cause });

async function bounded(url: URL, response: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of response.body ?? []) {
    const bytes = chunk as Uint8Array;
    size += bytes.length;
    if (size > MAX_BYTES) throw tooLong(url);
    chunks.push(bytes);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/** Returns the cause behind fetch's "fetch failed"; if all addresses failed, the cause is an AggregateError. */
function reasonOf(error: unknown): Text {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'TimeoutError') return msg`timed out waiting for a response`;
  if (error instanceof AggregateError && error.errors.length > 0) return reasonOf(error.errors[0]);
  return error.cause instanceof Error
    ? reasonOf(error.cause)
    : socketReason(error as Error & { code?: unknown });
}

/** Sends requests from this computer. */
export const fromHere =
  (signal?: AbortSignal, withinMs = WITHIN_MS, whole = AbortSignal.timeout(ALL_PAGES * withinMs)): Ask =>
  async (url, headers) => {
    const own = new AbortController();
    const limit = AbortSignal.any([
      own.signal,
      whole,
      AbortSignal.timeout(withinMs),
      ...(signal === undefined ? [] : [signal]),
    ]);
    try {
      const response = await webRequest(url.href, {
        headers: new Headers({ ...ACCEPT, ...headers }),
        signal: limit,
      });
      return {
        status: response.status,
        header: (name) => response.headers.get(name) ?? undefined,
        body: await bounded(url, response),
      };
    } catch (error) {
      if (signal?.aborted === true) throw cancelled(error);
      throw error instanceof RaftyardError ? error : noAnswer(url, reasonOf(error), error);
    } finally {
      // Stop receiving a response that is too large.
      own.abort();
    }
  };

/** Returns the last response: curl prints the headers of each, including a proxy's. */
function lastAnswer(raw: string): ReturnType<typeof parseHttp> {
  const answer = parseHttp(raw);
  return answer?.body.startsWith('HTTP/') === true ? (lastAnswer(answer.body) ?? answer) : answer;
}

/**
 * Sends requests through curl on a host. URL and login are passed on stdin, because every user on the host can read arguments. The host's
 * owner could still read them, like the login that its Docker Engine pulls with.
 */
export const throughHost =
  (connection: HostConnection, signal?: AbortSignal): Ask =>
  async (url, headers) => {
    const stop = new AbortController();
    let size = 0;
    const config = curlConfig([
      ['url', url.href],
      ...Object.entries({ ...ACCEPT, ...headers }).map(
        ([name, value]) => ['header', `${name}: ${value}`] as const,
      ),
    ]);
    const argv = ['curl', '-q', '-sS', '-g', '-i', '--proto', `=${url.protocol.slice(0, -1)}`];
    let result: Awaited<ReturnType<HostConnection['exec']>>;
    try {
      result = await connection.exec([...argv, '--max-time', String(CURL_SECONDS), '-K', '-'], {
        stdin: config,
        timeoutMs: (CURL_SECONDS + 5) * 1000,
        maxBytes: MAX_BYTES,
        signal: signal === undefined ? stop.signal : AbortSignal.any([stop.signal, signal]),
        onOutput: (text) => {
          size += text.length;
          if (size > MAX_BYTES) stop.abort();
        },
      });
    } catch (error) {
      if (signal?.aborted === true) throw cancelled(error);
      throw stop.signal.aborted ? tooLong(url) : error;
    }
    if (result.code === 127) throw noAnswer(url, msg`curl is not installed on the host`);
    const answer = result.code === 0 && !result.truncated ? lastAnswer(result.stdout) : null;
    if (answer === null) throw noAnswer(url, result.stderr.trim().slice(0, 200) || msg`no response`);
    return {
      status: answer.status,
      header: (name) => [answer.headers[name]].flat().join(', ') || undefined,
      body: answer.body,
    };
  };
