/** The rule about a firewall between containers and their own host. */
import { blockedHint, blockedMessage } from '../../probes/own-host.js';
import { msg, suggest } from '../../text/index.js';
import { problem } from '../problems.js';
import { eachHost, type Rule, rule } from './rule.js';

export const OWN_HOST_RULE: Rule = rule({
  subject: msg`connections from containers to their own host`,
  codes: ['containers-blocked'],
  over: eachHost,
  needs: ({ blocked }) => blocked && { blocked },
  acceptsPartial: true,
  check: ({ blocked }, { place, host }) =>
    blocked.map((one) =>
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
