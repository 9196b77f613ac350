/** Reads an agent's gossip encryption and TLS status from its own report and from its HTTPS port. */
import type { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import { HTTPS_PORT } from '../../shared/desired/index.js';
import type { LiveSecurity } from '../../shared/live/index.js';
import { portOf } from '../../shared/topology/listen.js';
import type { HostConnection } from '../host/types.js';
import { isDue } from './certificates.js';
import type { Self } from './client.js';

const HANDSHAKE_MS = 5000;

export const httpsPortOf = ({ host }: HostConnection): number =>
  host.listen?.https?.map(portOf)[0] ?? HTTPS_PORT;

/**
 * Returns the certificate presented on a port of the host's loopback; null if there is none or the port cannot be reached. The certificate
 * is only inspected, never trusted.
 */
export async function presentedCertificate(
  connection: HostConnection,
  port = httpsPortOf(connection),
): Promise<X509Certificate | null> {
  const channel = await connection.forward('127.0.0.1', port).catch(() => null);
  if (channel === null) return null;
  const socket = connect({ socket: channel, rejectUnauthorized: false });
  const timer = setTimeout(() => socket.destroy(), HANDSHAKE_MS);
  try {
    return await new Promise<X509Certificate | null>((resolve) => {
      socket.once('secureConnect', () => resolve(socket.getPeerX509Certificate() ?? null));
      socket.once('error', () => resolve(null));
      socket.once('close', () => resolve(null));
    });
  } finally {
    clearTimeout(timer);
    // Keeps a late error from being unhandled.
    socket.on('error', () => undefined);
    socket.destroy();
    channel.destroy();
  }
}

/** Returns an agent's current encryption status; null if its Consul does not report it. */
export function securityOf(
  { gossip, tls }: Pick<Self, 'gossip' | 'tls'>,
  certificate: X509Certificate | null,
  now: number,
): LiveSecurity | null {
  if (gossip === null || tls === null) return null;
  const ends = certificate === null ? Number.NaN : Date.parse(certificate.validTo);
  return {
    gossip: gossip.encrypted,
    tls: tls.configured && tls.verifyOutgoing,
    ...(certificate === null || Number.isNaN(ends)
      ? {}
      : { certificateEnds: new Date(ends).toISOString(), endsSoon: isDue(certificate, now) }),
    ...(ends <= now ? { expired: true } : {}),
  };
}
