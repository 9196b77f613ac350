/** Judges a name by what DNS gives applications, which can be less than the user's token reads. Pure. */
import { type Message, msg, type Text } from '../text/index.js';
import { type DnsAccess, type DnsVerdict, instanceKey, type LookupResult, type Reason } from './lookup.js';

export interface DnsEvidence extends Pick<LookupResult, 'name' | 'question' | 'settings' | 'instances'> {
  readonly dns: Pick<LookupResult['dns'], 'replies' | 'unavailable'>;
  /** The queried agent. */
  readonly node: string;
  /** null if the agent has no ACLs. */
  readonly acl: DnsAccess | null;
  /** The instances that the leader has as healthy, but not the server that answers DNS, by {@link instanceKey}. */
  readonly outdated: ReadonlySet<string>;
  /** The name was given with its domain, or applications seem to use DNS. */
  readonly needsDns: boolean;
}

/** The reasons that are left for an instance whose tags and health admit it to DNS. */
const UNRULY: ReadonlySet<Reason['code']> = new Set([
  'cut',
  'dns-denied',
  'dns-rejected',
  'not-asked',
  'fault',
  'changed',
]);

export const replaceToken = (kind: 'default' | 'dns'): Message =>
  msg`Create a token that may read nodes and services, and set it with consul acl set-agent-token ${kind}. If the agent’s configuration has the old token, replace it there too.`;

const unknown = (cause: DnsVerdict['cause'], name: string, why: Text, hint?: Text): DnsVerdict => ({
  state: 'unknown',
  cause,
  message: msg`it is unknown whether DNS answers ${name}: ${why}`,
  hints: hint === undefined ? [] : [hint],
});

/** Returns the verdict on a token that Consul rejects, or may reject. */
function ofToken({ name, node, dns, acl, instances }: DnsEvidence): DnsVerdict | undefined {
  if (acl === null) return undefined;
  const isAsked = dns.replies.length > 0;
  if (isAsked ? !instances.some(({ whyNotDns }) => whyNotDns[0]?.code === 'dns-rejected') : !acl.rejected)
    return undefined;
  if (!isAsked && acl.dnsToken)
    return unknown(
      'token-rejected',
      name,
      msg`Consul rejects the default token of ${node}, which DNS uses unless the agent has acl.tokens.dns`,
      replaceToken('default'),
    );
  return {
    state: 'failed',
    cause: 'token-rejected',
    visible: 0,
    message: msg`DNS fails for ${name}: Consul rejects the token that ${node} uses for DNS`,
    hints: [replaceToken(acl.rejected ? 'default' : 'dns')],
  };
}

/** Returns what keeps DNS from giving a name's healthy instances; undefined if nothing does, or if the agent serves no DNS. */
export function judgeDns(evidence: DnsEvidence): DnsVerdict | undefined {
  const { name, node, question, settings, dns, instances, acl, outdated, needsDns } = evidence;
  if (settings.port === -1) return undefined;
  const rejection = ofToken(evidence);
  if (rejection !== undefined) return rejection;
  const healthy = instances.filter(({ whyNotDns }) => whyNotDns.every(({ code }) => UNRULY.has(code)));
  if (healthy.length === 0) return undefined;
  const isAsked = dns.replies.length > 0;
  const isAnswered = dns.replies.some(({ answers }) => answers.length > 0);
  const current = healthy.filter((one) => !outdated.has(instanceKey(one)));
  // An answer is capped, so a missing record proves nothing unless the answer is empty, or `explain` has found ACLs to be the cause.
  const hidden = current.filter(
    (one) =>
      !one.inDns &&
      (acl?.dnsToken && isAsked
        ? one.whyNotDns[0]?.code === 'dns-denied'
        : acl?.tokenless?.has(instanceKey(one)) === false),
  );
  const found = (
    cause: DnsVerdict['cause'],
    visible: number,
    isEmpty: boolean,
    message: Text,
  ): DnsVerdict => ({
    state: needsDns && isEmpty ? 'failed' : 'warning',
    cause,
    ...(needsDns && { visible }),
    message,
    hints: needsDns ? [] : [msg`This matters only if applications use DNS. To require it, look up ${name}.`],
  });
  if (hidden.length > 0 && !isAsked && acl?.dnsToken)
    return unknown(
      'hidden',
      name,
      msg`ACLs hide its instances unless ${node} has a DNS token that may read them`,
    );
  if (hidden.length > 0) {
    // A prepared query may fail over to instances that the user's token was not given.
    const others = question.kind === 'query' && !acl?.dnsToken ? acl?.tokenless?.size : undefined;
    const visible = others ?? current.filter((one) => one.inHttp && !hidden.includes(one)).length;
    const isEmpty = !isAnswered && !others && hidden.length === current.length;
    return found(
      'hidden',
      visible,
      isEmpty,
      isEmpty
        ? msg`DNS does not answer ${name}: ACLs hide it from the token that ${node} uses for DNS`
        : msg`DNS answers ${name} without ${hidden.length} of its ${healthy.length} healthy instances: ACLs hide them from the token that ${node} uses for DNS`,
    );
  }
  if (isAnswered) return undefined;
  if (current.length === 0)
    return found(
      'outdated',
      0,
      true,
      msg`DNS does not answer ${name}: the server that answers for ${node} has another catalog than the leader`,
    );
  if (isAsked) {
    const statuses = [...new Set(dns.replies.map(({ status }) => status))];
    return found(
      'unanswered',
      0,
      true,
      msg`DNS does not answer ${name} (${statuses}), although it has healthy instances`,
    );
  }
  if (!dns.unavailable) return unknown('unread', name, msg`the DNS port of ${node} cannot be reached`);
  if (acl === null) return undefined;
  if (acl.tokenless === null) return unknown('unread', name, msg`a request without a token failed`);
  return acl.dnsToken && needsDns
    ? unknown('unread', name, msg`${node} may have a DNS token, which its API does not show`)
    : undefined;
}
