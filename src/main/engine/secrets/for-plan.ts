/** Describes a cluster's secrets to the planner, by digests and dates only. */
import { renderSecrets, type SecretValues } from '../../../shared/desired/index.js';
import { SECONDARY_KEY_PREFIX } from '../../../shared/desired/kept-security.js';
import type { PlanSecrets } from '../../../shared/plan/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { sha256 } from '../../lib/sha256.js';
import { certificatesForPlan, certificatesToMake } from './certificates.js';
import { nextCertificatesToMake } from './next-ca.js';

export function planSecretsOf(topology: Topology, stored: SecretValues): Omit<PlanSecrets, 'rotate'> {
  // Certificates that the next apply renews count as missing in the plan.
  const gone = new Set([
    ...certificatesToMake(topology, stored).flatMap((spec) => [spec.certificate, spec.key]),
    ...nextCertificatesToMake(topology, stored),
  ]);
  const values = Object.fromEntries(Object.entries(stored).filter(([name]) => !gone.has(name)));
  return {
    certificates: certificatesForPlan(topology, stored),
    secondaryKeys: Object.entries(stored).flatMap(([name, key]) =>
      name.startsWith(SECONDARY_KEY_PREFIX) ? sha256(Buffer.from(key)) : [],
    ),
    digest: (template) => {
      try {
        return sha256(Buffer.from(renderSecrets(template, values)));
      } catch {
        return undefined;
      }
    },
  };
}
