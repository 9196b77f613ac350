/** The options that Traefik 2 and 3 accept in tags. One unknown option makes Traefik skip the whole instance. */

/** Returns paths below a prefix. A final `*` stands for any further path. */
const below = (prefix: string, options: string): string[] =>
  options.split(/\s+/).map((option) => `${prefix}.${option}`);

const TLS = ['tls', ...below('tls', 'certresolver options domains.main domains.sans')];
const ROUTER = ['rule', 'rulesyntax', 'entrypoints', 'middlewares', 'service', 'priority', ...TLS];
const AUTH = 'users usersfile realm removeheader headerfield';

/** By kind of object; in lower case, and without indexes such as `[0]`. */
const TRAEFIK_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  'http.routers': [...ROUTER, 'observability.*'],
  'tcp.routers': [...ROUTER, 'tls.passthrough'],
  'udp.routers': ['entrypoints', 'service'],
  'http.services': [
    'middlewares',
    ...below(
      'loadbalancer',
      'passhostheader serverstransport strategy responseforwarding.flushinterval sticky sticky.cookie passivehealthcheck.*',
    ),
    ...below('loadbalancer.server', 'port scheme url weight preservepath'),
    ...below('loadbalancer.sticky.cookie', 'name secure httponly samesite maxage path domain'),
    ...below(
      'loadbalancer.healthcheck',
      'path port scheme mode method status interval unhealthyinterval timeout hostname followredirects headers.*',
    ),
  ],
  'tcp.services': below(
    'loadbalancer',
    'server.port server.tls serverstransport terminationdelay proxyprotocol proxyprotocol.version healthcheck.*',
  ),
  'udp.services': ['loadbalancer.server.port'],
  'http.middlewares': [
    ...[
      'addprefix.prefix',
      'chain.middlewares',
      'compress',
      'contenttype',
      'grpcweb.alloworigins',
      'replacepath.path',
      'stripprefixregex.regex',
    ],
    ...below('basicauth', AUTH),
    ...below('digestauth', AUTH),
    ...below(
      'buffering',
      'maxrequestbodybytes memrequestbodybytes maxresponsebodybytes memresponsebodybytes retryexpression',
    ),
    ...below('circuitbreaker', 'expression checkperiod fallbackduration recoveryduration responsecode'),
    ...below(
      'compress',
      'excludedcontenttypes includedcontenttypes minresponsebodybytes encodings defaultencoding',
    ),
    ...below('errors', 'status service query statusrewrites.* errorrequestheaders'),
    ...below(
      'forwardauth',
      `address tls.* trustforwardheader authresponseheaders authresponseheadersregex authrequestheaders
      addauthcookiestoresponse headerfield forwardbody maxbodysize maxresponsebodysize preservelocationheader preserverequestmethod
      authsigninurl`,
    ),
    ...below(
      'headers',
      `customrequestheaders.* customresponseheaders.* accesscontrolallowcredentials accesscontrolallowheaders
      accesscontrolallowmethods accesscontrolalloworiginlist accesscontrolalloworiginlistregex accesscontrolexposeheaders
      accesscontrolmaxage addvaryheader allowedhosts hostsproxyheaders sslproxyheaders.* stsseconds stsincludesubdomains stspreload
      forcestsheader framedeny customframeoptionsvalue contenttypenosniff browserxssfilter custombrowserxssvalue contentsecuritypolicy
      contentsecuritypolicyreportonly publickey referrerpolicy permissionspolicy isdevelopment featurepolicy sslredirect
      ssltemporaryredirect sslhost sslforcehost`,
    ),
    ...below('inflightreq', 'amount sourcecriterion.*'),
    ...below('ipallowlist', 'sourcerange ipstrategy ipstrategy.* rejectstatuscode'),
    ...below('ipwhitelist', 'sourcerange ipstrategy ipstrategy.*'),
    ...below('passtlsclientcert', 'pem info.*'),
    ...below('ratelimit', 'average period burst sourcecriterion.* redis.*'),
    ...below('redirectregex', 'regex replacement permanent'),
    ...below('redirectscheme', 'scheme port permanent'),
    ...below('replacepathregex', 'regex replacement'),
    ...below(
      'retry',
      'attempts initialinterval timeout status maxrequestbodybytes disableretryonnetworkerror retrynonidempotentmethod',
    ),
    ...below('stripprefix', 'prefixes forceslash'),
    ...['contenttype.autodetect', 'encodedcharacters.*', 'plugin.*'],
  ],
  'tcp.middlewares': ['inflightconn.amount', 'ipallowlist.sourcerange', 'ipwhitelist.sourcerange'],
};

/** `traefik.tags` and `traefik.constraint-label` are conventions for a provider's constraints. */
const GENERAL = /^traefik\.(enable|tags?|constraint[\w-]*|consulcatalog\.(connect|canary)|tls\.stores\..+)$/;

/** Returns whether Traefik 2 or 3 reads a key from the catalog. */
export function isTraefikOption(key: string): boolean {
  const plain = key.toLowerCase().replace(/\[\d+\]/g, '');
  const [, protocol, kind, , ...rest] = plain.split('.');
  const path = rest.join('.');
  const matches = (option: string): boolean =>
    option.endsWith('*') ? path.startsWith(option.slice(0, -1)) : path === option;
  return GENERAL.test(plain) || TRAEFIK_OPTIONS[`${protocol}.${kind}`]?.some(matches) === true;
}
