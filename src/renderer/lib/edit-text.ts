/** Names an edit of the document. It quotes no values, which may be secrets. Pure. */
import { type Message, msg, nameList } from '../../shared/text/index.js';

type Mapping = Readonly<Record<string, unknown>>;
type Found = Record<'added' | 'removed' | 'changed', string[]>;

const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isNamedList = (value: unknown): value is readonly (Mapping & { readonly name: string })[] =>
  Array.isArray(value) && value.every((item) => isMapping(item) && typeof item['name'] === 'string');

function compare(before: unknown, after: unknown, path: string, found: Found): void {
  if (before === after) return;
  const [old, now] = [before ?? [], after ?? []];
  if (isNamedList(old) && isNamedList(now)) {
    if (old.length === now.length) {
      for (const [index, item] of old.entries()) compare(item, now[index], item.name, found);
      return;
    }
    const rest = new Map(old.map((item) => [item.name, item]));
    for (const item of now) {
      if (rest.has(item.name)) compare(rest.get(item.name), item, item.name, found);
      else found.added.push(item.name);
      rest.delete(item.name);
    }
    found.removed.push(...rest.keys());
  } else if (isMapping(before) && isMapping(after))
    for (const key of Object.keys({ ...before, ...after }))
      compare(before[key], after[key], path === '' ? key : `${path}.${key}`, found);
  else if (JSON.stringify(before) !== JSON.stringify(after)) found.changed.push(path);
}

/** Returns what an edit did, such as "removing node3", from the parsed document before and after it. */
export function editText(before: Mapping, after: Mapping): Message {
  const found: Found = { added: [], removed: [], changed: [] };
  compare(before, after, '', found);
  const moved = new Set(found.added.filter((name) => found.removed.includes(name)));
  const added = found.added.filter((name) => !moved.has(name));
  const removed = found.removed.filter((name) => !moved.has(name));
  const parts = [
    ...(added.length > 0 ? [msg`adding ${nameList(added)}`] : []),
    ...(removed.length > 0 ? [msg`removing ${nameList(removed)}`] : []),
    ...(moved.size > 0 ? [msg`moving ${nameList([...moved])}`] : []),
    ...(found.changed.length > 0 ? [msg`changing ${nameList(found.changed)}`] : []),
  ];
  return parts.length === 0 ? msg`editing the YAML` : msg`${parts}`;
}
