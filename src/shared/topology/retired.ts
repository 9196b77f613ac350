/** The keys that only format 1 has: their declarations, and the findings for those that are left in a document of format 2. */
import { z } from 'zod';
import { type Message, msg } from '../text/message.js';
import { isRetired, RETIRED } from './defaults.js';
import { formatOf } from './format.js';
import { fields } from './lenient.js';
import type { Report } from './report.js';
import { custom } from './setting-kinds.js';

const ONLY_FORMAT_1 = 'Only for documents with `raftyard: 1`.';

export const defaultsSetting = custom({
  onChange: 'restart',
  schema: z.literal([1, 2]),
  read: (written): number | undefined => (written === 1 ? undefined : written),
  description: ONLY_FORMAT_1,
});

/** Declares a safeguard that is always on, whatever a document says. */
export const ignoredSwitch = custom({
  onChange: 'none',
  schema: z.boolean(),
  read: (written): boolean | undefined => written,
  description: `${ONLY_FORMAT_1} It has no effect.`,
});

/** What the user has to know before removing a key whose value format 2 does not stand for. */
const CONSEQUENCES: Readonly<Partial<Record<keyof typeof RETIRED, Message>>> = {
  defaults: msg`format 2 has no key defaults, and its own defaults differ from set 1: remove it, and write each value that you want to keep, such as dailySnapshots: 0`,
  hostVariables: msg`format 2 has no key hostVariables: remove it, and the next apply adds HOST_ADDRESS and HOST_NAME to the env files`,
};

/** Names each leftover key. It is an error only if ignoring it would change what the document deploys. */
export function checkRetired(document: unknown, report: Report): void {
  if (formatOf(document) === 1) return;
  for (const [key, value] of Object.entries(fields(document))) {
    if (!isRetired(key)) continue;
    const consequence = value === RETIRED[key] ? undefined : CONSEQUENCES[key];
    report.add('retired-key', [key], consequence ?? msg`${key} has no effect in format 2: remove it`, {
      severity: consequence === undefined ? 'warning' : 'error',
      at: 'key',
    });
  }
}
