/**
 * Derives a connection from what the user gives, and from the variables of Consul's CLI:
 * https://developer.hashicorp.com/consul/commands#environment-variables
 */
import { type Message, msg } from '../../text/index.js';
import { type Connection, TLS_KEYS } from '../../topology/connection.js';

export type Variables = Readonly<Record<string, string | undefined>>;

const DEFAULT_ADDRESS = '127.0.0.1:8500';

const TLS_VARIABLES = {
  caFile: 'CONSUL_CACERT',
  certFile: 'CONSUL_CLIENT_CERT',
  keyFile: 'CONSUL_CLIENT_KEY',
  serverName: 'CONSUL_TLS_SERVER_NAME',
} as const;

const UNSUPPORTED = ['CONSUL_CAPATH', 'CONSUL_HTTP_AUTH', 'CONSUL_NAMESPACE', 'CONSUL_PARTITION'];

/** Completes `host:port` to a URL, and reduces the URL of a page of Consul's UI to that of the API. */
export function addressFrom(typed: string, https = false): string {
  const trimmed = typed.trim();
  const url = trimmed.includes('://') ? trimmed : `http://${trimmed}`;
  return (https ? url.replace(/^http:/i, 'https:') : url)
    .replace(/^(\w+:\/\/[^/]+.*?)\/ui(\/.*)?$/, '$1')
    .replace(/(?<=[^:/])\/+$/, '');
}

function tokenFrom({
  CONSUL_HTTP_TOKEN_FILE: file,
  CONSUL_HTTP_TOKEN: token,
}: Variables): string | undefined {
  if (file) return `file:${file}`;
  return token ? 'env:CONSUL_HTTP_TOKEN' : undefined;
}

/** Returns a connection that is not validated yet, and notes on the variables that it does not use. `given` overrides the variables. */
export function connectionFrom(
  given: { readonly address?: string | undefined; readonly token?: string | undefined },
  variables: Variables,
): { readonly connection: Connection; readonly notes: readonly Message[] } {
  const address = addressFrom(
    given.address ?? (variables['CONSUL_HTTP_ADDR'] || DEFAULT_ADDRESS),
    /^(1|t|true)$/i.test(variables['CONSUL_HTTP_SSL'] ?? ''),
  );
  const token = given.token ?? tokenFrom(variables);
  const isHttps = /^https:/i.test(address);
  const tls = TLS_KEYS.filter((key) => variables[TLS_VARIABLES[key]]);
  return {
    connection: {
      address,
      ...(token === undefined ? {} : { token }),
      ...(isHttps ? Object.fromEntries(tls.map((key) => [key, variables[TLS_VARIABLES[key]]])) : {}),
    },
    notes: [
      ...(isHttps ? [] : tls).map(
        (key) => msg`${TLS_VARIABLES[key]} is not used, because the address does not begin with https://`,
      ),
      ...UNSUPPORTED.filter((name) => variables[name]).map(
        (name) => msg`${name} is not supported, and is ignored`,
      ),
      ...(/^(0|f|false)$/i.test(variables['CONSUL_HTTP_SSL_VERIFY'] ?? '')
        ? [msg`CONSUL_HTTP_SSL_VERIFY is ignored: Raftyard always verifies certificates`]
        : []),
    ],
  };
}

/** Returns the `CONSUL_…=value` assignments in a pasted text, as sh, PowerShell and env files write them; none for a plain address. */
export const pastedVariables = (text: string): Variables =>
  Object.fromEntries(
    [...text.matchAll(/\b(CONSUL_[A-Z_]+)(?: = |=)(?:"([^"]*)"|'([^']*)'|([^\s;]*))/g)].map(
      ([, name, double, single, bare]) => [name, double ?? single ?? bare],
    ),
  );
