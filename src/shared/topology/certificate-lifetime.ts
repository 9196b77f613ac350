/** How long the certificates that Raftyard issues are valid. */
import { msg } from '../text/message.js';
import { durationMs } from '../values/index.js';
import type { Draft } from './draft.js';
import type { Report } from './report.js';
import { DEFAULT_CERTIFICATE_LIFETIME, SETTINGS } from './settings.js';
import type { Topology } from './types.js';

const DAY_MS = 86_400_000;

/** Returns the lifetime of a cluster's certificates in milliseconds. */
export const certificateLifetimeMs = ({
  certificateLifetime: written = DEFAULT_CERTIFICATE_LIFETIME,
}: Pick<Topology, 'certificateLifetime'>): number => durationMs(written) ?? 0;

/** A shorter lifetime leaves less than ten days for the apply that renews the certificates. */
const SHORT_MS = 30 * DAY_MS;

/** Warns of a lifetime that has no effect, or that is short. */
export function checkCertificateLifetime(draft: Draft, report: Report): void {
  const { certificateLifetime: written } = draft;
  if (written === undefined || !SETTINGS.certificateLifetime.schema.safeParse(written).success) return;
  const path = ['certificateLifetime'];
  if (!draft.secure.tls)
    report.warn('certificate-lifetime-unused', path, msg`this has no effect without secure.tls`);
  else if (certificateLifetimeMs({ certificateLifetime: written }) < SHORT_MS)
    report.warn(
      'certificate-lifetime-short',
      path,
      msg`certificates expire after ${written}, and only apply renews them: unless you apply during the last third of that time, the agents can no longer connect to the servers`,
    );
}
