/** The cluster's settings by section, and which of them differ from their defaults. Pure. */
import { equal } from '../../../../shared/topology/compare.js';
import { defaultAt } from '../../../../shared/topology/defaults.js';
import { type DocumentPath, SETTINGS, writtenAt } from '../../../../shared/topology/index.js';
import { isSecureByDefault } from '../../../../shared/topology/secure-parts.js';
import type { SectionName, Setting, Settings } from '../../../../shared/topology/setting-kinds.js';
import { fieldKey } from './fields.js';

export type { SectionName };

const ALL: Settings = SETTINGS;

/** Returns the declaration of a top-level key, or of a key in a group. */
export const settingAt = ([key = '', inner]: DocumentPath): Setting | undefined =>
  inner === undefined ? ALL[key] : ALL[key]?.settings?.[inner];

const positionOf = (key: string): number => ALL[key]?.position ?? Number.MAX_SAFE_INTEGER;

/** Returns the top-level keys of a section, in the order in which they are shown. */
const keysOf = (section: SectionName): readonly string[] =>
  Object.keys(ALL)
    .filter((key) => ALL[key]?.section === section)
    .sort((a, b) => positionOf(a) - positionOf(b));

export const SECTIONS = Object.fromEntries(
  Object.values(ALL).flatMap(({ section }) => (section === undefined ? [] : [[section, keysOf(section)]])),
) as Readonly<Record<SectionName, readonly string[]>>;

/** Returns whether the document overrides the default of a cluster setting. */
export function isChanged(document: unknown, path: DocumentPath): boolean {
  const top = settingAt(path.slice(0, 1));
  // A registry's password belongs to its user.
  if (top?.section === undefined || top.required || fieldKey(path) === 'pull.password') return false;
  const written = writtenAt(document, path);
  const given = path[0] === 'secure' ? isSecureByDefault(document) : defaultAt(document, path);
  if (given !== undefined) return written !== undefined && !equal(written, given);
  const { field, default: fallback = field?.control === 'number' ? 0 : undefined } = settingAt(path) ?? {};
  return written !== undefined && written !== fallback && (written !== false || field?.control === 'yes-no');
}
