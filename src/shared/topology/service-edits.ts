/** Edits of services and their checks from the inspector: text in, text out, comments kept. */
import { type DocumentPath, type DocumentValue, edit } from './document.js';
import { freeName, type NodeRef, valueAt } from './edits.js';
import { text as asText, fields, list } from './lenient.js';
import { ALL_CHECK_KINDS, type AnyCheckKind } from './services-shape.js';

const servicesAt = ({ datacenter, node }: NodeRef): DocumentPath => [
  'datacenters',
  datacenter,
  'nodes',
  node,
  'services',
];

/** Removes an entry from a list; removes the list as well if it was the last entry. */
function without(text: string, path: DocumentPath, index: number): string {
  const last = list(valueAt(text, path)).length <= 1;
  return edit(text, (document) => {
    document.delete(last ? path : [...path, index]);
  });
}

/** Appends a service to a node's list. */
export function addService(text: string, ref: NodeRef): string {
  const path = servicesAt(ref);
  const there = list(valueAt(text, path));
  const taken = there.flatMap((entry) => [asText(fields(entry)['name']), asText(fields(entry)['id'])]);
  return edit(text, (document) => document.insert(path, there.length, { name: freeName('service', taken) }));
}

/** Appends definitions, such as those of `readServiceFile`, to a node's list; one whose ID is there already replaces that service. */
export function addServices(
  text: string,
  ref: NodeRef,
  services: readonly Readonly<Record<string, DocumentValue>>[],
): string {
  const path = servicesAt(ref);
  const idOf = (entry: unknown): unknown => fields(entry)['id'] ?? fields(entry)['name'];
  const ids = list(valueAt(text, path)).map(idOf);
  return edit(text, (document) => {
    for (const service of services) {
      const at = ids.indexOf(idOf(service));
      if (at < 0) document.insert(path, Number.POSITIVE_INFINITY, service);
      else document.set([...path, at], service);
    }
  });
}

/** Returns the document without the node’s service at that index. */
export const removeService = (text: string, ref: NodeRef, index: number): string =>
  without(text, servicesAt(ref), index);

const written = (kind: AnyCheckKind, port: number): Record<string, DocumentValue> => {
  switch (kind) {
    case 'http':
      return { http: `http://127.0.0.1:${port}/`, interval: '10s' };
    case 'tcp':
      return { tcp: `127.0.0.1:${port}`, interval: '10s' };
    case 'grpc':
    case 'h2ping':
    case 'udp':
      return { [kind]: `127.0.0.1:${port}`, interval: '10s' };
    case 'alias':
      return { alias_service: 'web' };
    case 'ttl':
      return { ttl: '30s' };
    case 'docker':
      return { docker: 'web', command: ['/bin/sh', '-c', 'exit 0'], interval: '10s' };
    case 'script':
      return { script: ['/usr/local/bin/check.sh'], interval: '30s' };
  }
};

const portOf = (text: string, service: DocumentPath): number => {
  const port = valueAt(text, [...service, 'port']);
  return typeof port === 'number' ? port : 80;
};

/** Adds a check with example values to a service. @param service path of the service in the document */
export function addCheck(text: string, service: DocumentPath, kind: AnyCheckKind = 'http'): string {
  const path = [...service, 'checks'];
  const at = list(valueAt(text, path)).length;
  return edit(text, (document) => document.insert(path, at, written(kind, portOf(text, service))));
}

/** Returns whether an index is that of Consul's `check`, which follows the entries of `checks`. */
const isSingle = (text: string, service: DocumentPath, index: number): boolean =>
  index === list(valueAt(text, [...service, 'checks'])).length &&
  valueAt(text, [...service, 'check']) !== undefined;

/** Returns the document without the service’s check at that index. */
export const removeCheck = (text: string, service: DocumentPath, index: number): string =>
  isSingle(text, service, index)
    ? edit(text, (document) => document.delete([...service, 'check']))
    : without(text, [...service, 'checks'], index);

/** Keys that belong to one kind of check, besides the one that is named like it. */
const OF_ONE_KIND =
  'command args docker_container_id shell alias_service alias_node method header body disable_redirects tcp_use_tls grpc_use_tls h2ping_use_tls';

/** Changes the kind of a check; interval and timeout are kept if the new kind has them. */
export function setCheckKind(text: string, service: DocumentPath, index: number, kind: AnyCheckKind): string {
  const path = isSingle(text, service, index) ? [...service, 'check'] : [...service, 'checks', index];
  const before = valueAt(text, path);
  const old = (typeof before === 'object' && before !== null ? before : {}) as Record<string, DocumentValue>;
  const fresh = written(kind, portOf(text, service));
  const own: ReadonlySet<string> = new Set([
    ...ALL_CHECK_KINDS,
    ...OF_ONE_KIND.split(' '),
    ...(kind === 'ttl' || kind === 'alias' ? ['interval', 'timeout'] : []),
  ]);
  const kept = Object.fromEntries(Object.entries(old).filter(([key]) => !own.has(key)));
  return edit(text, (document) => document.set(path, { ...fresh, ...kept }));
}
