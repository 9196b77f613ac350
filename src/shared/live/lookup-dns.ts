/** Judges a name by what DNS gives applications, which can be less than the user's token reads. Pure. */
import { type Message, msg, type Text } from '../text/index.js';
import { isIpAddress } from '../values/index.js';
import {
  type DnsAccess,
  type DnsRecord,
  type DnsVerdict,
  type ExplainedInstance,
  instanceKey,
  type LookupResult,
  type Reason,
} from './lookup.js';
import { isResolvable } from './lookup-name.js';

export interface DnsEvidence extends Pick<LookupResult, 'name' | 'question' | 'settings' | 'instances'> {
  readonly dns: Pick<LookupResult['dns'], 'replies' | 'unavailable'>;
  /** The queried agent. */
  readonly node: Text;
  /** False if `settings` has only Consul's defaults, because the agent's could not be read. */
  readonly knowsSettings: boolean;
  /** null if the agent has no ACLs. */
  readonly acl: DnsAccess | null;
  /** The instances that the leader has as healthy, but not the server that answers DNS, by {@link instanceKey}. */
  readonly outdated: ReadonlySet<string>;
  /** The name was given with its domain, or applications seem to use DNS. */
  readonly needsDns: boolean;
  /** The name was given with its domain, and the user chose this agent. */
  readonly needsDnsHere: boolean;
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

/** For any other text, such as a URL, DNS gives only an alias that no resolver can follow. */
export const isUsableAddress = (address: string): boolean => isIpAddress(address) || isResolvable(address);

/** The data of an SRV record ends with its target. */
const isUsableRecord = ({ type, data }: DnsRecord): boolean =>
  isUsableAddress(type === 'SRV' ? data.split(' ').slice(3).join(' ') : data);

const isQueried = ({ dns }: DnsEvidence): boolean => dns.replies.length > 0;
const isAnswered = ({ dns }: DnsEvidence): boolean =>
  dns.replies.some(({ answers }) => answers.some(isUsableRecord));
const servesDns = ({ settings }: DnsEvidence): boolean => settings.port !== -1;
const onlyWarns = ({ whyNotHttp }: ExplainedInstance): boolean =>
  whyNotHttp.some(({ code }) => code === 'check-warning');

/** Sorts the instances whose tags and health admit them to DNS, by what else can keep them out. */
function sortHealthy(evidence: DnsEvidence) {
  const { instances, acl, outdated } = evidence;
  const healthy = instances.filter(({ whyNotDns }) => whyNotDns.every(({ code }) => UNRULY.has(code)));
  const usable = healthy.filter(({ address }) => isUsableAddress(address));
  const current = usable.filter((instance) => !outdated.has(instanceKey(instance)));
  // An answer is capped, so a missing record proves nothing unless the answer is empty, or `explain` has found ACLs to be the cause.
  const isDenied = (instance: ExplainedInstance): boolean =>
    acl?.dnsToken && isQueried(evidence)
      ? instance.whyNotDns[0]?.code === 'dns-denied'
      : acl?.tokenless?.has(instanceKey(instance)) === false;
  const isHidden = (instance: ExplainedInstance): boolean => !instance.inDns && isDenied(instance);
  return {
    healthy,
    usable,
    unusable: healthy.filter(({ address }) => !isUsableAddress(address)),
    current,
    hidden: current.filter(isHidden),
    given: current.filter((instance) => !isHidden(instance)),
  };
}

type Sorted = ReturnType<typeof sortHealthy>;

const countPassing = (instances: readonly ExplainedInstance[]): number =>
  instances.filter(({ inHttp }) => inHttp).length;

/** Returns the verdict on instances that DNS lacks. @param visible the number of passing instances that it has */
function shortfall(
  { name, needsDns }: DnsEvidence,
  {
    isEmpty,
    visible,
    ...verdict
  }: Pick<DnsVerdict, 'cause' | 'message'> & { isEmpty: boolean; visible: number },
): DnsVerdict {
  return {
    state: needsDns && isEmpty ? 'failed' : 'warning',
    ...verdict,
    ...(needsDns && { visible }),
    hints: needsDns ? [] : [msg`This matters only if applications use DNS. To require it, look up ${name}.`],
  };
}

function ofHidden(evidence: DnsEvidence, { healthy, hidden, given }: Sorted): DnsVerdict {
  const { name, node, question, acl } = evidence;
  const mayUseOtherToken = acl?.dnsToken === true;
  if (mayUseOtherToken && !isQueried(evidence))
    return unknown(
      'hidden',
      name,
      msg`ACLs hide its instances unless ${node} has a DNS token that may read them`,
    );
  // A prepared query may fail over to instances that the user's token was not given.
  const others = question.kind === 'query' && !mayUseOtherToken ? acl?.tokenless?.size : undefined;
  const isEmpty = !isAnswered(evidence) && !others && given.length === 0;
  return shortfall(evidence, {
    cause: 'hidden',
    visible: others ?? countPassing(given),
    isEmpty,
    message: isEmpty
      ? msg`DNS does not answer ${name}: ACLs hide it from the token that ${node} uses for DNS`
      : msg`DNS answers ${name} without ${hidden.length} of its ${healthy.length} healthy instances: ACLs hide them from the token that ${node} uses for DNS`,
  });
}

/** Returns what keeps DNS from giving the instances that have a usable address. */
function ofUsable(evidence: DnsEvidence, sorted: Sorted): DnsVerdict | undefined {
  const { name, node, dns, acl, needsDns, knowsSettings } = evidence;
  const { usable, current, hidden } = sorted;
  if (usable.length === 0) return undefined;
  if (hidden.length > 0) return ofHidden(evidence, sorted);
  if (isAnswered(evidence)) return undefined;
  const noAnswer = (cause: DnsVerdict['cause'], message: Text): DnsVerdict =>
    shortfall(evidence, { cause, message, visible: 0, isEmpty: true });
  if (current.length === 0)
    return noAnswer(
      'outdated',
      msg`DNS does not answer ${name}: the server that answers for ${node} has another catalog than the leader`,
    );
  if (isQueried(evidence)) {
    const statuses = [...new Set(dns.replies.map(({ status }) => status))];
    return noAnswer(
      'unanswered',
      msg`DNS does not answer ${name} (${statuses}), although it has healthy instances`,
    );
  }
  if (!dns.unavailable) return unknown('unread', name, msg`the DNS port of ${node} cannot be reached`);
  const dependsOnSettings = !knowsSettings && current.every(onlyWarns);
  if (dependsOnSettings)
    return unknown(
      'unread',
      name,
      msg`its checks warn, and the setting only_passing of ${node} could not be read`,
    );
  if (acl === null) return undefined;
  if (acl.tokenless === null) return unknown('unread', name, msg`a request without a token failed`);
  return acl.dnsToken && needsDns
    ? unknown('unread', name, msg`${node} may have a DNS token, which its API does not show`)
    : undefined;
}

const MAX_NAMED = 3;

const addressHint = ({ id, node, address }: ExplainedInstance): Message =>
  msg`${id === '' ? node : msg`${id} on ${node}`} has the address ${address}. Register it with only an IP address or a host name.`;

function ofUnusable(evidence: DnsEvidence, { healthy, usable, unusable, given }: Sorted): DnsVerdict {
  const { name } = evidence;
  const isEmpty = usable.length === 0 && !isAnswered(evidence);
  const message = isEmpty
    ? msg`DNS gives no usable address for ${name}: what is registered is neither an IP address nor a host name`
    : msg`DNS gives no usable address for ${unusable.length} of the ${healthy.length} healthy instances of ${name}`;
  return {
    ...shortfall(evidence, { cause: 'address-invalid', message, visible: countPassing(given), isEmpty }),
    hints: unusable.slice(0, MAX_NAMED).map(addressHint),
  };
}

const ofDisabled = ({ name, node }: DnsEvidence): DnsVerdict => ({
  state: 'failed',
  cause: 'disabled',
  visible: 0,
  message: msg`DNS does not answer ${name}: it is turned off on ${node} (ports.dns)`,
  hints: [
    msg`Ask an agent that serves DNS. If applications use only the HTTP API, look up the name without its domain.`,
  ],
});

/** Returns what keeps DNS from giving a name's healthy instances; undefined if nothing does, or if the agent need not serve DNS. */
export function judgeDns(evidence: DnsEvidence): DnsVerdict | undefined {
  if (!servesDns(evidence)) return evidence.needsDnsHere ? ofDisabled(evidence) : undefined;
  const rejection = ofToken(evidence);
  if (rejection !== undefined) return rejection;
  const sorted = sortHealthy(evidence);
  const verdict = ofUsable(evidence, sorted);
  if (sorted.unusable.length === 0) return verdict;
  const ofAddresses = ofUnusable(evidence, sorted);
  if (verdict === undefined) return ofAddresses;
  return { ...ofAddresses, ...verdict, hints: [...verdict.hints, ...ofAddresses.hints] };
}

/** Returns the instances that DNS gives by the agent's rules; none if DNS was queried, or if those rules are unknown. */
export function expectedInDns(evidence: DnsEvidence): ReadonlySet<ExplainedInstance> {
  const { settings, instances, knowsSettings } = evidence;
  const leaderAnswers = instances.some(({ inHttp }) => inHttp !== null);
  const hasServer = leaderAnswers || settings.allowStale;
  const isRejected = ofToken(evidence) !== undefined;
  const canInfer = !isQueried(evidence) && knowsSettings && servesDns(evidence) && hasServer && !isRejected;
  return new Set(canInfer ? sortHealthy(evidence).given : []);
}
