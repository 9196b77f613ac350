/**
 * The document's `defaults`: a numbered set of default values, so that new documents can get better ones while old documents keep their
 * meaning. Reading fills them in and writing leaves them out, so no other code depends on the number.
 */
import { z } from 'zod';
import { msg } from '../text/message.js';
import { equal } from './compare.js';
import { type Fields, fields, writtenAt } from './lenient.js';
import { custom } from './setting-kinds.js';
import { DEFAULT_SEARCH } from './settings-groups.js';
import { refuse } from './text-shape.js';

/** The set that new documents use. */
export const NEW_DEFAULTS = 2;
const SETS = [1, NEW_DEFAULTS] as const;

type DefaultValue = boolean | number | readonly string[];

type Row = Readonly<Record<(typeof SETS)[number], DefaultValue>> & {
  readonly path: readonly [key: string] | readonly [section: string, key: string];
};

/** Set 1 is what an absent key means in a topology. A released set never changes. */
const TABLE: readonly Row[] = [
  { path: ['dns', 'restartDocker'], 1: true, 2: false },
  { path: ['dns', 'localUpstream'], 1: false, 2: true },
  { path: ['dns', 'shortNames'], 1: true, 2: false },
  { path: ['dns', 'search'], 1: DEFAULT_SEARCH, 2: [] },
  { path: ['registerContainers', 'variables'], 1: true, 2: false },
  { path: ['registerContainers', 'fastChecks'], 1: false, 2: true },
  { path: ['longCertificates'], 1: false, 2: true },
  { path: ['dailySnapshots'], 1: 0, 2: 7 },
  { path: ['snapshotToken'], 1: false, 2: true },
  { path: ['hostVariables'], 1: false, 2: true },
  { path: ['confirmUnverified'], 1: false, 2: true },
  { path: ['checkSecrets'], 1: false, 2: true },
];

/** The keys that a new document gets if it has no `defaults`. */
export const SAFEGUARDS = { hostVariables: true, confirmUnverified: true, checkSecrets: true } as const;

const setOf = (document: unknown) => SETS.find((set) => set === fields(document)['defaults']) ?? 1;

export const defaultsSetting = custom({
  onChange: 'restart',
  schema: z
    .number()
    .superRefine((number, context) => {
      if (SETS.some((set) => set === number)) return;
      refuse(context, {
        code: 'unknown-defaults',
        message:
          Number.isInteger(number) && number > NEW_DEFAULTS
            ? msg`this version of Raftyard knows defaults up to ${NEW_DEFAULTS}; update Raftyard to use this document`
            : msg`must be one of: ${SETS.map(String)}`,
      });
    })
    .meta({ type: 'integer', enum: [...SETS] }),
  read: (written): number | undefined => (written === 1 ? undefined : written),
  description: `Set of default values for the keys that the document leaves out. A document without this key uses set 1. New documents use set ${NEW_DEFAULTS}, which has ${TABLE.map((row) => `\`${row.path.join('.')}: ${JSON.stringify(row[NEW_DEFAULTS])}\``).join(', ')}.`,
});

/** Returns the default of a key in a document, which may be invalid; undefined if it is the same in all sets. */
export const defaultAt = (document: unknown, path: readonly PropertyKey[]): DefaultValue | undefined =>
  TABLE.find((row) => row.path.join('.') === path.join('.'))?.[setOf(document)];

function withKey(mapping: Fields, key: string, value: unknown): Fields {
  const { [key]: _, ...others } = mapping;
  return value === undefined ? others : { ...mapping, [key]: value };
}

/** Replaces the value of each key in the table. A section that is off stays off, and `true` stands for one without options. */
function mapKeys(document: Fields, map: (value: unknown, row: Row) => unknown): Fields {
  return TABLE.reduce((result, row) => {
    const [key, inner] = row.path;
    const value = map(writtenAt(result, row.path), row);
    if (inner === undefined) return withKey(result, key, value);
    if (!result[key]) return result;
    const section = withKey(fields(result[key]), inner, value);
    return withKey(result, key, Object.keys(section).length === 0 || section);
  }, document);
}

/** Fills in the defaults of a valid document. Those of set 1 stay absent, which keeps the digests of saved plans and revisions. */
export const withDefaults = (document: Fields): Fields =>
  setOf(document) === 1 ? document : mapKeys(document, (value, row) => value ?? row[setOf(document)]);

/** Returns the settings of a topology with a value for every key in the table. */
export const spelledOut = (settings: object): Fields =>
  mapKeys(fields(settings), (value, row) => value ?? row[1]);

/** Returns a document without the keys that only repeat its defaults. */
export const withoutDefaults = (document: Fields): Fields =>
  mapKeys(document, (value, row) => (equal(value, row[setOf(document)]) ? undefined : value));

/** Reverses {@link withDefaults}. */
export const asWritten = (settings: Fields): Fields =>
  setOf(settings) === 1 ? settings : withoutDefaults(spelledOut(settings));
