/** The metadata of a service: its other `SERVICE_*` labels, within Consul's limits. Environment variables never become metadata. */
import { holdsCredentials } from './credentials.js';
import type { PortSettings } from './labels.js';
import type { Reason } from './types.js';

/** Consul allows 64 pairs; the registrar needs two. https://developer.hashicorp.com/consul/docs/reference/service#meta */
export const MAX_META_LABELS = 62;
export const MAX_META_VALUE_BYTES = 512;

const VALID_KEY = /^(?!consul-|raftyard-)[\w-]{1,128}$/;
const NOT_META = ['id', 'name', 'tags'];

/** Returns the length of a text in UTF-8. */
export const byteLength = (text: string): number => new TextEncoder().encode(text).length;

/** Returns the metadata from a port's settings, and the omitted entries. */
export function serviceMeta(settings: PortSettings): {
  readonly meta: Readonly<Record<string, string>>;
  readonly reasons: readonly Reason[];
} {
  const pairs: [string, string][] = [];
  const reasons: Reason[] = [];
  for (const { key, name, value, source } of settings.values()) {
    if (source !== 'label' || NOT_META.includes(name)) continue;
    if (!VALID_KEY.test(name)) reasons.push({ code: 'meta-key', key });
    else if (byteLength(value) > MAX_META_VALUE_BYTES) reasons.push({ code: 'meta-value', key });
    else if (holdsCredentials(key.slice(-name.length), value)) reasons.push({ code: 'credentials', key });
    else if (pairs.length === MAX_META_LABELS) reasons.push({ code: 'meta-count', key });
    else pairs.push([name, value]);
  }
  return { meta: Object.fromEntries(pairs), reasons };
}
