/** Names what the hosts cannot give back, and what to do about it. */
import {
  CA_CERTIFICATE,
  CA_KEY,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  MANAGEMENT_TOKEN,
  type SecretValues,
} from '../../../../shared/desired/index.js';
import type { ReclaimReview } from '../../../../shared/operations/secrets/reclaim.js';
import { msg, suggest, utcText } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { expiriesOf } from '../../../engine/secrets/certificates.js';

/**
 * Returns the next steps in their order.
 * @param values the store with the hosts' secrets
 * @param taken names of those
 */
export function remainingAfter(
  topology: Topology,
  values: SecretValues,
  taken: readonly string[],
): ReclaimReview['remaining'] {
  const tokens = {
    message:
      MANAGEMENT_TOKEN in values
        ? msg`Tokens are not taken from the hosts. Yours may be outdated, or known to someone else`
        : msg`This computer has no management token, and no agent’s configuration contains one`,
    hint: msg`If Raftyard’s tokens are rejected or missing, reset them${suggest('acl-reset')}. The cluster’s data is kept.`,
  };
  const gossip = {
    message:
      GOSSIP_KEY_NEXT in values
        ? msg`A rotation of the gossip key is unfinished, and whoever began it has the new key`
        : msg`Whoever has the lost secrets also has this gossip key`,
    hint:
      GOSSIP_KEY_NEXT in values
        ? msg`Apply the document to finish it${suggest('apply')}. If that computer is in other hands, then replace all secrets${suggest('rotate-all')}.`
        : msg`If they are in other hands, replace all secrets${suggest('rotate-all')}.`,
  };
  const [ends] = expiriesOf(topology, values)
    .map((one) => one.ends)
    .sort();
  const ca = {
    message: msg`No host has the CA’s key. Without it, Raftyard cannot issue certificates for new servers, or renew the present ones, of which the first expires at ${utcText(ends ?? '')}`,
    hint: msg`Restore a recovery kit that has it, however old${suggest('replace-kit')}, or import it${suggest('import-ca')}. If it is lost or exposed, replace the CA${suggest('rotate-ca')}.`,
  };
  return [
    ...(topology.secure.acl ? [tokens] : []),
    ...(taken.includes(GOSSIP_KEY) || taken.includes(GOSSIP_KEY_NEXT) ? [gossip] : []),
    ...(topology.secure.tls && CA_CERTIFICATE in values && !(CA_KEY in values) ? [ca] : []),
  ];
}
