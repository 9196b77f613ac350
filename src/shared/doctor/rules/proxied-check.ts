/** Recognizes a failing HTTP check that its agent sends through a proxy. */

import type { ObservedCheck } from '../../live/index.js';
import { ifManaged, msg, offering, suggest } from '../../text/index.js';
import { proxyVariable } from '../../values/proxy.js';
import type { Case } from './case.js';

/** The scheme and host in Consul's summary of a response, or in Go's error. */
const ASKED = /^(?:HTTP [A-Z]+ |[A-Z][a-z]+ "?)(https?:\/\/)(?:[^\s/]*@)?([^\s/?"]*[^\s/?":])/;

export function proxiedCheck({ agents }: Case, { node, output }: ObservedCheck) {
  const [, scheme, host] = ASKED.exec(output) ?? [];
  const { variables = [], exempt = [] } = agents.find((one) => one.node === node)?.runtime?.proxy ?? {};
  const variable = proxyVariable(`${scheme}${host}`, {
    ...Object.fromEntries(variables.map((name) => [name, 'set'])),
    NO_PROXY: exempt.join(),
  });
  const isUnreachable = /^\w+ \S+: proxyconnect /.test(output);
  // A response over HTTPS has passed through the proxy's tunnel, so it is the service's own.
  const isOfService = scheme === 'https://' && output.startsWith('HTTP ');
  if (host === undefined || isOfService || (variable === undefined && !isUnreachable)) return undefined;
  return {
    code: 'check-misdirected' as const,
    ...(!isUnreachable && { likely: true as const }),
    message: (what: string, nodes: readonly string[]) =>
      isUnreachable
        ? msg`the check of ${what} on ${nodes} goes through a proxy that its agent cannot reach`
        : msg`the check of ${what} on ${nodes} goes through the proxy in its agent’s ${variable ?? ''}, and fails`,
    next: ifManaged(
      offering(
        msg`Add ${host} to NO_PROXY in the host’s runtime.env, and apply the document${suggest('apply')}.`,
        'hosts',
      ),
      msg`Add ${host} to NO_PROXY in the agent’s environment, then restart the agent.`,
    ),
  };
}
