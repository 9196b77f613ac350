/** A host's `listen`: where applications reach its agent, in place of the addresses that `api` implies. */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { isIpAddress, isPort, parseEndpoint } from '../values/index.js';
import { advertiseAddress, type Rule } from './fields.js';
import { show } from './text.js';
import { refuse, text } from './text-shape.js';

export const PROTOCOLS = ['http', 'https', 'dns', 'grpc', 'grpcTls'] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** `address:port` by protocol. An empty list turns a protocol off. */
export type Listen = { readonly [Key in Protocol]?: readonly string[] | undefined } & {
  /** Address for RPC and gossip. */
  readonly bind?: string | undefined;
};

export const portOf = (place: string): number => Number(parseEndpoint(place)?.port);

const isPlace: Rule = (v) => {
  const { address = '', port = '' } = parseEndpoint(v) ?? {};
  return isIpAddress(address) && isPort(port)
    ? undefined
    : {
        code: 'bad-listen',
        message: msg`"${show(v)}" is not an IP address with a port such as 192.0.2.11:8500`,
      };
};

const places = (description: string, least = 0) =>
  z
    .array(text(isPlace))
    .min(least)
    .max(16)
    .superRefine((all, context) => {
      if (new Set(all.map(portOf)).size > 1)
        refuse(context, {
          code: 'bad-listen',
          message: msg`Consul uses the same port on all addresses of a protocol`,
        });
    })
    .optional()
    .describe(description);

export const listenShape = z
  .strictObject({
    bind: text(advertiseAddress)
      .optional()
      .describe('IP address on which the agent listens for RPC and gossip. Defaults to all addresses.'),
    http: places(
      'Addresses of the HTTP API, such as `[192.0.2.11:8500]`. The agent also listens on loopback.',
      1,
    ),
    https: places(
      'Addresses of the HTTPS API, which requires `secure.tls`. The agent also listens on loopback.',
      1,
    ),
    dns: places(
      'Addresses on which the agent serves DNS, or `[]` for none. This key is ignored if the document has `dns`.',
    ),
    grpc: places('Addresses for gRPC.'),
    grpcTls: places('Addresses for gRPC with TLS.'),
  })
  .optional()
  .describe(
    'Addresses on which the agent listens, instead of those that the top-level key `api` selects. `raftyard adopt` sets them to match the old agent. Raftyard does not open the firewall for them.',
  );

/** Returns the address of a host's HTTP API; undefined for port 8500 of loopback. */
export const httpApiOf = (host: {
  readonly httpApi?: string;
  readonly listen?: Listen;
}): string | undefined => host.httpApi ?? movedApi(host);

/** Returns the loopback address of the HTTP API if `listen` gives it another port than 8500. */
export function movedApi({ listen }: { readonly listen?: Listen }): string | undefined {
  const [first] = listen?.http ?? [];
  return first === undefined || portOf(first) === 8500 ? undefined : `127.0.0.1:${portOf(first)}`;
}
