/** The part of consul-setup.sh that runs consul-dns.sh, and proves its result. */

import type { DesiredNode } from '../../../desired/types.js';
import type { ExportInput } from '../../../export/nodes.js';
import { addressCommand } from '../../../export/setup/shell.js';
import { quote } from '../../../shell/quote.js';
import type { SetupPart } from '../../contract/export.js';
import { LOOKUP_SCRIPT, NO_TOOL } from '../desired/lookup-script.js';
import { ufwCommands } from './firewall.js';
import { dnsSection } from './readme.js';
import { COMPOSE_VARIABLE } from './resolver-script.js';
import { DNS_SCRIPT } from './script.js';

const NAME = 'consul.service.consul';

const proof = (bridge: string, image: string): string => `address=$(${addressCommand(bridge)})
# The container opts in only where Docker does not give it this server.
if grep -qsF "\\"$address\\"" /etc/docker/daemon.json; then set --; else set -- --dns "$address"; fi
result=0
docker run --rm --network bridge "$@" --entrypoint sh ${quote(image)} -c ${quote(LOOKUP_SCRIPT)} sh ${NAME} >/dev/null || result=$?
case $result in
  0) say 'A container resolves ${NAME}.' ;;
  ${NO_TOOL}) say 'No name was looked up, because the image of the agent has neither getent nor nslookup.' ;;
  *) fail "A container cannot resolve ${NAME}. Check that the firewall lets containers reach port 53 of $address." ;;
esac`;

export function dnsSetup({ format }: ExportInput, node: DesiredNode): SetupPart {
  const { dns, container } = node;
  if (dns === undefined) return {};
  return {
    ...(dns.resolver && { companions: { resolver: dns.resolver.container } }),
    readme: () => dnsSection(node, true),
    ufw: ufwCommands(node),
    finish: [`${format === 'compose' ? `${COMPOSE_VARIABLE}=$compose ` : ''}sh "$here/${DNS_SCRIPT}"`],
    verify: dns.at === 'bridge' ? [proof(dns.bridge, container.image)] : [],
  };
}
