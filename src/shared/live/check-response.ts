/** Advice on how to see the response to a registrar's HTTP check, whose output has no body. */
import { commandLine } from '../shell/quote.js';
import { type Message, msg } from '../text/index.js';
import { isIpAddress, isLoopback, parseEndpoint } from '../values/index.js';

/** The names that the registrar gives its checks. Other checks may send headers or a body, which their output does not show. */
const NAMES = ['HTTP check', 'HTTPS check'];

/**
 * Consul's summary of a response has the check's own URL, whereas an error names the target of a redirect, which the container chose.
 * The output is only a claim, so it cannot make the user send a PUT or a DELETE.
 */
const SUMMARY = /^HTTP (GET|HEAD|OPTIONS|POST) (https?):\/\/([\d.a-f:[\]]+)(\/[^\s\p{C}`]*): [1-5]\d\d\b/u;

function methodOptions(method: string): string[] {
  if (method === 'GET') return [];
  return method === 'HEAD' ? ['-I'] : ['-X', method];
}

/** Returns the hint with the `curl` command that repeats a check's request; undefined if it is not the registrar's, or got no response. */
export function responseHint(check: { readonly name: string; readonly output: string }): Message | undefined {
  const [, method, scheme, target = '', path] = SUMMARY.exec(check.output) ?? [];
  if (method === undefined || !NAMES.includes(check.name)) return undefined;
  const { address = '', port } = parseEndpoint(target) ?? {};
  if (port === undefined || !isIpAddress(address) || isLoopback(address)) return undefined;
  const command = commandLine([
    'curl',
    // The check got a response, so the certificate is not what fails.
    scheme === 'https' ? '-gikL' : '-giL',
    // Older versions follow a redirect to almost any protocol.
    '--proto-redir',
    '-all,http,https',
    ...methodOptions(method),
    `${scheme}://${target}${path}`,
  ]);
  return msg`To see the response, run \`${command}\` on the container’s host.`;
}
