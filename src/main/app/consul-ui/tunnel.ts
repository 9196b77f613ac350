/** Serves the UI to the system's browser: a local loopback server that only the browser we opened can use. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { toEnvelope } from '../../../shared/errors.js';
import { english, msg, type Text } from '../../../shared/text/index.js';
import { answerHeaders, checkRequest, hasBody, type Upstream } from './request.js';

/**
 * Returns whether the program at the other end of a loopback connection runs as the current user. Linux lists the owner of each socket
 * (field `uid` of /proc/net/tcp, https://docs.kernel.org/networking/proc_net_tcp.html); the check is needed there because every user can
 * read the URL in the browser's arguments. On other systems the result is always true: see {@link mayOpenTunnel}.
 */
export function isOwnPeer({ localPort, remotePort }: Pick<Socket, 'localPort' | 'remotePort'>): boolean {
  const uid = process.getuid?.();
  if (process.platform !== 'linux' || uid === undefined) return true;
  const port = (number = 0): string => `:${number.toString(16).toUpperCase().padStart(4, '0')}`;
  const owners = ['/proc/net/tcp', '/proc/net/tcp6'].flatMap((path) => {
    try {
      return readFileSync(path, 'latin1')
        .split('\n')
        .map((line) => line.trim().split(/\s+/))
        .filter(([, from = '', to = '']) => from.endsWith(port(remotePort)) && to.endsWith(port(localPort)))
        .map((fields) => Number(fields[7]));
    } catch {
      // A kernel without IPv6 has no second file.
      return [];
    }
  });
  return owners.length > 0 && owners.every((owner) => owner === uid);
}

/** Returns whether a tunnel may be opened. Where {@link isOwnPeer} cannot refuse other users, the user is asked first. */
export async function mayOpenTunnel(
  confirm: (risk: Text) => Promise<boolean>,
  platform = process.platform,
): Promise<boolean> {
  if (platform === 'linux') return true;
  return await confirm(
    platform === 'darwin'
      ? msg`On this system, Raftyard cannot tell your browser from other users’ programs. Any server on 127.0.0.1 that the browser visits gets the tunnel’s cookie, and can then read the cluster, including its keys.`
      : msg`On this system, Raftyard cannot tell your browser from other users’ programs. An administrator can take the link from the browser’s arguments, and then read the cluster, including its keys.`,
  );
}

/** An unused tunnel closes automatically after this time. */
const IDLE_MS = 30 * 60_000;
const COOKIE = 'raftyard-tunnel';

/** Returns whether two secrets are equal, in constant time. */
export function same(a: string, b: string): boolean {
  const left = Buffer.from(a);
  const right = Buffer.from(b);
  return left.length === right.length && timingSafeEqual(left, right);
}

export interface TunnelRequest {
  readonly url: string;
  readonly host: string | undefined;
  readonly cookie: string | undefined;
}
export type Admission = { readonly enter: string } | { readonly pass: true } | { readonly refuse: number };

/**
 * Returns a unique host name for each tunnel: cookies ignore ports, so any other server on the same name would receive this one's. Safari
 * does not resolve names below localhost (https://bugs.webkit.org/show_bug.cgi?id=21898).
 */
export const tunnelName = (platform = process.platform): string =>
  platform === 'darwin' ? '127.0.0.1' : `consul-${randomBytes(8).toString('hex')}.localhost`;

/**
 * Decides whether a request is admitted: the first one with the token receives a cookie, all others need that cookie. The Host header must
 * be ours, to prevent DNS rebinding.
 *
 * @param host name and port of this tunnel
 */
export function admit(
  request: TunnelRequest,
  host: string,
  token: { readonly value: string; used: boolean },
  session: string,
): Admission {
  if (request.host !== host) return { refuse: 421 };
  if (!request.url.startsWith('/') || !URL.canParse(`http://${host}${request.url}`)) return { refuse: 400 };
  const url = new URL(`http://${host}${request.url}`);
  const given = url.searchParams.get('token');
  if (given !== null && url.pathname === '/enter') {
    if (token.used || !same(given, token.value)) return { refuse: 403 };
    token.used = true;
    return { enter: session };
  }
  const cookies = (request.cookie ?? '').split(/;\s*/);
  return cookies.some((cookie) => same(cookie, `${COOKIE}=${session}`)) ? { pass: true } : { refuse: 403 };
}

/** Listens on both loopback addresses with the same port: browsers resolve names below localhost to either. */
async function listening(handler: RequestListener): Promise<{ servers: Server[]; port: number }> {
  const listen = async (port: number, address: string): Promise<Server> => {
    const server = createServer(handler);
    // Connections from other users' programs are closed before anything is read.
    server.on('connection', (socket) => {
      if (!isOwnPeer(socket)) socket.destroy();
    });
    server.listen(port, address);
    await once(server, 'listening');
    return server;
  };
  for (;;) {
    const first = await listen(0, '127.0.0.1');
    const { port } = first.address() as AddressInfo;
    try {
      return { servers: [first, await listen(port, '::1')], port };
    } catch (error) {
      // Without IPv6, no other program can listen there either.
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') return { servers: [first], port };
      first.close();
    }
  }
}

function end(servers: readonly Server[]): void {
  for (const server of servers) {
    server.closeAllConnections();
    server.close();
  }
}

export class Tunnel {
  readonly #ask: (request: Upstream, signal: AbortSignal) => Promise<IncomingMessage>;
  readonly #say: (text: Text) => string;
  #servers: readonly Server[] = [];
  #idle: NodeJS.Timeout | undefined;
  #closed = 0;

  /** @param say renders messages in the user's language */
  constructor(
    ask: (request: Upstream, signal: AbortSignal) => Promise<IncomingMessage>,
    say: (text: Text) => string = english,
  ) {
    this.#ask = ask;
    this.#say = say;
  }

  /** Returns a single-use URL; each call creates a new tunnel and closes the previous one. */
  async open(): Promise<string> {
    this.close();
    const token = { value: randomBytes(32).toString('base64url'), used: false };
    const session = randomBytes(32).toString('base64url');
    const name = tunnelName();
    const closed = this.#closed;
    let host = name;
    const { servers, port } = await listening((request, response) => {
      this.#touch();
      const admission = admit(
        { url: request.url ?? '/', host: request.headers.host, cookie: request.headers.cookie },
        host,
        token,
        session,
      );
      if ('refuse' in admission) response.writeHead(admission.refuse).end();
      else if ('enter' in admission)
        response
          .writeHead(303, {
            location: '/ui/',
            'set-cookie': `${COOKIE}=${admission.enter}; HttpOnly; SameSite=Strict; Path=/`,
            'referrer-policy': 'no-referrer',
          })
          .end();
      else void this.#pass(request, response, host);
    });
    host = `${name}:${port}`;
    if (closed !== this.#closed) end(servers);
    else this.#servers = servers;
    this.#touch();
    return `http://${host}/enter?token=${token.value}`;
  }

  close(): void {
    clearTimeout(this.#idle);
    this.#closed += 1;
    end(this.#servers);
    this.#servers = [];
  }

  #touch(): void {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.close(), IDLE_MS);
    this.#idle.unref();
  }

  async #pass(request: IncomingMessage, response: ServerResponse, host: string): Promise<void> {
    const headers = Object.entries(request.headers).flatMap(([name, value]): [string, string][] =>
      typeof value === 'string' ? [[name, value]] : [],
    );
    const url = `http://${host}${request.url ?? '/'}`;
    const verdict = checkRequest({ url, method: request.method ?? 'GET', headers }, host, false);
    if ('refuse' in verdict) {
      response
        .writeHead(verdict.refuse, { 'content-type': 'text/plain; charset=utf-8' })
        .end(this.#say(verdict.why));
      return;
    }
    const abort = new AbortController();
    response.once('close', () => abort.abort());
    try {
      // The UI asks for its permissions with a POST.
      const body = verdict.pass.method === 'GET' ? {} : { body: await readText(request) };
      const answer = await this.#ask({ ...verdict.pass, ...body }, abort.signal);
      response.writeHead(answer.statusCode ?? 502, Object.fromEntries(answerHeaders(answer.headers)));
      if (hasBody(answer.statusCode ?? 502)) await pipeline(answer, response);
      else response.end();
    } catch (error) {
      if (!response.headersSent) response.writeHead(503, { 'content-type': 'text/plain; charset=utf-8' });
      response.end(this.#say(toEnvelope(error).message));
    }
  }
}
