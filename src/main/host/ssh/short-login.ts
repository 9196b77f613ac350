/** Saves two round trips of a login. ssh2 has no options for this; without the private members used here, it logs in as usual. */
import type { Client } from 'ssh2';

interface Protocol {
  service?: (name: string) => void;
  authPK?: (user: string, key: unknown, algorithm: unknown, sign?: unknown) => void;
  readonly _handlers?: {
    SERVICE_ACCEPT?: (protocol: Protocol, name: string) => void;
    USERAUTH_PK_OK?: (protocol: Protocol) => void;
  };
}

/**
 * Sends the first login method together with the request for the service, and signs without asking whether the key is acceptable (RFC
 * 4252, section 7). Both happen after the host key is verified.
 * @param client directly after `connect`
 * @param hasKey whether the current method's key is in memory; an agent may ask its user about each signature
 */
export function shortenLogin(client: Client, hasKey: () => boolean): void {
  const { _protocol: protocol = {} } = client as { _protocol?: Protocol };
  const { service, authPK, _handlers: handlers = {} } = protocol;
  const { SERVICE_ACCEPT: begin, USERAUTH_PK_OK: signNow } = handlers;
  if (service === undefined || authPK === undefined || begin === undefined || signNow === undefined) return;
  handlers.SERVICE_ACCEPT = () => undefined;
  protocol.service = (name) => {
    service.call(protocol, name);
    begin(protocol, name);
  };
  protocol.authPK = (user, key, algorithm, sign) =>
    sign === undefined && hasKey() ? signNow(protocol) : authPK.call(protocol, user, key, algorithm, sign);
}
