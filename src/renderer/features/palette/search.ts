/** Ranks the entries of the command palette. Pure. */
import type { LucideIcon } from 'lucide-react';
import { format, type Text } from '../../../shared/text/index.js';

export type Group = 'action' | 'page' | 'node' | 'host' | 'service' | 'key' | 'setting';

export interface Entry {
  readonly group: Group;
  readonly title: Text;
  readonly icon: LucideIcon;
  /** Shown next to the title. */
  readonly detail?: Text;
  /** Other words that find the entry; never shown. */
  readonly synonyms?: Text;
  /** Why it cannot be used now. */
  readonly unavailable?: Text | undefined;
  /** Listed before anything is typed. */
  readonly suggested?: boolean;
  run(): void;
}

interface Indexed {
  readonly entry: Entry;
  readonly titles: readonly string[];
  /** Synonyms and detail. */
  readonly others: string;
}

const MAX_PER_GROUP = 8;

/** Returns a text in both languages, in lower case. */
const spellings = (text: Text = ''): string[] =>
  (typeof text === 'string' ? [text] : [format(text, 'en'), format(text, 'zh')]).map((one) =>
    one.toLowerCase().replace(/…$/, ''),
  );

/** Prepares entries for {@link search}. */
export const indexOf = (entries: readonly Entry[]): readonly Indexed[] =>
  entries.map((entry) => ({
    entry,
    titles: spellings(entry.title),
    others: [...spellings(entry.synonyms), ...spellings(entry.detail)].join(' '),
  }));

/** "backup" is also spelled "back up", and Chinese is typed without the spaces around Latin words. */
const joined = (text: string): string => text.replaceAll(' ', '');

/** Returns how well an entry matches; 0 if it does not contain every word. */
function scoreOf({ titles, others }: Indexed, words: readonly string[], whole: string): number {
  if (titles.some((title) => joined(title) === whole)) return 5;
  if (titles.some((title) => joined(title).startsWith(whole))) return 4;
  const inTitle = (word: string): boolean => titles.some((title) => title.includes(word));
  if (words.every(inTitle)) return 3;
  if (!words.every((word) => inTitle(word) || others.includes(word))) return 0;
  // 192.0.2.1 comes before 192.0.2.13.
  return ` ${others} `.includes(` ${words.join(' ')} `) ? 2 : 1;
}

/** Returns the matches by group, with the best match first; the suggested entries for an empty query. */
export function search(index: readonly Indexed[], query: string): readonly Entry[] {
  // Chinese words are not separated from Latin ones: "重启node1".
  const words = query.toLowerCase().match(/\p{Script=Han}+|[^\s\p{Script=Han}]+/gu) ?? [];
  if (words.length === 0)
    return index.flatMap(({ entry }) => (entry.suggested && entry.unavailable === undefined ? entry : []));
  const whole = words.join('');
  const groups = new Map<Group, Entry[]>();
  const matches = index
    .map((indexed) => ({ entry: indexed.entry, score: scoreOf(indexed, words, whole) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score);
  for (const { entry } of matches) {
    const group = groups.get(entry.group) ?? [];
    if (group.length < MAX_PER_GROUP) groups.set(entry.group, [...group, entry]);
  }
  return [...groups.values()].flat();
}
