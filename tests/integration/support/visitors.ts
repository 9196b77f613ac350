/** Visitors of a site over HTTPS. They keep their connections, verify the certificate, and never repeat a request. */
import { once } from 'node:events';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { pause } from '../../../src/main/lib/wait.js';

const VISITORS = 4;
const PAUSE_MS = 20;
const TIMEOUT_MS = 30_000;

export interface Site {
  readonly address: string;
  readonly domain: string;
  /** The certificate of the authority that the visitors trust. */
  readonly ca: string;
}

export interface Visit {
  readonly method: 'GET' | 'POST';
  /** The page if the status was 200; otherwise the status or the error. */
  readonly answer: string;
  readonly reusedConnection: boolean;
}

/** A POST sends the word `order`. */
export async function visit(site: Site, method: Visit['method'], agent?: Agent): Promise<Visit> {
  const { address, domain, ca } = site;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const sent = request({ host: address, headers: { host: domain }, ca, method, agent, signal });
  try {
    const [response] = await once(sent.end(method === 'POST' ? 'order' : undefined), 'response');
    const page = await text(response);
    const answer = response.statusCode === 200 ? page : `status ${response.statusCode}`;
    return { method, answer, reusedConnection: sent.reusedSocket };
  } catch (error) {
    return { method, answer: String(error), reusedConnection: sent.reusedSocket };
  }
}

/** Sends GET and POST in turn while `work` runs. */
export async function underVisits<T>(
  site: Site,
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly visits: readonly Visit[] }> {
  const visits: Visit[] = [];
  let isOver = false;
  const visitor = async (): Promise<void> => {
    const agent = new Agent({ keepAlive: true });
    while (!isOver) {
      visits.push(await visit(site, 'GET', agent), await visit(site, 'POST', agent));
      await pause(PAUSE_MS);
    }
    agent.destroy();
  };
  const visitors = Array.from({ length: VISITORS }, visitor);
  const [result] = await Promise.all([work().finally(() => (isOver = true)), ...visitors]);
  return { result, visits };
}
