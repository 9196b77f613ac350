import {
  CA_CERTIFICATE,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  MANAGEMENT_TOKEN,
  MANAGEMENT_TOKEN_NEXT,
} from '../../../shared/desired/index.js';
import { CA_CERTIFICATE_NEXT } from '../../../shared/desired/next-ca.js';
import type { KeyState, SecretsState } from '../../../shared/ipc/secrets.js';
import { expiryOf } from '../../consul/certificates.js';
import { type Contents, changedAt } from './history.js';
import { withoutRetiredCa } from './next-ca.js';

function endOf(certificate = ''): Pick<KeyState, 'ends'> {
  const ends = expiryOf(certificate);
  return ends === undefined ? {} : { ends };
}

/** Returns the dates and state of a cluster's main secrets. */
export function keyStates(contents: Contents): NonNullable<SecretsState['keys']> {
  const { values } = contents;
  const stateOf = (name: string, changing = false): KeyState | null => {
    const at = changedAt(contents, name);
    return name in values ? { changing, ...(at > 0 && { storedAt: new Date(at).toISOString() }) } : null;
  };
  const ca = stateOf(CA_CERTIFICATE, CA_CERTIFICATE_NEXT in withoutRetiredCa(contents));
  return {
    gossip: stateOf(GOSSIP_KEY, GOSSIP_KEY_NEXT in values),
    management: stateOf(MANAGEMENT_TOKEN, MANAGEMENT_TOKEN_NEXT in values),
    ca: ca && { ...ca, ...endOf(values[CA_CERTIFICATE]) },
  };
}
