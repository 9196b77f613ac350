/** The secrets and files of a cluster whose CA is being replaced. */
import { secretPlaceholder } from './paths.js';
import { CA_CERTIFICATE, CA_KEY } from './tls.js';

/** Names of the CA that replaces the current one. While they are stored, every apply continues the replacement. */
export const CA_CERTIFICATE_NEXT = 'tls-ca-next';
export const CA_KEY_NEXT = 'tls-ca-key-next';

/** Returns the name of the secret that replaces a CA's or an agent's certificate or key; undefined for other secrets. */
export function nextNameOf(name: string): string | undefined {
  if (name === CA_CERTIFICATE) return CA_CERTIFICATE_NEXT;
  if (name === CA_KEY) return CA_KEY_NEXT;
  return /^tls-(cert|key)\//.test(name) ? name.replace('tls-', 'tls-next') : undefined;
}

/** The inverse of {@link nextNameOf}. */
export function replacedNameOf(name: string): string | undefined {
  if (name === CA_CERTIFICATE_NEXT) return CA_CERTIFICATE;
  if (name === CA_KEY_NEXT) return CA_KEY;
  return /^tls-next(cert|key)\//.test(name) ? name.replace('tls-next', 'tls-') : undefined;
}

/** Templates of ca.pem, by the CAs that an agent trusts. */
export const TRUSTED = {
  old: secretPlaceholder(CA_CERTIFICATE),
  both: `${secretPlaceholder(CA_CERTIFICATE)}${secretPlaceholder(CA_CERTIFICATE_NEXT)}`,
  new: secretPlaceholder(CA_CERTIFICATE_NEXT),
} as const;

export type Trust = keyof typeof TRUSTED;

/** Returns the template of an agent's certificate or key from the next CA. */
export const fromNextCa = (template: string): string =>
  template.replace(/^@@raftyard:(.+)@@$/, (_all, name: string) =>
    secretPlaceholder(nextNameOf(name) ?? name),
  );

/** Returns whether the file of an agent's certificate or key is from the next CA. */
export const isFromNextCa = ({ template }: { readonly template: string }): boolean =>
  fromNextCa(template) === template;

/** Returns an agent's TLS files at a point of the replacement. @param reissued its own certificate is from the next CA */
export const filesDuringReplacement = <File extends { readonly template: string }>(
  files: readonly File[],
  trust: Trust,
  reissued: boolean,
): File[] =>
  files.map((file) => {
    if (file.template === TRUSTED.old) return { ...file, template: TRUSTED[trust] };
    return reissued ? { ...file, template: fromNextCa(file.template) } : file;
  });
