/** API requests that Consul's own UI makes, from 0.5.2 to 1.21 (source: its adapters and repositories). Pure. */

/** Readable paths below /v1. Consul before 1.0 also has GET requests with side effects (`agent/force-leave`), but none of these. */
const READ = [
  'catalog/datacenters',
  'catalog/connect/*',
  'connect/intentions',
  'connect/intentions/*',
  'coordinate/nodes',
  'discovery-chain/*',
  'health/service/*',
  'internal/ui/*',
  'kv/*',
  'namespace/*',
  'namespaces',
  'operator/autopilot/state',
  'operator/license',
  'partition/*',
  'partitions',
  'peering/*',
  'peerings',
  'session/info/*',
  'session/node/*',
  'status/leader',
];
/** POST requests without side effects: the UI queries its permissions. */
const HARMLESS_POST = ['internal/acl/authorize'];
/** Paths that may be changed while changes are allowed. */
const CHANGE = [
  'catalog/deregister',
  'connect/intentions',
  'connect/intentions/*',
  'kv/*',
  'namespace/*',
  'partition/*',
  'peering/*',
  'session/destroy/*',
];

const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const ACL_READ = new RegExp(
  `^/v1/acl/(tokens|policies|roles|auth-methods|binding-rules|auth-method/[\\w-]+|token/self|(token|policy|role)/${UUID})$`,
);
const ACL_CHANGE = new RegExp(`^/v1/acl/(token|policy|role)(?:/(${UUID})(?:/clone)?)?$`);

export interface AclChange {
  readonly type: 'token' | 'policy' | 'role';
  /** Undefined for a new object. */
  readonly id: string | undefined;
}

/** Returns the ACL object that a write request to a path names; undefined if it names none. @param path without query */
export function aclChangeOf(path: string): AclChange | undefined {
  const [, type, id] = ACL_CHANGE.exec(path) ?? [];
  return type === 'token' || type === 'policy' || type === 'role' ? { type, id } : undefined;
}

/** Returns the decoded path, as agents interpret it; null if it has a `.` or `..` segment or cannot be decoded. */
function decoded(path: string): string | null {
  try {
    const text = decodeURIComponent(path);
    return text.split('/').some((segment) => segment === '.' || segment === '..') ? null : text;
  } catch {
    return null;
  }
}

/**
 * Classifies a request: `read`, `change`, or `none` if a Consul UI does not make it.
 * @param path without query, as sent
 */
export function kindOf(method: string, path: string): 'read' | 'change' | 'none' {
  const plain = decoded(path);
  if (plain === null) return 'none';
  const reads = method === 'GET' || method === 'HEAD';
  if (/^\/ui(\/|$)/.test(plain)) return reads ? 'read' : 'none';
  // Matched as sent, so that no other spelling of a path gets past the checks of ACL requests.
  if (path.startsWith('/v1/acl/')) {
    if (reads) return ACL_READ.test(path) ? 'read' : 'none';
    const changes = method === 'POST' ? path === '/v1/acl/logout' : aclChangeOf(path) !== undefined;
    return changes ? 'change' : 'none';
  }
  const among = (list: readonly string[]): boolean =>
    list.some((entry) =>
      entry.endsWith('/*') ? plain.startsWith(`/v1/${entry.slice(0, -1)}`) : plain === `/v1/${entry}`,
    );
  if (reads) return among(READ) ? 'read' : 'none';
  if (method === 'POST' && among(HARMLESS_POST)) return 'read';
  return among(CHANGE) ? 'change' : 'none';
}

/**
 * Returns the query without `token`, which would override the token that is added later. Agents before 1.9 treat `;` like `&`.
 * @param search with its question mark, or empty
 */
export function withoutToken(search: string): string {
  const isToken = (part: string): boolean => {
    const [name = ''] = part.split('=', 1);
    try {
      return decodeURIComponent(name) === 'token';
    } catch {
      // Agents ignore such a part.
      return true;
    }
  };
  const kept = search
    .slice(1)
    .split(/[&;]/)
    .filter((part) => part !== '' && !isToken(part));
  return kept.length === 0 ? '' : `?${kept.join('&')}`;
}
