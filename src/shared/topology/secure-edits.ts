/** Edits of `secure`, whose written form depends on the document's format and style. */
import type { TopologyDocument } from './document.js';
import { omittedParts, SECURE_PARTS, type Secure, secureOf, writtenSecure } from './secure-parts.js';

const PATH = ['secure'];

/** Turns these parts on or off, and keeps the others. A part that is turned on is written, so that it also secures a running cluster. */
export function setSecure(document: TopologyDocument, parts: Partial<Secure>): void {
  const values = document.get([]);
  const stillOmitted = omittedParts(values).secureByOmission?.filter((part) => !(part in parts));
  const [old, next] = [
    document.get(PATH),
    writtenSecure(values, { ...secureOf(values), ...parts }, stillOmitted),
  ];
  if (next === undefined) document.delete(PATH);
  else if (typeof next === 'boolean' || typeof old !== 'object' || old === null) document.set(PATH, next);
  // Key by key, which keeps the comments of the mapping.
  else
    for (const part of SECURE_PARTS.filter((one) => one in parts)) {
      const value = next[part];
      if (value === undefined) document.delete([...PATH, part]);
      else document.set([...PATH, part], value);
    }
}
