/** Repeats the request of an HTTP check, to see the response that the agent gets before it follows a redirect. */
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { CheckDefinition } from '../../shared/capabilities/registrar/labels/types.js';

export type HttpCheck = CheckDefinition & { readonly HTTP: string };

export interface CheckResponse {
  readonly status: number;
  readonly location: string | undefined;
}

export const RESPONSE_MS = 5000;

/**
 * Sends one request, and closes the connection when the headers have arrived.
 * @throws if they do not arrive in time
 */
export function requestCheck({ HTTP, Method = 'GET', Header = {} }: HttpCheck): Promise<CheckResponse> {
  const request = HTTP.startsWith('https:') ? httpsRequest : httpRequest;
  const headers = Object.fromEntries(Object.entries(Header).map(([name, values]) => [name, values.join()]));
  return new Promise((resolve, reject) => {
    const outgoing = request(HTTP, {
      method: Method,
      headers,
      agent: false,
      // The request has no secret, and the registrar lacks the certificate authorities that the agent may trust.
      rejectUnauthorized: false,
      // Like the agent, accept headers whose lines end without CR, as those of CGI programs often do.
      insecureHTTPParser: true,
    });
    // The socket's own timeout would begin again with each byte.
    const deadline = setTimeout(
      () => outgoing.destroy(new Error(`no response within ${RESPONSE_MS / 1000} s`)),
      RESPONSE_MS,
    );
    outgoing.on('response', (response) => {
      resolve({ status: response.statusCode ?? 0, location: response.headers.location });
      response.destroy();
    });
    outgoing.on('error', reject).on('close', () => {
      clearTimeout(deadline);
      reject(new Error('the connection was closed'));
    });
    outgoing.end();
  });
}
