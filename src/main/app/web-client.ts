/** Requests through Chromium's network stack, which uses the system's proxy and certificate store. */
import type { Readable } from 'node:stream';
import { net, session } from 'electron';
import { setSystemProxy } from '../store/proxy.js';
import { setWebClient, type WebClient } from '../store/web.js';
import { type ReceivedHeaders, responseOf } from '../store/web-messages.js';

const webSession = () => session.fromPartition('web-requests', { cache: false });

/** Uses `net.request`, on which `net.fetch` is built: `net.fetch` fails on a manual redirect instead of returning it. */
const systemWebClient: WebClient = async (url, { method = 'GET', headers, body, signal }) => {
  // Buffer the body: S3 requires Content-Length, which Electron sends only for a body held in memory.
  const bytes = body === undefined ? undefined : Buffer.from(await body.arrayBuffer());
  signal.throwIfAborted();
  return await new Promise<Response>((resolve, reject) => {
    const request = net.request({
      url,
      method,
      session: webSession(),
      credentials: 'omit',
      redirect: 'manual',
    });
    for (const [name, value] of headers) request.setHeader(name, value);
    let content: Readable | undefined;
    const abort = (): void => {
      reject(signal.reason);
      content?.destroy(signal.reason as Error);
      request.abort();
    };
    const answer = (status: number, received: ReceivedHeaders): void => {
      try {
        resolve(responseOf(status, received, content));
      } catch (error) {
        // A status or header that HTTP does not allow.
        reject(error);
        request.abort();
      }
    };
    signal.addEventListener('abort', abort, { once: true });
    request.on('error', reject);
    request.on('redirect', (status, _method, _to, received) => {
      answer(status, received);
      request.abort();
    });
    request.on('response', (response) => {
      // Electron's response is a Readable, although its type does not say so.
      content = response as unknown as Readable;
      content.on('error', reject).once('close', () => signal.removeEventListener('abort', abort));
      answer(response.statusCode, response.headers);
    });
    request.end(bytes);
  });
};

export function useSystemNetwork(): void {
  setWebClient(systemWebClient);
  setSystemProxy((address) => webSession().resolveProxy(address));
}
