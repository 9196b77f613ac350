/**
 * The history of a cluster's secrets: when each one last changed, and the values it had before. It is one entry beside the secrets, so it
 * is written atomically with them and travels in recovery kits. Pure.
 */
import { z } from 'zod';
import type { SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import type { Changes } from '../../store/secrets/types.js';

/** Number of gossip key rotations; absent: none. Stored in recovery kits to determine which of two stores is newer. */
export const GOSSIP_GENERATION = 'gossip-key-generation';
/** Present while the store has tokens that Consul may not have yet. */
export const TOKENS_AHEAD = 'acl-ahead';
/** Not a secret: the record of the cluster that the secrets belong to. It is stored with them, so that recovery kits carry it. */
export const LINEAGE = 'lineage';
/** Present while the replacement of all secrets is unfinished. */
export const EXPOSURE = 'exposure';
/** Prefix of the seals of passphrases that have leaked. */
export const RETIRED_SEAL = 'retired-seal/';
/** The digests of revoked tokens are stored as the former values of this name, which earlier releases keep and merge too. */
export const REVOKED = 'revoked-digests';
const HISTORY = 'history';

/** Former values kept of an agent's certificate and key. They are large, may be renewed daily, and the CA can issue new ones. */
const FORMER_CERTIFICATES = 3;

const formerSchema = z.object({
  value: z.string(),
  /** When it stopped being current, in milliseconds since the epoch. */
  until: z.number(),
  /** It lost against another store's value in a restore or merge, so the cluster may still use it. */
  displaced: z.literal(true).exactOptional(),
});
export type Former = z.infer<typeof formerSchema>;

const historySchema = z.record(z.string(), z.object({ changed: z.number(), former: z.array(formerSchema) }));

/** A cluster's entries in a store, by their names without the prefix. */
export interface Contents {
  readonly values: SecretValues;
  /** By name, also of removed secrets. Secrets that an earlier version stored have none. */
  readonly history: Readonly<z.infer<typeof historySchema>>;
  readonly lineage: string | undefined;
}

/** Returns the name prefix of a cluster's secrets in a store. */
export const clusterPrefix = (id: string): string => `cluster/${id}/`;

/** Returns whether a value records progress, and is no secret. */
export const isMarker = (name: string): boolean => [GOSSIP_GENERATION, TOKENS_AHEAD, EXPOSURE].includes(name);

/** Returns whether a value is an agent's certificate or its key. */
export const isAgentCertificate = (name: string): boolean => /^tls-\w+\//.test(name);

function parseHistory(text: string): Contents['history'] {
  try {
    return historySchema.parse(JSON.parse(text));
  } catch (cause) {
    throw new RaftyardError('io', msg`the record of this cluster’s former secrets is damaged`, { cause });
  }
}

/** Returns a cluster's part of a store's entries. @throws RaftyardError io */
export function contentsOf(id: string, entries: SecretValues): Contents {
  const prefix = clusterPrefix(id);
  const own = Object.entries(entries).flatMap(([name, value]) =>
    name.startsWith(prefix) ? [[name.slice(prefix.length), value] as const] : [],
  );
  const { [LINEAGE]: lineage, [HISTORY]: history = '{}', ...values } = Object.fromEntries(own);
  return { values, history: parseHistory(history), lineage };
}

const sorted = <T>(record: Readonly<Record<string, T>>): [string, T][] =>
  Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1));

/** Returns a cluster's entries for a store. Equal contents give equal JSON. */
export function entriesOf(id: string, { values, history, lineage }: Contents): SecretValues {
  const records = sorted(history);
  const all = {
    ...values,
    ...(records.length === 0 ? {} : { [HISTORY]: JSON.stringify(Object.fromEntries(records)) }),
    ...(lineage === undefined ? {} : { [LINEAGE]: lineage }),
  };
  return Object.fromEntries(sorted(all).map(([name, value]) => [`${clusterPrefix(id)}${name}`, value]));
}

/** Returns the changes to a store that turn a cluster's entries into `next`. */
export function changesTo(id: string, present: SecretValues, next: Contents): Changes {
  const wanted = entriesOf(id, next);
  const removed = Object.keys(present).filter(
    (name) => name.startsWith(clusterPrefix(id)) && !(name in wanted),
  );
  return Object.fromEntries([
    ...removed.map((name) => [name, null]),
    ...Object.entries(wanted).filter(([name, value]) => present[name] !== value),
  ]);
}

/** Returns the former values of a secret, newest first. */
export const formerOf = ({ history }: Pick<Contents, 'history'>, name: string): readonly Former[] =>
  history[name]?.former ?? [];

/** Returns when a secret last changed; 0 if that is not recorded. */
export const changedAt = ({ history }: Contents, name: string): number => history[name]?.changed ?? 0;

/** Returns the texts to hide in logs. PEM keys are listed by line, because quoting may break or escape the lines. */
export function redactable({ values, history }: Omit<Contents, 'lineage'>): readonly string[] {
  const { [GOSSIP_GENERATION]: _, ...current } = values;
  const { [REVOKED]: _digests, ...records } = history;
  const former = Object.values(records).flatMap((record) => record.former.map(({ value }) => value));
  return [...new Set([...Object.values(current), ...former])].flatMap((value) => {
    if (!value.startsWith('-----BEGIN ')) return [value];
    const lines = value.split('\n').filter((line) => line.length > 8 && !line.startsWith('-----'));
    return value.includes('PRIVATE KEY-----') ? lines : [];
  });
}

/** Returns the former values to store: each once, newest first, without the current one. */
export function tidyFormer(name: string, all: readonly Former[], current: string | undefined): Former[] {
  if (isMarker(name)) return [];
  const newestFirst = all.toSorted(
    (a, b) =>
      b.until - a.until ||
      Number(a.displaced ?? false) - Number(b.displaced ?? false) ||
      (a.value < b.value ? -1 : 1),
  );
  const seen = new Set([current]);
  const kept = newestFirst.filter(({ value }) => !seen.has(value) && seen.add(value));
  return isAgentCertificate(name) ? kept.slice(0, FORMER_CERTIFICATES) : kept;
}

/**
 * Sets and removes secrets, and keeps what they replace as former values.
 * @param displaced the new values come from another store
 */
export function withChanges(contents: Contents, changes: Changes, now: number, displaced = false): Contents {
  const real = Object.entries(changes).filter(([name, value]) => (contents.values[name] ?? null) !== value);
  // Later than what it replaces, even if this computer's clock is behind, and equal for a certificate and its key: merges rely on both.
  const changed = Math.max(now, ...real.map(([name]) => changedAt(contents, name) + 1));
  const values = new Map(Object.entries(contents.values));
  const history = { ...contents.history };
  for (const [name, value] of real) {
    const [before, earlier] = [values.get(name), formerOf(contents, name)];
    const replaced =
      before === undefined ? [] : [{ value: before, until: changed, ...(displaced && { displaced }) }];
    history[name] = { changed, former: tidyFormer(name, [...replaced, ...earlier], value ?? undefined) };
    if (value === null) values.delete(name);
    else values.set(name, value);
  }
  return { ...contents, values: Object.fromEntries(values), history };
}
