/** The document's `tunnel`: WireGuard between the hosts, each of which then advertises its address in the tunnel. */
import { z } from 'zod';
import { sha256Hex } from '../digest.js';
import { msg } from '../text/message.js';
import { defined } from '../values/defined.js';
import {
  addressBytes,
  canonicalAddress,
  endpoint,
  insideOf,
  isIpAddress,
  isNotOneHost,
  isPort,
  isUnspecified,
  parseEndpoint,
  sameAddress,
} from '../values/index.js';
import type { Rule } from './fields.js';
import { isFields } from './lenient.js';
import { boolean, type Setting } from './setting-kinds.js';
import { network } from './settings-networks.js';
import { show } from './text.js';
import { refuse, text } from './text-shape.js';

/** Each host is tested against every other one, in turn. */
export const MAX_TUNNEL_HOSTS = 32;

export interface TunnelSettings {
  readonly network: string;
  readonly port: number;
  readonly mtu: number;
}

export const TUNNEL_DEFAULTS: TunnelSettings = {
  // The defaults of Docker, Podman, Kubernetes and Tailscale are elsewhere.
  network: '10.87.0.0/16',
  port: 51871,
  // wg-quick would derive it from the host's interface, which says nothing about the path between two providers.
  mtu: 1280,
};

type WrittenTunnel = boolean | Partial<TunnelSettings>;

/** What a host has outside the tunnel, and its own keys as they are written. */
export interface HostTunnel {
  /** The address that it would advertise without the tunnel. */
  readonly outside: string;
  readonly address?: string;
  readonly endpoint?: string;
}

const isPrivateNetwork = insideOf(['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16']);
const prefixOf = (cidr: string): number => Number(cidr.split('/')[1]);

const tunnelNetwork: Rule = (value) =>
  network(value) ??
  (isPrivateNetwork(value) && prefixOf(value) <= 24
    ? undefined
    : {
        code: 'bad-network',
        message: msg`"${show(value)}" is not a private IPv4 network of at least 256 addresses, such as ${TUNNEL_DEFAULTS.network}`,
      });

export const tunnelEndpoint: Rule = (value) => {
  const { address = '', port = '' } = parseEndpoint(value) ?? {};
  const isOneHost = isIpAddress(address) && !isUnspecified(address) && !isNotOneHost(address);
  return isOneHost && isPort(port)
    ? undefined
    : {
        code: 'bad-address',
        message: msg`"${show(value)}" is not an IP address with a port, such as 203.0.113.11:51871`,
      };
};

export const tunnelOptions = z.strictObject({
  network: text(tunnelNetwork).optional().meta({
    description: "Private IPv4 network of the hosts' tunnel addresses. No host may have a route to it.",
    default: TUNNEL_DEFAULTS.network,
  }),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .meta({ description: 'UDP port on which each host listens.', default: TUNNEL_DEFAULTS.port }),
  mtu: z.int().min(576).max(8920).optional().meta({
    description: 'Size of the largest packet in the tunnel, in bytes.',
    default: TUNNEL_DEFAULTS.mtu,
  }),
});

const schema = z.preprocess(
  (written, context) => {
    if (typeof written === 'boolean' || isFields(written)) return written;
    refuse(context, {
      code: 'wrong-type',
      message: msg`must be true, false, or a mapping such as { port: 51871 }`,
    });
    return false;
  },
  z.union([z.boolean(), tunnelOptions]),
);

export const tunnelSetting: Setting<WrittenTunnel | undefined> = {
  ...boolean({
    onChange: 'restart',
    section: 'network',
    placeholder: msg`Not chosen`,
    visible: (document) => !isFields(document['tunnel']),
    label: msg`Encrypted tunnel`,
    help: msg`Joins the hosts with WireGuard, which encrypts the traffic between services. A security group then needs only one UDP port.`,
    description:
      "Join the nodes' hosts with [WireGuard](tunnel.md), and let each advertise its address in the tunnel. With service discovery between public addresses, you must write `true` or `false`.",
  }),
  schema,
  write: (value) => value,
};

/** Returns the settings of a document's tunnel; undefined if it has none. */
export const tunnelOf = ({
  tunnel,
}: {
  readonly tunnel?: WrittenTunnel | undefined;
}): TunnelSettings | undefined =>
  tunnel ? { ...TUNNEL_DEFAULTS, ...(tunnel === true ? {} : defined(tunnel)) } : undefined;

/** Like {@link tunnelOf}, for a value that may be invalid. */
export const writtenTunnel = (written: unknown): TunnelSettings | undefined =>
  tunnelOf({ tunnel: schema.safeParse(written).data as WrittenTunnel | undefined });

/**
 * Returns the tunnel address of a host that sets none. It depends on no other host, so it stays when hosts come and go. Running clusters
 * advertise these addresses: never change the calculation.
 */
export function derivedAddress(cidr: string, outside: string): string {
  const first = addressBytes(cidr.replace(/\/.*/, '')).reduce((sum, byte) => sum * 256 + byte, 0);
  // The first and the last address of a network belong to no host.
  const usable = 2 ** (32 - prefixOf(cidr)) - 2;
  const hash = Number.parseInt(sha256Hex(canonicalAddress(outside)).slice(0, 12), 16);
  const address = first + 1 + (hash % usable);
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
}

interface Addressed {
  readonly advertise: string;
  readonly tunnel?: HostTunnel;
}

/** Returns the address that a host would advertise without the tunnel. */
export const outsideAddress = ({ advertise, tunnel }: Addressed): string => tunnel?.outside ?? advertise;

/** Returns whether a host has a recorded address, which may be from before it moved into the tunnel. */
export const isKnownAs = (host: Addressed, address: string): boolean =>
  sameAddress(host.advertise, address) || sameAddress(outsideAddress(host), address);

/** Returns where the other hosts send the tunnel's packets. */
export function endpointOf(host: Addressed, { port }: TunnelSettings): string {
  const written = parseEndpoint(host.tunnel?.endpoint ?? '');
  return endpoint(canonicalAddress(written?.address ?? outsideAddress(host)), Number(written?.port ?? port));
}

/** Returns a host's advertise address, and what it keeps for the tunnel. A jump host may have no IP address. */
export function advertisedBy(own: HostTunnel, settings: TunnelSettings | undefined): Addressed {
  const { outside, address, endpoint: written } = own;
  if (settings !== undefined && outside !== '')
    return { advertise: address ?? derivedAddress(settings.network, outside), tunnel: own };
  return { advertise: outside, ...((address ?? written) !== undefined && { tunnel: own }) };
}
