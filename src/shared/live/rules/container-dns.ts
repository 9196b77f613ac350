/** Rules about the DNS settings that containers get from their hosts. */
import { outageHint, outageMessage } from '../../probes/dns-outage.js';
import { visibleIn } from '../../reading.js';
import { withRestartWarning } from '../../text/docker-restart.js';
import { firstOf, msg, namesOr, offering, suggest } from '../../text/index.js';
import { cutOffAdvice } from '../container-dns.js';
import { problem } from '../problems.js';
import { eachHost, type Rule, rule, wholeCluster } from './rule.js';

const subject = msg`DNS for containers`;
const RISK = msg`so an application that asks for its own db or an intranet host can reach a service of that name instead`;

export const CONTAINER_DNS_RULES: readonly Rule[] = [
  rule({
    subject,
    codes: ['dns-short-names'],
    over: wholeCluster,
    // The next rule reports the hosts that could not be read.
    needs: () => ({}),
    check: (_values, { place }, { evidence }) => {
      const hosts = evidence.survey.hosts.flatMap(({ host, containerDns }) =>
        containerDns && visibleIn(containerDns)?.shortNames ? host : [],
      );
      const settings = evidence.lacksResolver
        ? 'dns.search: []'
        : msg`${'dns.shortNames: false'} and ${'dns.search: []'}`;
      return [
        hosts.length > 0 &&
          problem(
            'dns-short-names',
            place,
            msg`containers on ${namesOr(hosts, msg`${hosts.length} hosts`)} resolve short names through Consul, ${RISK}`,
            offering(
              msg`Once your applications use full names such as db.service.consul, set ${settings} in the document, and apply it${suggest('apply')}.`,
              evidence.lacksResolver ? 'dns-no-search' : 'dns-full-names',
            ),
          ),
      ];
    },
  }),
  rule({
    subject,
    codes: ['dns-short-names', 'resolver-unreachable', 'resolver-upstream', 'container-dns-broken'],
    over: eachHost,
    needs: ({ containerDns }) => containerDns && { containerDns },
    acceptsPartial: true,
    check: (
      { containerDns: { engineSearches, searching, cutOff, upstream, failingUpstream, outage } },
      { place, host },
    ) => [
      outage && {
        ...problem('container-dns-broken', place, outageMessage(host, outage), outageHint(outage)),
        cause: outage.cause,
      },
      engineSearches
        ? problem(
            'dns-short-names',
            place,
            msg`Docker on ${host} still gives its containers Consul’s search domain, ${RISK}`,
            withRestartWarning(msg`Restart Docker at a convenient time, so that it reads its new settings.`),
          )
        : searching.length > 0 &&
          problem(
            'dns-short-names',
            place,
            msg`some containers on ${host} (${firstOf(searching)}) still have Consul’s search domain, ${RISK}`,
            msg`Restart these containers, so that they get Docker’s current settings.`,
          ),
      failingUpstream !== undefined &&
        problem(
          'resolver-upstream',
          place,
          msg`containers on ${host} cannot resolve names outside Consul, although the host can: the resolver gets no answer from ${failingUpstream}`,
          offering(
            msg`Repair these servers, or name others in dns.upstream. Then apply the document${suggest('apply')}.`,
            'dns-upstream',
          ),
        ),
      cutOff.length > 0 &&
        problem(
          'resolver-unreachable',
          place,
          msg`containers on a macvlan or ipvlan network cannot reach the resolver on ${host}, so their DNS lookups fail: ${firstOf(cutOff)}`,
          cutOffAdvice(upstream),
        ),
    ],
  }),
];
