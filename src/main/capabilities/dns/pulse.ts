/** A cheap sign of whether a host's resolver has changed. */
import type Docker from 'dockerode';
import { RESOLVER_LABEL, RESOLVER_OWN_NAME } from '../../../shared/capabilities/dns/desired/resolver.js';
import { INNER_ADDRESS } from '../../../shared/capabilities/dns/document/inner-address.js';
import { toEnvelope } from '../../../shared/errors.js';
import type { Topology } from '../../../shared/topology/types.js';
import { askDns } from '../../consul/dns.js';
import type { HostConnection } from '../../host/types.js';

/** A late answer only starts the health check, which waits longer. */
const TIMEOUT_MS = 1000;

/** Each query opens an SSH channel. A resolver that has ended still shows in the next list of containers. */
const ANSWER_HOLDS_MS = 8000;

/** When each connection's resolver last answered. */
const answeredAt = new WeakMap<HostConnection, number>();

/** The connections that forbid forwarding. Their hosts would log every attempt. */
const forbidding = new WeakSet<HostConnection>();

export async function resolverPulse(
  { id }: Topology,
  listed: readonly Docker.ContainerInfo[],
  connection: HostConnection,
): Promise<string> {
  if (!listed.some(({ Labels, State }) => Labels?.[RESOLVER_LABEL] === id && State === 'running'))
    return 'stopped';
  const hasJustAnswered =
    performance.now() - (answeredAt.get(connection) ?? Number.NEGATIVE_INFINITY) < ANSWER_HOLDS_MS;
  if (hasJustAnswered || forbidding.has(connection)) return 'running';
  try {
    await askDns(
      connection,
      { address: INNER_ADDRESS, port: 53 },
      RESOLVER_OWN_NAME,
      'A',
      AbortSignal.timeout(TIMEOUT_MS),
    );
    answeredAt.set(connection, performance.now());
  } catch (error) {
    if (toEnvelope(error).code !== 'forwarding-refused') return 'silent';
    forbidding.add(connection);
  }
  return 'running';
}
