/** The conditions of Host and Match lines. Source: `match_cfg_line` in OpenSSH's readconf.c, https://man.openbsd.org/ssh_config#Match */
import { userInfo } from 'node:os';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import { matchesAny } from '../../../shared/values/ssh-patterns.js';

export interface Criterion {
  /** In lower case: `host`, `user`, `final`, … */
  readonly name: string;
  readonly negated: boolean;
  /** Empty for `all`, `canonical` and `final`. */
  readonly value: string;
}

/** The lines from one Host or Match line to the next. */
export interface Section {
  /** Patterns of a Host line, or criteria of a Match line; all criteria must hold. */
  readonly condition: { readonly patterns: readonly string[] } | { readonly criteria: readonly Criterion[] };
  /** Where the section begins: `/home/ops/.ssh/config line 12`. */
  readonly place: Text;
  /** The line that cannot be read, and why: nothing of the section is used. */
  problem?: Message;
}

/** Values that conditions are evaluated against. */
export interface MatchContext {
  /** The name given to ssh; in ssh's second pass the resolved one. */
  readonly host: string;
  readonly original: string;
  /** HostName, as far as it is known. */
  readonly address: string;
  readonly user: string;
  readonly tag: string;
  /** ssh's second pass over its files, in which `Match final` and `Match canonical` hold. */
  readonly final: boolean;
}

let username: string | undefined;
/** Returns the user's name on this computer; looked up once. */
export const localUser = (): string => {
  username ??= userInfo().username;
  return username;
};

const WITH_VALUE = /^(!?)(host|originalhost|user|localuser|localnetwork|version|tagged|command|exec)=(.*)$/is;

/** Returns the criteria of a Match line, or the reason why ssh would reject it. */
export function criteriaOf(words: readonly string[]): readonly Criterion[] | Message {
  const criteria: Criterion[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, not = word.startsWith('!') ? '!' : '', key = word.slice(not.length), given] =
      WITH_VALUE.exec(word) ?? [];
    const criterion = { name: key.toLowerCase(), negated: not === '!', value: '' };
    if (criterion.name === 'all') {
      if (criteria.length > 1 || left.length > 0) return msg`\`all\` must be alone`;
      return [...criteria, criterion];
    }
    if (criterion.name === 'canonical' || criterion.name === 'final') {
      criteria.push(criterion);
      continue;
    }
    const value = given ?? left.shift();
    if (value === undefined || (value === '' && !['tagged', 'command'].includes(criterion.name)))
      return msg`${key} has no value`;
    criteria.push({ ...criterion, value });
  }
  return criteria.length === 0 ? msg`no value` : criteria;
}

/** Returns whether a criterion holds, before negation; undefined if Raftyard cannot evaluate it. */
function test({ name, value }: Criterion, asked: MatchContext): boolean | undefined {
  const list = value.split(',');
  const lower = (texts: readonly string[]): string[] => texts.map((text) => text.toLowerCase());
  switch (name) {
    case 'all':
      return true;
    case 'canonical':
    case 'final':
      return asked.final;
    case 'host':
      return matchesAny(lower(list), asked.address.toLowerCase());
    case 'originalhost':
      return matchesAny(lower(list), asked.original.toLowerCase());
    case 'user':
      return matchesAny(list, asked.user);
    case 'localuser':
      return matchesAny(list, localUser());
    case 'tagged':
      return asked.tag === '' ? value === '' : matchesAny(list, asked.tag);
    default:
      return undefined;
  }
}

/**
 * Returns whether a section applies to a host, or the reason that Raftyard cannot evaluate it: for example, its condition runs a command,
 * or one of its lines cannot be parsed.
 */
export function applies({ condition, place, problem }: Section, asked: MatchContext): boolean | Message {
  let undecided: Message | undefined;
  if ('patterns' in condition) {
    if (!matchesAny(condition.patterns, asked.host)) return false;
  } else
    for (const criterion of condition.criteria) {
      const holds = test(criterion, asked);
      if (holds === criterion.negated) return false;
      if (holds === undefined) undecided ??= ignored(place, criterion);
    }
  return problem ?? undecided ?? true;
}

const ignored = (place: Text, { name }: Criterion): Message =>
  msg`${place}: Match ${name} is ignored, because Raftyard does not evaluate it`;

/** Returns why Raftyard never applies a section: a criterion that it cannot evaluate, or a line that it cannot read. */
export function unusable({ condition, place, problem }: Section): Message | undefined {
  if (problem !== undefined || 'patterns' in condition) return problem;
  const asked = { host: '', original: '', address: '', user: '', tag: '', final: false };
  const unknown = condition.criteria.find((criterion) => test(criterion, asked) === undefined);
  return unknown === undefined ? undefined : ignored(place, unknown);
}
