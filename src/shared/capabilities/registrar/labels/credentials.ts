/** Detects credentials in labels. Anyone can read the catalog, so false positives are preferred to leaks. */

/** Matched against the end of a key without its separators, so that `client-secret` matches and `token-url` does not. */
const SECRET_KEY =
  /(password|passwd|passphrase|secret|token|credential|authorization|cookie|(api|access|private|secret|signing|encryption|license|auth)key)s?$/;

/** Too short to match inside other words, such as `bypass`. */
const SECRET_WORD = /(^|[._-])(pass|pwd|pw|key|auth|dsn)$/i;

const SECRET_VALUES = [
  // A URL with a password
  /:\/\/[^/\s:@]*:[^/\s@]+@/,
  // An entry of htpasswd or htdigest
  /:(\$\$?(apr1|2[abxy]?|[156])\$|\{SHA\}|[^:\s]+:[0-9a-f]{32}(,|$))/,
  /-----BEGIN [A-Z ]*PRIVATE KEY/,
  /\b(Bearer|Basic) (?=[a-z]*[A-Z\d][\w+/=.~-]*[A-Z\d=])[\w+/=.~-]{8}/,
  // A parameter of a query or a connection string
  /[?&; ][\w-]{0,32}(password|pwd|secret|token|api[_-]?key)=[^&;\s]/i,
  // A Traefik rule that compares a secret header or parameter
  /\b(Headers?|Query)(Regexp)?\(\s*[`"][\w-]{0,32}(authorization|password|secret|token|key)[`"=]/i,
];

/** Traefik's options that name a cookie or header, or switch one on, without containing its value. */
const HARMLESS_KEY = /\.(sticky\.cookie|accesscontrolallowcredentials)$/i;

function isSecretKey(key: string): boolean {
  const plain = key.replace(/(\[\d+\])+$/, '');
  if (HARMLESS_KEY.test(plain)) return false;
  return (
    /\.(basicauth|digestauth|auth\.basic|auth\.digest)\.users$|\.auth\.basic$/i.test(plain) ||
    SECRET_WORD.test(plain) ||
    SECRET_KEY.test(plain.toLowerCase().replace(/[._-]/g, ''))
  );
}

/** Returns whether a label, or a tag of the form `key=value`, looks like a credential by its key or its value. */
export const holdsCredentials = (key: string, value: string): boolean =>
  value !== '' && (isSecretKey(key) || SECRET_VALUES.some((pattern) => pattern.test(value)));
