/** The document's `applications`: who gets access to the cluster, and to what. */
import { z } from 'zod';
import * as rule from '../../topology/fields.js';
import { text } from '../../topology/text-shape.js';

export interface Application {
  readonly name: string;
  /** Hosts that get its env file. */
  readonly hosts: readonly string[];
  /** Names of the services that it may register. */
  readonly services: readonly string[];
  /** Prefixes of the keys that it may read and write. */
  readonly keys: { readonly read: readonly string[]; readonly write: readonly string[] };
  /** It may create sessions, which locks and leader election need. */
  readonly locks: boolean;
  /** Group on the hosts that may read its env file; absent: only root. */
  readonly group?: string;
}

export const applicationKeys = z.strictObject({
  read: z.array(z.string()).max(100).optional(),
  write: z.array(z.string()).max(100).optional(),
});

export const application = z.strictObject({
  name: z.string(),
  hosts: z.array(text(rule.hostEntryName)).optional(),
  services: z.array(z.string()).max(100).optional(),
  keys: applicationKeys.optional(),
  locks: z.boolean().optional(),
  group: z.string().optional(),
});

/** Returns the applications with their defaults; no key if there are none. */
export function applicationsFrom(written: readonly z.infer<typeof application>[] = []): {
  readonly applications?: readonly Application[];
} {
  const applications = written.map(({ name, hosts = [], services = [], keys, locks = false, group }) => ({
    name,
    hosts,
    services,
    keys: { read: keys?.read ?? [], write: keys?.write ?? [] },
    locks,
    ...(group === undefined ? {} : { group }),
  }));
  return applications.length === 0 ? {} : { applications };
}

const listed = (key: string, values: readonly string[]) => (values.length === 0 ? {} : { [key]: values });

/** Returns an application as written in a document, without defaults. */
export function writeApplication({
  name,
  hosts,
  services,
  keys,
  locks,
  group,
}: Application): Record<string, unknown> {
  const grants = { ...listed('read', keys.read), ...listed('write', keys.write) };
  return {
    name,
    ...listed('hosts', hosts),
    ...listed('services', services),
    ...(Object.keys(grants).length === 0 ? {} : { keys: grants }),
    ...(locks ? { locks } : {}),
    ...(group === undefined ? {} : { group }),
  };
}
