/** Formats the texts of problems. */
import { isMessage, type Message, type MessageValue, msg, type Text } from '../../shared/text/index.js';
import type { Draft, Finding } from '../../shared/topology/index.js';
import { type Say, useLanguage, useSay } from '../i18n/index.js';

/** Returns whether a text begins with an ordinary word, rather than with a name or a key of the document. */
function beginsWithWord(text: MessageValue | undefined): boolean {
  if (!isMessage(text) || 'keepsCase' in text) return false;
  if (text.template.startsWith('{0}')) return beginsWithWord(text.values[0]);
  return /^[a-z]+ /.test(text.template);
}

/** Capitalizes a rendered finding. Findings begin in lower case, because the command line prints them after a prefix. */
export const asSentence = (text: Text, rendered: string): string =>
  beginsWithWord(text) ? rendered.charAt(0).toUpperCase() + rendered.slice(1) : rendered;

/** Returns a function that renders a finding as a sentence of its own. */
export function useSentence(): Say {
  const say = useSay();
  return useLanguage() === 'en' ? (text) => asSentence(text, say(text)) : say;
}

/** Formats a document path: `node2 · host`, `docker01 · ssh.port`; an item without a name is shown by its number: `#2`. */
export function pathLabel(draft: Draft, path: readonly (string | number)[]): string {
  const [top, index, inner, node, ...rest] = path;
  if (typeof index !== 'number') return path.join('.');
  const named = (name: string | undefined, place: number): string =>
    name === undefined || name === '' ? `#${place + 1}` : name;
  const join = (name: string, field: readonly (string | number)[]): string =>
    field.length === 0 ? name : `${name} · ${field.join('.')}`;
  if (top === 'hosts') return join(named(draft.hosts[index]?.name, index), path.slice(2));
  if (top !== 'datacenters') return path.join('.');
  const datacenter = draft.datacenters[index];
  if (inner === 'nodes' && typeof node === 'number')
    return join(named(datacenter?.nodes[node]?.name, node), rest);
  return join(named(datacenter?.name, index), path.slice(2));
}

/** Returns a finding's message and its place. A new host has no address yet, which is common enough for a sentence of its own. */
export function findingText(
  draft: Draft,
  { code, path, message }: Finding,
): { readonly place: string; readonly message: Message } {
  const [top, , field] = path;
  return code === 'empty' && top === 'hosts' && field === 'address'
    ? { place: '', message: msg`${pathLabel(draft, path.slice(0, 2))} needs an address` }
    : { place: pathLabel(draft, path), message };
}
