/** Connects to an address, directly or through a proxy. Loaded only when it is needed. */
import { type ClientRequest, Agent as HttpAgent, type IncomingMessage } from 'node:http';
import { type AgentOptions, Agent as HttpsAgent } from 'node:https';
import { Socket } from 'node:net';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { basicHeader, ProxyError, type WebProxy } from './proxy.js';

/** Less than a request waits for its response, so that the error can name the proxy. */
const OPENING_MS = 9000;

/** What the agents of both libraries have in common. */
type ProxyAgent = HttpAgent &
  Pick<HttpsProxyAgent<string>, 'connectOpts'> & {
    connect(request: ClientRequest, options: object): Promise<Socket>;
  };

/** Makes an agent fail with {@link ProxyError} until the proxy has let a connection through. */
function guarded(agent: ProxyAgent, proxy: string): HttpAgent {
  const [connect, destroy] = [agent.connect.bind(agent), agent.destroy.bind(agent)];
  const openings = new Set<AbortController>();
  agent.connect = async (request, options) => {
    const opening = new AbortController();
    const timer = setTimeout(() => opening.abort(new Error('the proxy does not respond')), OPENING_MS);
    openings.add(opening);
    Object.assign(agent.connectOpts, { signal: opening.signal });
    request.once('proxyConnect', ({ statusCode = 200 }) => {
      // The library would pass the proxy's answer on as if the verified server had sent it.
      if (statusCode !== 200) throw new ProxyError(proxy, statusCode);
    });
    try {
      return await connect(request, options);
    } catch (error) {
      opening.abort(error);
      const { reason } = opening.signal;
      // Node's pool serves its next request only when a socket closes, and not when none could be opened.
      const failed = new Socket().on('error', () => undefined);
      failed._write = failed._writev = () => undefined;
      setImmediate(() =>
        failed.destroy(reason instanceof ProxyError ? reason : new ProxyError(proxy, undefined, reason)),
      );
      return failed;
    } finally {
      clearTimeout(timer);
      openings.delete(opening);
    }
  };
  agent.destroy = () => {
    for (const opening of openings) opening.abort();
    destroy();
  };
  return agent;
}

/**
 * Returns the agent for requests to an address. With a proxy, HTTPS goes through a tunnel, and plain HTTP to the proxy itself.
 * @param proxy its login is read for each request
 */
export function agentFor(url: URL, proxy: WebProxy | undefined, given: AgentOptions = {}): HttpAgent {
  // Explicit, so that NODE_TLS_REJECT_UNAUTHORIZED has no effect.
  const options = { ...given, rejectUnauthorized: true };
  const isHttps = url.protocol === 'https:';
  if (proxy === undefined) return isHttps ? new HttpsAgent(options) : new HttpAgent(options);
  const headers = () => basicHeader('proxy-authorization', proxy.login);
  const { maxSockets, keepAlive, ...tls } = options;
  // These options apply to the proxy, which must not be shown the client certificate of a tunnel.
  const agent = isHttps
    ? new HttpsProxyAgent(proxy.origin, { headers, maxSockets, keepAlive, rejectUnauthorized: true })
    : new HttpProxyAgent(proxy.origin, { ...options, headers });
  if (isHttps) Object.assign(agent.options, tls);
  agent.protocol = url.protocol;
  return guarded(agent, proxy.origin);
}

/** Waits for the head of the response. @throws ProxyError, the signal's reason, and the errors of Node's client */
export function responseTo(
  request: ClientRequest,
  proxy: WebProxy | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    // A request reports its abort only once it has a socket, which a proxy may never give it.
    const abort = (): void => reject(signal.reason);
    signal.addEventListener('abort', abort, { once: true });
    request.on('error', reject).once('close', () => {
      signal.removeEventListener('abort', abort);
      // After `101 Switching Protocols`, Node closes the request without a response or an error.
      reject(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
    });
    request.on('response', (response) => {
      if (proxy === undefined || response.statusCode !== 407) return resolve(response);
      reject(new ProxyError(proxy.origin, 407));
      request.destroy();
    });
  });
}
