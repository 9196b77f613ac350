/** Reads what ACLs leave of an agent's DNS. All throw only when canceled. */
import { NO_LOGIN } from '../../../shared/live/evidence.js';
import type { AgentSurvey } from '../../../shared/live/survey.js';
import {
  complete,
  gapOf,
  mapReading,
  type Reading,
  unavailable,
  visibleIn,
} from '../../../shared/reading.js';
import { has } from '../../../shared/versions/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { saysTokenIsUnknown } from '../../consul/refusals.js';
import { pollUntil } from '../../lib/wait.js';
import { hasNoAcls } from '../access/connected-agent.js';
import { FORWARDED } from './datacenter.js';
import type { Source } from './observer.js';
import type { Round } from './round.js';

type DnsAccess = Required<Pick<AgentSurvey, 'dnsDenied' | 'rejectedToken'>>;

/** A server that has just started rejects valid tokens until it has applied its log. */
const CONFIRM = { everyMs: 500, withinMs: 2000 };

async function tokenlessSight(api: ConsulApi): Promise<'some' | 'nothing' | 'rejected'> {
  try {
    const seesNothing =
      (await api.serviceInstances('consul')).length === 0 &&
      ((await api.nodeAddresses()).length === 0 ||
        Object.keys((await api.catalogServices()).value).length === 0);
    return seesNothing ? 'nothing' : 'some';
  } catch (error) {
    if (saysTokenIsUnknown(error)) return 'rejected';
    throw error;
  }
}

/** A DNS query carries no token, so it sees what such an HTTP request sees, unless the agent has a DNS token. */
async function readOnce({ observer, signal, selfOf }: Round, source: Source): Promise<DnsAccess> {
  const self = await selfOf(source);
  const own = visibleIn(self);
  const open = { dnsDenied: complete(false), rejectedToken: complete(null) };
  if (hasNoAcls(own)) return open;
  const read = await observer.read(source, signal, tokenlessSight, { ...FORWARDED, anonymous: true });
  if (read.state === 'unavailable') {
    const unread = unavailable(read.gap);
    return { dnsDenied: own?.dns.port === -1 ? open.dnsDenied : unread, rejectedToken: unread };
  }
  const sight = visibleIn(read);
  if (sight === 'rejected')
    // An agent that knows no token at all has another problem.
    return {
      ...open,
      rejectedToken:
        gapOf(self)?.answer === 'unknown-token' ? mapReading(self, () => null) : complete('default'),
    };
  if (self.state !== 'complete')
    return sight === 'some' ? open : { ...open, dnsDenied: unavailable(self.gap) };
  const { dns, version } = self.value;
  const mayHaveDnsToken = has(version, 'key', 'acl.tokens.dns');
  if (dns.port === -1 || (sight === 'some' && !mayHaveDnsToken)) return open;
  if (observer.access.hosts === null && !mayHaveDnsToken) return { ...open, dnsDenied: complete(true) };
  const status: Reading<string> =
    observer.access.hosts === null
      ? NO_LOGIN
      : await observer.on(source.link.host.name, signal, async (connection, aborted) => {
          const { askDns } = await import('../../consul/dns.js');
          return (await askDns(connection, dns, `consul.service.${dns.domain}`, 'SRV', aborted)).status;
        });
  return {
    dnsDenied: sight === 'some' ? open.dnsDenied : mapReading(status, (one) => one === 'NXDOMAIN'),
    // The servers have just answered the same question with another token.
    rejectedToken: mayHaveDnsToken
      ? mapReading(status, (one) => (one === 'SERVFAIL' ? 'dns' : null))
      : open.rejectedToken,
  };
}

export const readDnsAccess = (round: Round, source: Source): Promise<DnsAccess> =>
  pollUntil(
    { ...CONFIRM, signal: round.signal },
    () => readOnce(round, source),
    ({ rejectedToken }) => !visibleIn(rejectedToken),
  );
