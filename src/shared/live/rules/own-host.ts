/** The rules about what a host puts between its containers and itself, or other machines. */
import { coveringText } from '../../probes/covered-members.js';
import { forwardingText } from '../../probes/forwarding.js';
import { blockedHint, blockedMessage } from '../../probes/own-host.js';
import { visibleIn } from '../../reading.js';
import { msg, suggest } from '../../text/index.js';
import { problem } from '../problems.js';
import { eachHost, type Rule, rule } from './rule.js';

export const OWN_HOST_RULE: Rule = rule({
  subject: msg`connections from containers to their own host`,
  codes: ['containers-blocked'],
  over: eachHost,
  // No rule for incoming traffic helps while the host forwards nothing.
  needs: ({ blocked, forwardFilter }) =>
    forwardFilter && visibleIn(forwardFilter) ? undefined : blocked && { blocked },
  acceptsPartial: true,
  check: ({ blocked }, { place, host }) =>
    blocked.map((one) =>
      // Only the reports of earlier releases have the resolver here.
      one.service === ''
        ? problem(
            'containers-blocked',
            place,
            msg`${one.firewall} keeps some containers on ${host} from the resolver`,
            msg`Apply the document to add the rules for their network${suggest('apply')}.`,
          )
        : problem(
            'containers-blocked',
            { ...place, service: one.service },
            blockedMessage(host, one),
            blockedHint(one),
          ),
    ),
});

export const FORWARDING_RULE: Rule = rule({
  subject: msg`the forwarding of containers’ traffic`,
  codes: ['forwarding-blocked'],
  over: eachHost,
  needs: ({ forwardFilter }) => forwardFilter && { forwardFilter },
  check: ({ forwardFilter }, { place, host }) => {
    const { message, hint } = forwardingText(host, forwardFilter);
    return [problem('forwarding-blocked', place, message, hint)];
  },
});

export const OVERLAP_RULE: Rule = rule({
  subject: msg`the subnets of Docker’s networks`,
  codes: ['network-overlap'],
  over: eachHost,
  needs: ({ covering }) => covering && { covering },
  check: ({ covering }, { place, host }) =>
    covering.map((network) => {
      const { message, hint } = coveringText(host, network);
      return problem('network-overlap', place, message, hint);
    }),
});
