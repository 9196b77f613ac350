/** Patterns for secrets that must not be logged or passed on: keys, passwords and tokens, from any source. */

export const HIDDEN = '[hidden]';

const NAMES =
  'password|passphrase|passwd|pwd|secret(?:_?id)?|token|encrypt|(?:api|access|secret|private|account)[_-]?key|credentials?|signature';
/** Go chains errors with colons, as in `failed to resolve token: ACL not found`. */
const NOT_AN_ERROR = '(?!(?:ACL|rpc|Permission|No|failed|error|Unexpected|invalid|token) )';
const VALUE = String.raw`(?:\\"[^"]*"|"[^"]*"|'[^']*'|[^\s,;}"]+)`;
/** What separates an option from its value, in a command line or in a printed list of arguments. */
const GAP = String.raw`(?:\\?["'], ?| )`;
/** Programs, each with the option that takes its password. */
const OPTIONS = [
  String.raw`sshpass${GAP}\\?["']?-p`,
  ...[
    ['redis-cli', '-a'],
    ['curl', '(?:-u|--user)'],
    ['mongo(?:sh|dump|restore|export|import|stat|top)?', '-p'],
  ].map(([program, option]) => String.raw`${program}\b[^\n]{0,512}?[ "']${option}`),
].join('|');

const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g, '[private key]'],
  [new RegExp(String.raw`(${NAMES})(\\?["']?\s*[:=]\s*)${NOT_AN_ERROR}${VALUE}`, 'gi'), `$1$2${HIDDEN}`],
  [
    new RegExp(String.raw`((?:^|[\s"'])--?[\w-]{0,20}(?:${NAMES})${GAP})(?!given\b)${VALUE}`, 'gi'),
    `$1${HIDDEN}`,
  ],
  [/\b(X-Consul-Token|Authorization|Cookie)(["']?\s*[:=]\s*)[^\n,}]+/gi, `$1$2${HIDDEN}`],
  [/\b(Bearer) [\w.~+/=-]{8,}/g, `$1 ${HIDDEN}`],
  // The clients of MySQL take the password directly after -p.
  [/(\b(?:mysql|mariadb)[\w-]*\b[^\n]{0,512}?[\s"',]-p)(?:"[^"]*"|'[^']*'|[^\s"']+)/g, `$1${HIDDEN}`],
  [new RegExp(String.raw`(\b(?:${OPTIONS})${GAP}?)${VALUE}`, 'g'), `$1${HIDDEN}`],
  // Oracle takes user/password@database.
  [/(\b(?:jdbc:oracle:\w+:|sqlplus (?:-\w+ )*)[\w$#]+\/)(?:"[^"]*"|\S{1,256})@/gi, `$1${HIDDEN}@`],
  // A data source name of Go's MySQL driver: user:password@tcp(host)/database.
  [/(\w:)\S{1,256}(@(?:tcp[46]?|unix)\()/g, `$1${HIDDEN}$2`],
  [/(:\/\/)[^\s/"]{1,512}@/g, `$1${HIDDEN}@`],
];

/** Returns a text without the secrets that a name, an option, a header or a URL marks as such. */
export const hideSecrets = (text: string): string =>
  PATTERNS.reduce((rest, [pattern, by]) => rest.replace(pattern, by), text);
