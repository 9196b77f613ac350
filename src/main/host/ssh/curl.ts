import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { endpoint } from '../../../shared/values/index.js';
import { curlConfig } from '../curl-config.js';
import type { HostConnection, HttpRequest, HttpResponse } from '../types.js';
import { MAX_BODY, TooLarge } from './agent.js';

/** Additional time to download a response that may exceed the default size. */
const DOWNLOAD_MS = 120_000;
/** The status code on a line of its own, after the body. */
const TRAILER_BYTES = 4;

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
    ['write-out', '\n%{http_code}'],
    ...Object.entries(request.headers ?? {}).map(([name, value]) => ['header', `${name}: ${value}`] as const),
    // `data-binary` would read a file if the value starts with @; `data-raw` requires curl 7.43.
    ...(body === undefined ? [] : [[body.startsWith('@') ? 'data-raw' : 'data-binary', body] as const]),
  ]);
  const argv = ['curl', '-q', '-sS', '-g', '--max-time', String(Math.ceil(totalMs / 1000)), '--config', '-'];
  const result = await connection.exec(tls === undefined ? argv : [...argv, '--insecure'], {
    timeoutMs: totalMs + 5000,
    maxBytes: maxBytes + TRAILER_BYTES,
    stdin: config,
    ...(request.signal === undefined ? {} : { signal: request.signal }),
  });
  const host = connection.host.name;
  if (result.code === 127)
    throw new RaftyardError(
      'forwarding-refused',
      msg`sshd does not allow TCP forwarding, and curl is not installed on the host`,
      {
        host,
        hint: msg`Allow TCP forwarding in sshd_config (AllowTcpForwarding yes), or install curl.`,
      },
    );
  if (result.truncated) throw new TooLarge(maxBytes, host);
  if (result.code !== 0)
    throw new RaftyardError(
      'consul-api',
      msg`port ${request.port} does not respond: ${result.stderr.trim()}`,
      {
        host,
        retryable: true,
      },
    );
  const cut = result.stdout.lastIndexOf('\n');
  return { status: Number(result.stdout.slice(cut + 1)), headers: {}, body: result.stdout.slice(0, cut) };
}
