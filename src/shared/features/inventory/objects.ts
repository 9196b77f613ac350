/** Machines as objects of JSON or YAML, as the tools of clouds and hypervisors print them. */
import { type Fields, fields } from '../../topology/lenient.js';
import { isIpAddress } from '../../values/index.js';
import { keyOf, type Pair } from './entries.js';
import { columnOf, isAddressHeader } from './row.js';
import { STATE_KEY } from './rules.js';

export const isScalar = (value: unknown): value is string | number | boolean =>
  ['string', 'number', 'boolean'].includes(typeof value);

/** Returns the tags and the state, which are nested: as mappings, as lists of names, or as lists of keys with values. */
export function nestedVariables(object: Fields): Pair[] {
  return Object.entries(object).flatMap(([key, value]): Pair[] => {
    const { Name, name = Name, Tag, items = Tag } = fields(value);
    if (STATE_KEY.test(keyOf(key))) return isScalar(name) ? [[key, String(name)]] : [];
    if (!/^(ec2|freeform)?(tags|labels)$/.test(keyOf(key))) return [];
    const tags = items ?? value;
    const pairs = Array.isArray(tags)
      ? tags.map((tag) => {
          const { TagKey, TagValue, Key = TagKey, Value = TagValue } = fields(tag);
          return isScalar(tag) ? ['tags', tag] : [Key, Value];
        })
      : Object.entries(fields(tags));
    return pairs.flatMap((pair) =>
      pair.every(isScalar) ? [[String(pair[0]), String(pair[1])] as const] : [],
    );
  });
}

const HOLDS_ADDRESSES = /net(work|$)|addr|interface|vpc|ip(s|v[46])?$|^(state|status)$/;
const NOT_ITS_ADDRESS =
  /gateway|mask|dns|nameserver|route|subnet|broadcast|alias|^(lo|docker\w+|br[\da-f]{12})$/;

function nestedAddresses(value: unknown, side: string, depth: number): Pair[] {
  if (typeof value === 'string') return isIpAddress(value) ? [[side, value]] : [];
  if (depth > 6 || typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, item]) => {
    const key = keyOf(field);
    if (NOT_ITS_ADDRESS.test(key) || (depth === 0 && (isScalar(item) || !HOLDS_ADDRESSES.test(key))))
      return [];
    const told = [field, String(fields(item)['type'])].map((word) =>
      /^public/i.test(word) ? 'public' : columnOf(word),
    );
    return nestedAddresses(
      item,
      told.find((one) => one === 'public' || one === 'private') ?? side,
      depth + 1,
    );
  });
}

/** Returns an object as a row, if it describes one machine rather than a collection. */
export function machineRow(given: Fields): Pair[] | undefined {
  // Kubernetes has the name and labels there.
  const { name, labels } = fields(given['metadata']);
  const object: Fields = { name, labels, ...given };
  const own = Object.entries(object).flatMap(([key, value]): Pair[] =>
    isScalar(value) || value === null ? [[key, String(value ?? '')]] : [],
  );
  // A tag such as User or Port is not about SSH.
  const tags = nestedVariables(object).filter(([key]) => /^(name|role|)$/.test(columnOf(key) ?? ''));
  const keys = [...own, ...tags].map(([key]) => key);
  const isNamed = keys.some((key) => columnOf(key) === 'name' || /^(instance)?id$/.test(keyOf(key)));
  const hasState = keys.some((key) => STATE_KEY.test(keyOf(key)));
  const nested = nestedAddresses(object, 'address', 0);
  const isCollection = Object.keys(object).some(
    (key) => /^(hosts|nodes|servers|clients|instances|vms)$/i.test(key) && !isScalar(object[key]),
  );
  const isMachine =
    keys.some(
      (key) =>
        columnOf(key) === 'hostname' || (isAddressHeader(key) && (isNamed || !/(ips|addresses)$/i.test(key))),
    ) ||
    (isNamed &&
      (hasState ||
        'status' in object ||
        (nested.length > 0 && new Set(nested.map(([side]) => side)).size === nested.length) ||
        'network' in object));
  return isMachine && !isCollection ? [...own, ...tags, ...nested] : undefined;
}
