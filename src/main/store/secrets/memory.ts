import { msg } from '../../../shared/text/index.js';
import type { SecretStore } from './types.js';

/** Returns a store of secrets that are never written to disk and end with the process. */
export function memoryStore(): SecretStore & { readonly kept: Map<string, string> } {
  const kept = new Map<string, string>();
  return {
    kept,
    place: msg`Raftyard’s memory`,
    read: async (prefix) => Object.fromEntries([...kept].filter(([name]) => name.startsWith(prefix))),
    write: async (changes) => {
      for (const [name, value] of Object.entries(changes))
        if (value === null) kept.delete(name);
        else kept.set(name, value);
    },
    update: async (name, next) => void kept.set(name, next(kept.get(name))),
  };
}
