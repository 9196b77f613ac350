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

/** Endings of a key that only describes a secret, as in `token-url`. */
const ABOUT_SECRET =
  /^(ur[il]|endpoint|file|path|dir|name|header|claim|type|prefix|ttl|expiry|lifetime|timeout|length|size|policy|algorithm|issuer)s?$/;

/** Usually not secret if more words follow, as in `auth-mode` and `cookie-domain`. */
const ONLY_AT_END = /^(auth|cookies?)$/;

/** In Traefik's other keys, the last part is one of its own options, and the rest names routers and middlewares. */
const FREE_TRAEFIK_NAME = /\.middlewares\.[^.]+\.(?:headers\.custom\w+|plugin\.[^.]+)\.(.+)$/i;

/** Returns whether a key names a secret and then what it is for, as in `password_postgres`, `apiKeyProd` and `token2`. */
function hasSecretInside(key: string, value: string): boolean {
  const name = /^traefik\./i.test(key) ? (FREE_TRAEFIK_NAME.exec(key)?.[1] ?? '') : key;
  // A tag with a path before its equals sign is a route, such as Fabio's.
  if (!/^[\w.[\]-]{1,256}$/.test(name) || /^(true|false)$/i.test(value)) return false;
  // Coolify's generated secrets
  if (/^((real)?base64|hex_\d+)_/i.test(name)) return true;
  const words =
    name
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z]+/g) ?? [];
  return (
    !ABOUT_SECRET.test(words.at(-1) ?? '') &&
    words.some((word) => /pass(word|wd|phrase)/.test(word) || (!ONLY_AT_END.test(word) && isSecretKey(word)))
  );
}

/** Returns whether a label, or a tag of the form `key=value`, looks like a credential by its key or its value. */
export const holdsCredentials = (key: string, value: string): boolean =>
  value !== '' &&
  (isSecretKey(key) || hasSecretInside(key, value) || SECRET_VALUES.some((pattern) => pattern.test(value)));
