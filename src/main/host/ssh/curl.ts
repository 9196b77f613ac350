import { RaftyardError } from '../../../shared/errors.js';
import { keepCase, msg } from '../../../shared/text/index.js';
import { endpoint } from '../../../shared/values/index.js';
import { curlConfig } from '../curl-config.js';
import { parseHttp } from '../parse-http.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../types.js';
import { MAX_BODY, TooLarge } from './agent.js';

/** Additional time to download a response that may exceed the default size. */
const DOWNLOAD_MS = 120_000;
const MAX_HEADER_BYTES = 16 * 1024;
/** curl's exit codes for options that it cannot read; it has then sent nothing. */
const BAD_CONFIG = [2, 26];

/**
 * Sends an HTTP request with the host's own curl, if sshd forwards no TCP. Address, headers and body go through standard input, because the
 * headers carry tokens. The login's `.curlrc` and proxy settings are ignored.
 * @param tls selects HTTPS, with these options of curl; the caller must have verified who listens on the port
 * @throws RaftyardError forwarding-refused without curl; consul-api if the port does not answer, or the response is too large
 */
export async function curlRequest(
  connection: Pick<HostConnection, 'host' | 'exec'>,
  request: HttpRequest,
  tls?: readonly (readonly [string, string])[],
): Promise<HttpResponse> {
  const timeoutMs = request.timeoutMs ?? 10_000;
  const { body, maxBytes = MAX_BODY } = request;
  const totalMs = timeoutMs + (maxBytes > MAX_BODY ? DOWNLOAD_MS : 0);
  const config = curlConfig([
    [
      'url',
      `${tls === undefined ? 'http' : 'https'}://${endpoint(request.address ?? '127.0.0.1', request.port)}${request.path}`,
    ],
    ['request', request.method],
    ...(tls ?? []),
    ['noproxy', '*'],
    // Gives up after `timeoutMs` without data, however long the download may take.
    ['speed-limit', '1'],
    ['speed-time', String(Math.ceil(timeoutMs / 1000))],
    ...Object.entries(request.headers ?? {}).map(([name, value]) => ['header', `${name}: ${value}`] as const),
    // `data-binary` would read a file if the value starts with @; `data-raw` requires curl 7.43.
    ...(body === undefined ? [] : [[body.startsWith('@') ? 'data-raw' : 'data-binary', body] as const]),
  ]);
  const argv = ['curl', '-q', '-sSi', '-g', '--max-time', String(Math.ceil(totalMs / 1000)), '--config', '-'];
  const result = await connection.exec(tls === undefined ? argv : [...argv, '--insecure'], {
    timeoutMs: totalMs + 5000,
    maxBytes: maxBytes + MAX_HEADER_BYTES,
    stdin: config,
    signal: request.signal,
  });
  const host = connection.host.name;
  if (result.code === 127)
    throw new RaftyardError(
      'forwarding-refused',
      keepCase(msg`sshd does not allow TCP forwarding, and curl is not installed on the host`),
      {
        host,
        hint: msg`Allow TCP forwarding in sshd_config (AllowTcpForwarding yes), or install curl.`,
      },
    );
  if (body !== undefined && BAD_CONFIG.includes(result.code))
    throw new RaftyardError(
      'forwarding-refused',
      msg`the host’s curl cannot send this request; it may be too large`,
      {
        host,
        hint: msg`Allow TCP forwarding in sshd_config (AllowTcpForwarding yes), or install bash.`,
      },
    );
  const response = parseHttp(result.stdout);
  if (result.truncated || Buffer.byteLength(response?.body ?? '') > maxBytes)
    throw new TooLarge(maxBytes, host);
  if (result.code !== 0 || response === null)
    throw new RaftyardError(
      'consul-api',
      msg`port ${request.port} does not respond: ${result.stderr.trim()}`,
      {
        host,
        retryable: true,
      },
    );
  return withoutIndex(response);
}

/** Without an index, watchers poll: each blocking query would hold one of sshd's few sessions. */
export function withoutIndex(response: HttpResponse): HttpResponse {
  const { 'x-consul-index': _index, ...headers } = response.headers;
  return { ...response, headers };
}
