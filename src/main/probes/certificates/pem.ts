/** Prints and parses certificate files. No script prints a private key, which may be in the same file. */
import { X509Certificate } from 'node:crypto';
import { expiryOf } from '../../consul/certificates.js';

/** The address with which `sed` selects the certificates of a file. */
export const CERTIFICATE_LINES = '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/';

/** Shell function. `certificates NAME PATH` prints the certificates of a file, or of a directory's files, as a section. */
export const CERTIFICATES_FUNCTION = `certificates() {
  [ -n "$2" ] || return 0
  for file in "$2" "$2"/*; do
    # The last line of a file may lack its newline.
    [ ! -f "$file" ] || { head -c 1048576 -- "$file" | sed -n "${CERTIFICATE_LINES}s/^/$1=/p"; echo; }
  done
}
`;

/** Returns the PEM blocks whose label ends with `label`. RFC 7468 */
export const pemBlocks = (text: string, label: string): string[] =>
  text.match(
    new RegExp(`-----BEGIN (?:[A-Z0-9 ]+ )?${label}-----[^]*?-----END (?:[A-Z0-9 ]+ )?${label}-----`, 'g'),
  ) ?? [];

/** Returns the certificates of a PEM text; none if one is damaged, because an agent rejects such a chain. */
export function certificatesIn(text: string): readonly X509Certificate[] {
  try {
    return pemBlocks(text, 'CERTIFICATE').map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}

/** Returns the certificates of a CA bundle. Like Consul, it skips those that are damaged. */
export const authoritiesIn = (text: string): readonly X509Certificate[] =>
  text.split(/(?=-----BEGIN CERTIFICATE)/).flatMap(certificatesIn);

/** Returns when a CA bundle expires (ISO 8601): with its last certificate, since it may keep a former CA. */
export const bundleExpiry = (text: string): string | undefined =>
  authoritiesIn(text)
    .flatMap((one) => expiryOf(String(one)) ?? [])
    .sort()
    .at(-1);

/** Returns whether a certificate leads to a trusted one, through the intermediates that follow it. */
export function isTrusted(
  [leaf, ...intermediates]: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): boolean {
  const signs = (ca: X509Certificate): boolean => leaf?.issuer === ca.subject && leaf.verify(ca.publicKey);
  if (trusted.some(signs)) return true;
  const next = intermediates.find(signs);
  return next !== undefined && isTrusted([next, ...intermediates.filter((one) => one !== next)], trusted);
}
