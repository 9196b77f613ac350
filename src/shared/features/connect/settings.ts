/**
 * Derives a connection from what the user gives, and from the variables of Consul's CLI:
 * https://developer.hashicorp.com/consul/commands#environment-variables
 */
import { type Message, msg } from '../../text/index.js';
import { type Connection, ENVIRONMENT, TLS_KEYS } from '../../topology/connection.js';
import { proxyVariable, type Variables } from '../../values/proxy.js';

const DEFAULT_ADDRESS = '127.0.0.1:8500';

const TLS_VARIABLES = {
  caFile: 'CONSUL_CACERT',
  certFile: 'CONSUL_CLIENT_CERT',
  keyFile: 'CONSUL_CLIENT_KEY',
  serverName: 'CONSUL_TLS_SERVER_NAME',
} as const;

const UNSUPPORTED = ['CONSUL_NAMESPACE', 'CONSUL_PARTITION'];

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
  const names = variables['CONSUL_CACERT'] ? TLS_VARIABLES : { ...TLS_VARIABLES, caFile: 'CONSUL_CAPATH' };
  const tls = TLS_KEYS.filter((key) => variables[names[key]]);
  return {
    connection: {
      address,
      ...(token === undefined ? {} : { token }),
      ...(variables['CONSUL_HTTP_AUTH'] ? { basicAuth: 'env:CONSUL_HTTP_AUTH' } : {}),
      ...(proxyVariable(address, variables) === undefined ? {} : { proxy: ENVIRONMENT }),
      ...(isHttps ? Object.fromEntries(tls.map((key) => [key, variables[names[key]]])) : {}),
    },
    notes: [
      ...(isHttps ? [] : tls).map(
        (key) => msg`${names[key]} is not used, because the address does not begin with https://`,
      ),
      ...(variables['CONSUL_CACERT'] && variables['CONSUL_CAPATH']
        ? [msg`CONSUL_CAPATH is not used, because CONSUL_CACERT is set`]
        : []),
      ...UNSUPPORTED.filter((name) => variables[name]).map(
        (name) => msg`${name} is not supported, and is ignored`,
      ),
      ...(/^(0|f|false)$/i.test(variables['CONSUL_HTTP_SSL_VERIFY'] ?? '')
        ? [msg`CONSUL_HTTP_SSL_VERIFY is ignored: Raftyard always verifies certificates`]
        : []),
    ],
  };
}
