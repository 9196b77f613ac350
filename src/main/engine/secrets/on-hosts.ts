/** Recognizes keys that a restore or merge displaced in the store, but that the hosts still have. */
import { CA_CERTIFICATE, CA_KEY, GOSSIP_KEY } from '../../../shared/desired/index.js';
import { CA_CERTIFICATE_NEXT, CA_KEY_NEXT } from '../../../shared/desired/next-ca.js';
import type { Facts } from '../../../shared/plan/facts.js';
import { configuredGossipKeys } from '../../../shared/plan/security/kept-gossip-keys.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';
import { keyIn, signerIn } from './supplied.js';

/** The part of `ClusterSecrets` that is needed here. */
interface Secrets {
  has(name: string): boolean;
  value(name: string): string;
  formerValues(name: string, options: { readonly displaced: boolean }): readonly string[];
  heldBy(connection: HostConnection): Promise<boolean>;
  recognize(used: ReadonlyMap<string, { readonly secret: string }>): void;
}

const displaced = (secrets: Secrets, name: string): readonly string[] =>
  secrets.formerValues(name, { displaced: true });

const withDigest = (values: readonly string[], digest: string | undefined): string | undefined =>
  values.find((value) => sha256(value) === digest);

/** Recognizes a gossip key that all inspected hosts have. */
export function recognizeGossipKey(secrets: Secrets, facts: Facts): void {
  const [digest, other] = configuredGossipKeys(facts);
  const secret = withDigest(displaced(secrets, GOSSIP_KEY), digest);
  if (secret !== undefined && other === undefined) secrets.recognize(new Map([[GOSSIP_KEY, { secret }]]));
}

/** Recognizes a displaced CA and its key, under the names of the current or the next one. */
function recognizePair(
  secrets: Secrets,
  names: readonly [string, string],
  certificate: string | undefined,
): void {
  const key = displaced(secrets, names[1]).find((one) => signerIn(certificate ?? '', keyIn(one)));
  if (certificate === undefined || key === undefined) return;
  secrets.recognize(
    new Map([
      [names[0], { secret: certificate }],
      [names[1], { secret: key }],
    ]),
  );
}

/**
 * Recognizes the CA of an approved host, and the next one if two replacements were begun independently. This cannot wait for the facts,
 * because the CA authenticates the servers that provide them.
 * @param path of the CA's certificate on the host
 */
export async function recognizeCa(secrets: Secrets, connection: HostConnection, path: string): Promise<void> {
  const [current, next] = [displaced(secrets, CA_CERTIFICATE), displaced(secrets, CA_CERTIFICATE_NEXT)];
  if (current.length + next.length === 0 || !(await secrets.heldBy(connection))) return;
  const { stdout } = await connection
    .script('sha256sum < "$1"', [path], { root: 'if-possible' })
    .catch(() => ({ stdout: '' }));
  const digest = stdout.slice(0, 64);
  const stored = (name: string): string => (secrets.has(name) ? secrets.value(name) : '');
  // A host that has reached the next CA does not make it the current one: the other hosts may not have it yet.
  if (sha256(stored(CA_CERTIFICATE_NEXT)) === digest) return;
  recognizePair(secrets, [CA_CERTIFICATE, CA_KEY], withDigest(current, digest));
  const trusted = next.find((one) => withDigest([one, stored(CA_CERTIFICATE) + one], digest));
  recognizePair(secrets, [CA_CERTIFICATE_NEXT, CA_KEY_NEXT], trusted);
}
