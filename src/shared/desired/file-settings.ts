/** Document settings that end up only in a server's configuration file. Preflight sees just the file's digest, so hosts record them. */
import type { Topology } from '../topology/types.js';

const KEYS = ['raftMultiplier', 'disableUpdateCheck', 'serverRejoinAgeMax', 'prometheus'] as const;

export type FileSettings = Pick<Topology, (typeof KEYS)[number]>;

const isFileSetting = ([key]: [string, unknown]): boolean => KEYS.some((one) => one === key);

/** Returns the file settings of a document. */
export const fileSettingsOf = (topology: Topology): FileSettings =>
  Object.fromEntries(Object.entries(topology).filter(isFileSetting)) as FileSettings;

/** Returns a document with all of its file settings replaced. */
export const withFileSettings = (topology: Topology, settings: FileSettings): Topology => ({
  ...(Object.fromEntries(Object.entries(topology).filter((entry) => !isFileSetting(entry))) as Topology),
  ...settings,
});
