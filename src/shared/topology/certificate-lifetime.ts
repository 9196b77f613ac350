/** How long the certificates that Raftyard issues are valid. */
import { msg } from '../text/message.js';
import { durationMs } from '../values/index.js';
import type { Draft } from './draft.js';
import type { Report } from './report.js';
import { SETTINGS } from './settings.js';
import type { Topology } from './types.js';

const DAY_MS = 86_400_000;

/** One year, like `consul tls cert create`. https://developer.hashicorp.com/consul/commands/tls/cert */
const ONE_YEAR = '8760h';
/** 820 days: Apple's systems reject a server certificate that is valid for more than 825. */
const FOR_BROWSERS = '19680h';

type Lifetime = Pick<Topology, 'certificateLifetime' | 'longCertificates' | 'api'>;

/**
 * Returns the lifetime of a cluster's certificates; undefined if they last as long as the CA. Their expiry protects little, because a
 * server's disk also holds the management token, which never expires.
 */
export function certificateLifetimeOf({
  certificateLifetime,
  longCertificates,
  api,
}: Lifetime): string | undefined {
  if (certificateLifetime !== undefined) return certificateLifetime;
  if (longCertificates !== true) return ONE_YEAR;
  return api === 'exposed' ? FOR_BROWSERS : undefined;
}

/** Returns that lifetime in milliseconds, which may be infinite. */
export function certificateLifetimeMs(topology: Lifetime): number {
  const lifetime = certificateLifetimeOf(topology);
  return lifetime === undefined ? Number.POSITIVE_INFINITY : (durationMs(lifetime) ?? 0);
}

/** A shorter lifetime leaves less than ten days for the apply that renews the certificates. */
const SHORT_MS = 30 * DAY_MS;

/** Warns of a lifetime that has no effect, or that is short. */
export function checkCertificateLifetime(draft: Draft, report: Report): void {
  const { certificateLifetime: written } = draft;
  if (written === undefined || !SETTINGS.certificateLifetime.schema.safeParse(written).success) return;
  const path = ['certificateLifetime'];
  if (!draft.secure.tls)
    report.warn('certificate-lifetime-unused', path, msg`this has no effect without secure.tls`);
  else if ((durationMs(written) ?? 0) < SHORT_MS)
    report.warn(
      'certificate-lifetime-short',
      path,
      msg`certificates expire after ${written}, and only apply renews them: unless you apply during the last third of that time, the agents can no longer connect to the servers`,
    );
}
