/** The entries of the secret store that begin and end the replacement of a cluster's CA. */

import { CA_CERTIFICATE, CA_KEY, type SecretValues } from '../../../shared/desired/index.js';
import { SUPPLIED_PREFIX } from '../../../shared/desired/kept-security.js';
import {
  CA_CERTIFICATE_NEXT,
  CA_KEY_NEXT,
  nextNameOf,
  replacedNameOf,
} from '../../../shared/desired/next-ca.js';
import { FORMER_CA } from '../../../shared/desired/tls.js';
import { RaftyardError } from '../../../shared/errors.js';
import { externalCertificates } from '../../../shared/plan/security/ca-issues.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { KeyPair } from '../../consul/certificates.js';
import type { Changes } from '../../store/secrets/types.js';
import { caOf, certificatesToMake, endsSoon, newCertificates } from './certificates.js';
import { exposureIn } from './exposure.js';
import { type Contents, formerOf } from './history.js';

type Stored = Pick<Contents, 'values' | 'history'>;

const renamed = (values: SecretValues, nameOf: (name: string) => string | undefined): SecretValues =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => {
      const other = nameOf(name);
      return other === undefined ? [] : [[other, value]];
    }),
  );

/** Returns the next CA and its certificates under the current names, with the supplied certificates whose names they keep. */
const asCurrent = (values: SecretValues): SecretValues => ({
  ...renamed(values, (name) => (name.startsWith(SUPPLIED_PREFIX) ? name : undefined)),
  ...renamed(values, replacedNameOf),
});

/** Returns the names of the next CA's certificates and keys that the next apply creates. */
export const nextCertificatesToMake = (topology: Topology, values: SecretValues): readonly string[] =>
  CA_CERTIFICATE_NEXT in values
    ? certificatesToMake(topology, asCurrent(values)).flatMap(({ certificate, key }) =>
        [certificate, key].flatMap((name) => nextNameOf(name) ?? []),
      )
    : [];

/** Returns the entries of the next CA's missing certificates. @param begin creates that CA if there is none */
export async function nextCaEntries(
  topology: Topology,
  values: SecretValues,
  begin: boolean,
): Promise<SecretValues> {
  if (!begin && !(CA_CERTIFICATE_NEXT in values)) return {};
  return renamed(await newCertificates(topology, asCurrent(values)), nextNameOf);
}

/** Returns the changes that remove the next CA and its certificates. */
export const withoutNextCa = (values: SecretValues): Changes =>
  Object.fromEntries(
    Object.keys(values).flatMap((name) => (replacedNameOf(name) === undefined ? [] : [[name, null]])),
  );

/** Returns the changes that make the next CA the current one. */
export const promotedCa = (values: SecretValues): Changes => ({
  ...renamed(values, replacedNameOf),
  ...withoutNextCa(values),
  [FORMER_CA]: null,
});

/** Returns whether a CA was replaced on purpose, perhaps because its key had leaked. */
const isRetired = ({ history }: Stored, certificate: string): boolean =>
  formerOf({ history }, CA_CERTIFICATE).some(
    ({ value, displaced }) => displaced !== true && value.includes(certificate),
  );

/** Returns a store's values without a next CA that has been used and replaced since, which an old recovery kit can bring back. */
export function withoutRetiredCa(stored: Stored): SecretValues {
  const { values } = stored;
  const next = values[CA_CERTIFICATE_NEXT];
  if (next === undefined || !isRetired(stored, next)) return values;
  return renamed(values, (name) => (replacedNameOf(name) === undefined ? name : undefined));
}

/**
 * Returns the entries for the user's own CA: as the next one if the cluster has another, and only its key if agents trust it already.
 * @throws RaftyardError conflict if it cannot replace the cluster's CA now
 */
export function ownCaEntries(
  topology: Topology,
  stored: Stored,
  { certificate, key }: KeyPair,
): SecretValues {
  const { values } = stored;
  const [trusted, next] = [values[CA_CERTIFICATE], values[CA_CERTIFICATE_NEXT]];
  if (trusted === undefined) return { [CA_CERTIFICATE]: certificate, [CA_KEY]: key };
  if (values[CA_KEY] === undefined && trusted.includes(certificate)) return { [CA_KEY]: key };
  if (caOf(values) === certificate || next === certificate) return {};
  if (next !== undefined)
    throw new RaftyardError('conflict', msg`this cluster already has a new CA, which its agents may trust`, {
      hint:
        exposureIn(stored) === undefined
          ? msg`Apply the document to finish that replacement${suggest('apply')}, then import this CA.`
          : msg`Finish the replacement of all secrets${suggest('rotate-all')}, then import this CA.`,
    });
  if (isRetired(stored, certificate))
    throw new RaftyardError('conflict', msg`this CA was replaced earlier, and its key may be exposed`, {
      hint: msg`Create a new CA, and import that one.`,
    });
  const external = externalCertificates(topology);
  if (external === undefined) return { [CA_CERTIFICATE_NEXT]: certificate, [CA_KEY_NEXT]: key };
  if (!endsSoon(caOf(values) ?? ''))
    throw new RaftyardError('conflict', external.message, { hint: external.hint });
  // The other program takes no part in rounds, so a CA that expires is exchanged in one step.
  return { [FORMER_CA]: trusted, [CA_CERTIFICATE]: certificate, [CA_KEY]: key };
}
