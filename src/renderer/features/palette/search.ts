/** Ranks the entries of the command palette. Pure. */
import type { LucideIcon } from 'lucide-react';
import { groupBy } from '../../../shared/group-by.js';
import { format, msg, type Text } from '../../../shared/text/index.js';

export type Group = 'action' | 'page' | 'node' | 'host' | 'service' | 'container' | 'key' | 'setting';

export interface Entry {
  readonly group: Group;
  readonly title: Text;
  readonly icon: LucideIcon;
  /** Shown next to the title. */
  readonly detail?: Text;
  /** Other titles, which find it as its own does. */
  readonly aliases?: readonly Text[];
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
  /** Verbs that mean the same as the title's. */
  readonly verbs: readonly string[];
  /** Synonyms and detail. */
  readonly others: string;
}

const MAX_PER_GROUP = 8;
const MAX_ACTIONS = 14;

/** An action whose English title begins with one verb of a set is found by all of them. */
const VERBS = [
  msg`delete remove drop erase{#synonyms}`,
  msg`add create new{#synonyms}`,
  msg`edit change modify{#synonyms}`,
  msg`rotate renew replace regenerate{#synonyms}`,
  msg`show open view list{#synonyms}`,
  msg`export save download{#synonyms}`,
  msg`import load{#synonyms}`,
  msg`verify check test{#synonyms}`,
];

/** Returns a text in both languages, in lower case. */
const spellings = (text: Text = ''): string[] =>
  (typeof text === 'string' ? [text] : [format(text, 'en'), format(text, 'zh')]).map((one) =>
    one.toLowerCase().replace(/…$/, ''),
  );

const verbSets = (): string[][] => VERBS.map((set) => spellings(set).join(' ').split(' '));

/** Prepares entries for {@link search}. */
export function indexOf(entries: readonly Entry[]): readonly Indexed[] {
  const sets = verbSets();
  return entries.map((entry) => {
    const titles = [entry.title, ...(entry.aliases ?? [])].flatMap((one) => spellings(one));
    const verb =
      entry.group === 'action' ? titles[0]?.split(' ')[0] : entry.group === 'setting' ? 'edit' : 'show';
    return {
      entry,
      titles,
      verbs: sets.find((set) => set.includes(verb ?? '')) ?? [],
      others: [...spellings(entry.synonyms), ...spellings(entry.detail)].join(' '),
    };
  });
}

/** Splits a query. Chinese has no spaces, neither after a verb nor before a Latin word: "删除节点node1". */
function wordsOf(query: string): string[] {
  const chinese = verbSets()
    .flat()
    .filter((verb) => /\p{Script=Han}/u.test(verb));
  const spaced = chinese.reduce((text, verb) => text.replaceAll(verb, ` ${verb} `), query.toLowerCase());
  return spaced.match(/\p{Script=Han}+|[^\s\p{Script=Han}]+/gu) ?? [];
}

/** "backup" is also spelled "back up", and Chinese is typed without the spaces around Latin words. */
const joined = (text: string): string => text.replaceAll(' ', '');

/** Returns how well an entry matches; 0 if it does not contain every word. */
function scoreOf({ entry, titles, verbs, others }: Indexed, words: readonly string[], whole: string): number {
  if (titles.some((title) => joined(title) === whole)) return 5;
  if (titles.some((title) => joined(title).startsWith(whole))) return 4;
  const inTitle = (word: string): boolean => titles.some((title) => title.includes(word));
  // "node1" comes before "node12".
  const names = typeof entry.title === 'string' ? [] : entry.title.values;
  const closeness = names.some((name) => typeof name === 'string' && words.includes(name.toLowerCase()))
    ? 0.2
    : 0;
  // A name alone asks for the item, not for an action on it.
  if (words.every(inTitle)) return 3 + (words.length > 1 ? closeness : 0);
  // 192.0.2.1 comes before 192.0.2.13.
  const isSynonym = [words.join(' '), whole].some((phrase) => ` ${others} `.includes(` ${phrase} `));
  if (isSynonym && words.length > 1) return 2.8;
  // A verb alone asks for actions, not for everything that can be shown or edited.
  const byVerb = (word: string): boolean =>
    (entry.group === 'action' || words.length > 1) &&
    verbs.some((verb) => verb === word || (word.length > 2 && verb.startsWith(word)));
  if (words.every((word) => inTitle(word) || byVerb(word)))
    return (entry.group === 'action' ? 2.5 : 2.3) + closeness;
  if (!words.every((word) => inTitle(word) || byVerb(word) || others.includes(word))) return 0;
  return (isSynonym ? 2 : 1) + closeness;
}

/** Lists each kind of action once before any is repeated, so that "Remove the node …" for many nodes hides no other removal. */
function kindsFirst(actions: readonly Entry[]): readonly Entry[] {
  const seen = new Set<string>();
  const first = actions.filter(({ title }) => {
    const kind = typeof title === 'string' ? title : title.template;
    return !seen.has(kind) && seen.add(kind);
  });
  return [...new Set([...first, ...actions])];
}

/** Returns the matches by group, with the best match first; the suggested entries for an empty query. */
export function search(index: readonly Indexed[], query: string): readonly Entry[] {
  const words = wordsOf(query);
  if (words.length === 0)
    return index.flatMap(({ entry }) => (entry.suggested && entry.unavailable === undefined ? entry : []));
  const whole = words.join('');
  const wanted = words.filter((word, at) => at === words.length - 1 || !/^(an?|the)$/.test(word));
  const matches = index
    .map((indexed) => ({ entry: indexed.entry, score: scoreOf(indexed, wanted, whole) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score);
  return [
    ...groupBy(
      matches.map(({ entry }) => entry),
      ({ group }) => group,
    ),
  ].flatMap(([group, entries]) =>
    group === 'action' ? kindsFirst(entries).slice(0, MAX_ACTIONS) : entries.slice(0, MAX_PER_GROUP),
  );
}
