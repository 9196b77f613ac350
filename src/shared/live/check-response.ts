/** Advice on a failing HTTP check: the label that it needs, and how to see its response, whose body is not shown. */
import { commandLine } from '../shell/quote.js';
import { type Message, msg } from '../text/index.js';
import { type CheckRemedy, checkRemedy, parseHttpCheckName } from '../values/check-remedy.js';
import { isIpAddress, isLoopback, parseEndpoint } from '../values/index.js';

interface FailingCheck {
  readonly name: string;
  readonly output: string;
}

const REMEDIES: Readonly<Record<CheckRemedy, Message>> = {
  'set-host': msg`If the application demands its public host name or HTTPS, give its container the label SERVICE_CHECK_HTTP_HOST with that name, such as shop.example.`,
  'change-path': msg`The application redirects its check. If that leads to HTTPS, make it trust the header X-Forwarded-Proto. Otherwise, give the check a path that answers 200.`,
};

/** Returns what to change in a container's labels; undefined if the check is not the registrar's, or its output calls for nothing. */
export function labelHint({ name, output }: FailingCheck): Message | undefined {
  const form = parseHttpCheckName(name);
  const remedy = form && checkRemedy(output, { isHttps: form.isHttps, hasHost: form.host !== undefined });
  return remedy && REMEDIES[remedy];
}

/**
 * Consul's summary of a response has the check's own URL, whereas an error names the target of a redirect, which the container chose.
 * The output is only a claim, so it cannot make the user send a PUT or a DELETE.
 */
const SUMMARY = /^HTTP (GET|HEAD|OPTIONS|POST) (https?):\/\/([\d.a-f:[\]]+)(\/[^\s\p{C}`]*): [1-5]\d\d\b/u;

function methodOptions(method: string): string[] {
  if (method === 'GET') return [];
  return method === 'HEAD' ? ['-I'] : ['-X', method];
}

/** Returns the options with which `curl` sends the headers of a check, or else follows redirects as it does. */
function requestOptions(scheme: string | undefined, host: string | undefined): string[] {
  // The check got a response, so the certificate is not what fails.
  const flags = scheme === 'https' ? '-gik' : '-gi';
  if (host !== undefined) return [flags, '-H', `Host: ${host}`, '-H', 'X-Forwarded-Proto: https'];
  // Older versions follow a redirect to almost any protocol.
  return [`${flags}L`, '--proto-redir', '-all,http,https'];
}

/**
 * Returns the hint with the `curl` command that repeats a check's request; undefined if it got no response, or is not the registrar's.
 * Other checks may send headers or a body, which their output does not show.
 */
export function responseHint(check: FailingCheck): Message | undefined {
  const [, method, scheme, target = '', path] = SUMMARY.exec(check.output) ?? [];
  const form = parseHttpCheckName(check.name);
  if (method === undefined || form === undefined) return undefined;
  const { address = '', port } = parseEndpoint(target) ?? {};
  if (port === undefined || !isIpAddress(address) || isLoopback(address)) return undefined;
  const command = commandLine([
    'curl',
    ...requestOptions(scheme, form.host),
    ...methodOptions(method),
    `${scheme}://${target}${path}`,
  ]);
  return msg`To see the response, run \`${command}\` on the container’s host.`;
}

/** Returns {@link labelHint} and {@link responseHint} as one hint. */
export function checkHint(check: FailingCheck): Message | undefined {
  const [label, response] = [labelHint(check), responseHint(check)];
  return label && response ? msg`${label} ${response}` : (label ?? response);
}

export const hasResponse = ({
  status,
  output,
}: {
  readonly status: string;
  readonly output: string;
}): boolean => status !== 'passing' && /^HTTP \S+ \S+ \d{3}\b/.test(output);

export const FULL_OUTPUT = msg`Raftyard omits the body of the response, which may contain secrets. Read it in the Consul UI, or at /v1/agent/checks of the instance’s agent.`;
