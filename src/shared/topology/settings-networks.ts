/** The key `networks`: firewalls allow these networks instead of single hosts. */
import { msg } from '../text/message.js';
import { canonicalNetwork, insideOf } from '../values/index.js';
import type { Rule } from './fields.js';
import { list as listOf } from './lenient.js';
import { list, type Setting } from './setting-kinds.js';
import { show } from './text.js';

/** Validates one entry of `networks`. */
export const network: Rule = (value) => {
  const canonical = canonicalNetwork(value);
  const code = 'bad-network';
  if (canonical === undefined)
    return { code, message: msg`"${show(value)}" is not a network in CIDR notation, such as 10.0.0.0/24` };
  if (canonical.endsWith('/0'))
    return { code, message: msg`"${show(value)}" includes every address: list the networks of the hosts` };
  // A mistyped prefix would open the firewall to more addresses than intended.
  return insideOf([value.replace(/\/.*/, '')])(canonical.replace(/\/.*/, ''))
    ? undefined
    : {
        code,
        message: msg`"${show(value)}" is not the first address of its network: did you mean ${canonical}?`,
      };
};

export const networksSetting: Setting<readonly string[] | undefined> = {
  ...list({
    onChange: 'none',
    rule: network,
    maxLength: 64,
    max: 32,
    section: 'network',
    visible: (document) => (document['firewall'] ?? 'open') === 'open' || 'networks' in document,
    placeholder: '10.0.0.0/24',
    label: msg`Allowed networks`,
    help: msg`One per line. Firewalls allow these networks instead of each host, so adding a client changes no other firewall. Recommended above 32 hosts.`,
    description:
      "Networks, in CIDR notation, to which Raftyard opens Consul's ports instead of adding a firewall rule for each host. Every node must be in one of these networks.",
  }),
  read(written) {
    const networks = listOf(written).flatMap((one) => canonicalNetwork(String(one)) ?? []);
    return networks.length === 0 ? undefined : [...new Set(networks)];
  },
};
