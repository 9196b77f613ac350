/** One GET from this computer, of which only the head of the response is read. */
import { lookup } from 'node:dns';
import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import type { LookupFunction } from 'node:net';
import tls, { TLSSocket } from 'node:tls';
import { isGlobalAddress, isIpAddress } from '../../../shared/values/address.js';
import { locationIn, TOLERANT_PARSER } from '../../../shared/values/redirects.js';
import { systemCas } from '../../host/address/tls.js';
import { ProxyError, proxyFor } from '../../store/proxy.js';
import { agentFor, responseTo } from '../../store/web-agent.js';

export interface Head {
  readonly status: number;
  readonly location: string | undefined;
  readonly cookies: readonly string[];
  /** Milliseconds since the epoch. */
  readonly certificate?: { readonly starts: number; readonly ends: number };
}

/** The address may be local or private, and was not requested. */
export class NotPublic extends Error {}

function readExtraCas(file: string): string[] {
  try {
    return [readFileSync(file, 'utf8')];
  } catch {
    // Node warns of an unreadable file at its start, and trusts less.
    return [];
  }
}

/** Parsing the CAs is slow. */
let trusted: { readonly file: string | undefined; readonly context: tls.SecureContext } | undefined;

/** Returns Node's CAs, those of the system, and those of NODE_EXTRA_CA_CERTS. */
function secureContext(): tls.SecureContext {
  const file = process.env['NODE_EXTRA_CA_CERTS'];
  if (trusted === undefined || trusted.file !== file) {
    const ca = [...systemCas(), ...(file ? readExtraCas(file) : [])];
    trusted = { file, context: tls.createSecureContext({ ca }) };
  }
  return trusted.context;
}

/** Judges the addresses that the connection will use, because a second lookup could give others. */
const publicLookup: LookupFunction = (hostname, options, done) =>
  lookup(hostname, { ...options, all: true }, (error, found) => {
    const isPublic = error === null && found.every(({ address }) => isGlobalAddress(address));
    done(isPublic ? null : (error ?? new NotPublic()), found);
  });

export interface RequestOptions {
  readonly signal: AbortSignal;
  readonly cookie: string;
  readonly isOnlyPublic: boolean;
}

const HEADERS = { 'user-agent': 'Raftyard', accept: 'text/html, */*' };

/** @throws NotPublic, ProxyError, RaftyardError for an unusable proxy, and the errors of Node's client */
export async function requestHead(url: URL, { signal, cookie, isOnlyPublic }: RequestOptions): Promise<Head> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (isOnlyPublic && isIpAddress(host) && !isGlobalAddress(host)) throw new NotPublic();
  const proxy = await proxyFor(url.href);
  // A proxy resolves the name itself, perhaps to an address of this computer's networks.
  if (isOnlyPublic && proxy !== undefined) throw new NotPublic();
  const isHttps = url.protocol === 'https:';
  const usesTls = isHttps || proxy?.origin.startsWith('https:');
  const agent = agentFor(url, proxy, {
    ...(usesTls && { secureContext: secureContext() }),
    ...(isOnlyPublic && { lookup: publicLookup, autoSelectFamily: true }),
  });
  const headers = { ...HEADERS, ...(cookie && { cookie }) };
  const request = httpRequest(url, { agent, signal, headers, ...TOLERANT_PARSER });
  let isTunnelOpen = false;
  request.once('proxyConnect', () => {
    isTunnelOpen = isHttps;
  });
  try {
    const { statusCode = 0, headers, socket } = await responseTo(request.end(), proxy, signal);
    const peer = isHttps && socket instanceof TLSSocket && socket.getPeerCertificate();
    return {
      status: statusCode,
      location: locationIn(headers),
      cookies: headers['set-cookie'] ?? [],
      ...(peer && { certificate: { starts: Date.parse(peer.valid_from), ends: Date.parse(peer.valid_to) } }),
    };
  } catch (error) {
    // Outside a tunnel, the silence of the proxy looks the same as that of the site.
    const mayBeOfProxy = proxy !== undefined && !isTunnelOpen && !(error instanceof ProxyError);
    throw mayBeOfProxy ? new ProxyError(proxy.origin, undefined) : error;
  } finally {
    request.destroy();
    agent.destroy();
  }
}
