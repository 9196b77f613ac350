/** The size limit of documents whose firewalls have rules for each host. */
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { MAX_PEER_HOSTS } from '../values/index.js';
import type { Topology } from './types.js';

/** Refuses a document with too many hosts to list each in a firewall. @throws RaftyardError blocked */
export function refuseTooManyPeers({ hosts }: Topology): void {
  if (hosts.length > MAX_PEER_HOSTS)
    throw new RaftyardError(
      'blocked',
      msg`the document has ${hosts.length} hosts, and firewall rules for each host are limited to ${MAX_PEER_HOSTS}`,
      { hint: msg`Set networks in the document, such as networks: [10.0.0.0/16].` },
    );
}
