/** Plans operations on many keys. Planning one again after an interruption yields the part that is left. */
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import { type KeyRequest, keyChanges, type StoredKey, sameContent } from '../../../shared/live/index.js';
import type { KeyPair } from '../../../shared/live/key-operations.js';
import {
  addressable,
  fitsInUrl,
  isFolder,
  likePair,
  parentOf,
  pathOf,
  shownPath,
} from '../../../shared/live/key-paths.js';
import {
  inTransactions,
  type KeyTransaction,
  moving,
  packed,
} from '../../../shared/live/key-transactions.js';
import { asName, type Message, type MessageValue, msg, nameList } from '../../../shared/text/index.js';
import { FILE_KINDS } from '../../../shared/user-files.js';
import { importedKeys } from '../../consul/kv-import.js';
import { flatMapInSlices, inSlices } from '../../lib/wait.js';
import { readText } from '../../store/input-file.js';
import { completeness, type KeyPlan, type KeyReading, type Keys, scopeOf } from './changes.js';
import type { SourceKeys } from './history.js';
import type { KeyOperation } from './operation.js';
import { checkNames } from './rejected-names.js';
import { readSource, type SourceAccess } from './sources.js';
import { forget, isUnfinished, recordOf, type Unfinished } from './unfinished.js';

export interface TitledPlan extends KeyPlan {
  readonly title: Message;
  /** Warnings that a confirmation given in advance does not cover. */
  readonly risks?: readonly Message[];
  /** Absent for an edit and an undo, whose values exist only in memory. */
  readonly operation?: KeyOperation;
  /** Digest of what is copied. */
  readonly source?: string;
}

/** `missing`: the requested paths that have no key. */
type Draft = TitledPlan & { readonly missing: readonly string[] };

const MAX_NAMED = 3;
const MAX_NAME = 200;

const named = (paths: readonly string[]): MessageValue =>
  paths.length > MAX_NAMED
    ? msg`${paths.length} keys and folders`
    : paths.map((path) => (path.length > MAX_NAME ? `${path.slice(0, MAX_NAME)}…` : shownPath(path)));

const deleting = (key: string): KeyRequest => ({ key, after: null });
const setting = (wanted: SourceKeys): KeyRequest[] => [...wanted].map(([key, after]) => ({ key, after }));

function digestOf(wanted: SourceKeys): string {
  const hash = createHash('sha256');
  for (const [key, { base64, flags }] of wanted) hash.update(JSON.stringify([key, flags, base64]));
  return hash.digest('hex');
}

async function missingOf(paths: readonly string[], { stored }: KeyReading): Promise<string[]> {
  const all = new Set(paths);
  const found = new Set<string | undefined>();
  for await (const some of inSlices(stored.keys())) for (const key of some) found.add(pathOf(key, all));
  return paths.filter((path) => !found.has(pathOf(path, all)));
}

async function lockWarnings(wanted: SourceKeys, { stored }: KeyReading): Promise<Message[]> {
  const locked = await flatMapInSlices(wanted, ([key, one]) =>
    one.session === undefined || sameContent(one, stored.get(key) ?? null) ? [] : (one.origin ?? key),
  );
  return locked.length === 0
    ? []
    : [msg`Locks are not copied. These keys are locked in the source: ${nameList(locked)}`];
}

const rootRisks = (paths: readonly string[], { datacenter }: Keys): Message[] =>
  paths.includes('') ? [msg`This deletes every key of ${datacenter}.`] : [];

async function planDelete(keys: Keys, paths: readonly string[]): Promise<Draft> {
  const reading = await keys.read(scopeOf(paths));
  return {
    ...(await keys.planFor(reading, [...reading.stored.keys()].map(deleting))),
    title: msg`Delete ${asName(named(paths))}`,
    whole: paths,
    risks: rootRisks(paths, keys),
    missing: await missingOf(paths, reading),
  };
}

/** Refuses a new name that only transactions can reach. @throws RaftyardError usage */
export async function refuseOddName(keys: Pick<Keys, 'rejectsOuterSpaces'>, path: string): Promise<void> {
  if (addressable(path) === path) return;
  if (fitsInUrl(path) && !(await keys.rejectsOuterSpaces())) return;
  throw new RaftyardError('usage', msg`applications could not read a key named ${JSON.stringify(path)}`, {
    hint: msg`Use a name without a leading or double slash, a . or .. segment, outer spaces, or unprintable characters.`,
  });
}

/** Returns the keys to copy, by their new names. @throws RaftyardError usage */
async function targetsOf(pairs: readonly KeyPair[], { stored }: KeyReading) {
  const places = new Map(pairs.map(({ from, to }) => [from, to]));
  const targets = new Map<string, StoredKey & { readonly origin: string }>();
  for await (const some of inSlices(stored))
    for (const [origin, one] of some) {
      const from = pathOf(origin, places);
      if (from === undefined) continue;
      const key = `${places.get(from)}${origin.slice(from.length)}`;
      // After an interruption, the copies could not be told from the originals.
      if (pathOf(key, places) !== undefined)
        throw new RaftyardError('usage', msg`the source and the target overlap at ${key}`);
      if (key === '' && one.base64 !== '')
        throw new RaftyardError('usage', msg`${origin} has a value, so its new name cannot be empty`);
      if (targets.has(key))
        throw new RaftyardError('usage', msg`several keys would be named ${shownPath(key)}`);
      targets.set(key, { ...one, origin });
    }
  return targets;
}

async function planCopy(keys: Keys, given: readonly KeyPair[], move: boolean): Promise<Draft> {
  const pairs = given.map(likePair);
  const [whole, places] = [pairs.map(({ from }) => from), pairs.map(({ to }) => to)];
  for (const { to } of given) await refuseOddName(keys, to);
  const reading = await keys.read(scopeOf([...whole, ...places]));
  const targets = await targetsOf(pairs, reading);
  // The empty key that stands for a folder has no counterpart at the root.
  const marker = targets.get('');
  targets.delete('');
  const copy = { whole, missing: await missingOf(whole, reading) };
  const locks = await lockWarnings(targets, reading);
  const parents = [...new Set(places.map(parentOf))];
  const to = asName(named(places.length === 1 ? places : parents));
  if (!move) {
    const plan = await keys.planFor(reading, setting(targets));
    return {
      ...plan,
      ...copy,
      warnings: [...plan.warnings, ...locks],
      title: msg`Copy ${asName(named(whole))} to ${to}`,
      source: digestOf(targets),
    };
  }
  const emptied = marker === undefined ? [] : [deleting(marker.origin)];
  const names = await checkNames(keys, [
    ...(await flatMapInSlices(targets, ([key, { origin }]) => [origin, key])),
    ...emptied.map(({ key }) => key),
  ]);
  const transactions: KeyTransaction[] = [];
  // The last transaction may have room for more.
  const append = (parts: readonly KeyTransaction[]) =>
    transactions.push(...packed([...transactions.splice(-1), ...parts]));
  let unchanged = 0;
  for await (const some of inSlices(targets, keys))
    append(
      some.flatMap(([key, { origin, ...after }]) => {
        const [change] = keyChanges([{ key, after }], reading.stored);
        if (change === undefined) unchanged += 1;
        return moving(
          origin,
          after,
          change ?? { key, modifyIndex: reading.stored.get(key)?.modifyIndex ?? 0 },
          names.separate,
        );
      }),
    );
  append(inTransactions(keyChanges(emptied, reading.stored), names.separate));
  const renames =
    pairs.length === 1 && pairs.every((one) => one.to !== '' && parentOf(one.from) === parentOf(one.to));
  const title = renames
    ? msg`Rename ${asName(named(whole))} to ${to}`
    : msg`Move ${asName(named(whole))} to ${to}`;
  const warnings = [...completeness(reading.gap).warnings, ...names.warnings, ...locks];
  return { ...reading, ...copy, title, transactions, unchanged, warnings, refusal: names.refusal };
}

async function planSync(
  keys: Keys,
  { source, path, prune, only }: Extract<KeyOperation, { kind: 'sync' }>,
  access: SourceAccess,
): Promise<Draft> {
  const other = await readSource(keys, path, source, access);
  const reading = await keys.read(scopeOf([path]));
  const selection = only && new Set(only);
  const selected = (key: string): boolean => selection?.has(key) ?? true;
  const wanted = new Map([...other.stored].filter(([key]) => selected(key)));
  const extra = prune ? [...reading.stored.keys()].filter((key) => selected(key) && !wanted.has(key)) : [];
  const absent = extra.length === 0 || (await other.lacks(extra));
  const exists = (key: string): boolean => wanted.has(key) || reading.stored.has(key);
  const deletes = absent && extra.length > 0;
  const reason = msg`These keys are not compared or deleted, because the source may hide them: ${nameList(extra)}`;
  const gaps = [other.gap, reading.gap, absent ? undefined : ({ cause: 'denied', reason } as const)].filter(
    (gap) => gap !== undefined,
  );
  const none =
    other.gap === undefined
      ? msg`The source has no keys at this path.`
      : msg`No keys of the source are visible at this path.`;
  const empty = other.stored.size === 0 ? [none] : [];
  const plan = await keys.planFor(reading, [...setting(wanted), ...(absent ? extra.map(deleting) : [])]);
  return {
    ...plan,
    gap: gaps.find(({ cause }) => cause !== 'unsupported') ?? gaps[0],
    title: other.title,
    whole: prune && only === undefined ? [path] : [],
    source: digestOf(wanted),
    warnings: [
      ...other.warnings,
      ...plan.warnings,
      ...(await lockWarnings(wanted, reading)),
      ...(deletes ? [] : empty),
      ...(absent ? [] : [reason]),
    ],
    risks: [...other.risks, ...(deletes ? empty : [])],
    missing:
      only?.filter((key) => !exists(key)) ??
      (path === '' || wanted.size + reading.stored.size > 0 ? [] : [path]),
  };
}

/** An import deletes nothing. */
async function planImport(keys: Keys, file: string): Promise<Draft> {
  const { keys: wanted, warnings } = importedKeys(file, await readText(file, FILE_KINDS.kvImport));
  const plan = await keys.plan(setting(wanted));
  return {
    ...plan,
    warnings: [...warnings, ...plan.warnings],
    title: msg`Import ${basename(file)}`,
    source: digestOf(wanted),
    missing: [],
  };
}

function draft(keys: Keys, operation: KeyOperation, access: SourceAccess): Promise<Draft> {
  if (operation.kind === 'delete') return planDelete(keys, operation.paths);
  if (operation.kind === 'sync') return planSync(keys, operation, access);
  if (operation.kind === 'import') return planImport(keys, operation.file);
  return planCopy(keys, operation.pairs, operation.kind === 'move');
}

/** @throws RaftyardError blocked */
async function refuseMisnamed(keys: Keys, { transactions }: KeyPlan): Promise<void> {
  const misnamed = await keys.misnamed(
    await flatMapInSlices(transactions, ({ changes }) =>
      changes.flatMap(({ key, before }) => (before === null ? [] : key)),
    ),
  );
  if (misnamed.length > 0)
    throw new RaftyardError(
      'blocked',
      msg`keys whose names are not UTF-8 cannot be changed in a transaction: ${nameList(misnamed)}`,
      {
        hint: msg`Remove them with consul kv delete first.`,
      },
    );
}

/** Marks the keys that have changed since an interrupted run was reviewed. */
function withOvertaken(plan: TitledPlan, index: number): TitledPlan {
  const transactions = plan.transactions.map((one) => ({
    ...one,
    changes: one.changes.map((change) => ({
      ...change,
      overtaken: (change.before?.modifyIndex ?? 0) > index,
    })),
  }));
  const overtaken = transactions.flatMap(({ changes }) =>
    changes.flatMap((one) => (one.overtaken ? one.key : [])),
  );
  if (overtaken.length === 0) return plan;
  const risk = msg`These keys were added or changed after the operation began: ${nameList(overtaken)}`;
  return { ...plan, transactions, risks: [...(plan.risks ?? []), risk] };
}

/** Plans an operation, or its rest if it was interrupted; changes nothing. @throws RaftyardError usage, blocked, io; errors of {@link Keys} */
export async function planOperation(
  keys: Keys,
  operation: KeyOperation,
  access: SourceAccess,
): Promise<TitledPlan> {
  const { missing, ...plan } = await draft(keys, operation, access);
  const begun = recordOf(keys, operation);
  // An interrupted run of the same operation may have emptied some of its paths.
  if (missing.length > 0 && begun === null) {
    const paths = nameList(missing.map(shownPath));
    const text =
      plan.gap === undefined ? msg`no keys found at ${paths}` : msg`no keys are visible at ${paths}`;
    throw new RaftyardError('blocked', text, {
      hint: missing.every(isFolder) ? plan.warnings[0] : msg`The path of a folder ends with /.`,
    });
  }
  await refuseMisnamed(keys, plan);
  return { ...(begun === null ? plan : withOvertaken(plan, begun.index)), operation };
}

/** Plans the rest of an interrupted operation. Forgets one that has no rest. */
export async function planRest(
  keys: Keys,
  { operation, source }: Unfinished,
  access: SourceAccess,
): Promise<TitledPlan> {
  const [other] = await keys.otherClusterWarnings();
  // The record is out of reach if this command has just accepted another cluster.
  if (other !== undefined || !isUnfinished(keys, operation))
    throw new RaftyardError('blocked', msg`this operation began on a different cluster`, {
      hint: msg`Check the address and any tunnel, then try again.`,
    });
  const plan = await planOperation(keys, operation, access);
  // With a warning, the rest may only be hidden.
  if (plan.transactions.length + plan.warnings.length === 0) await forget(keys, operation);
  if (plan.source === source) return plan;
  return { ...plan, risks: [...(plan.risks ?? []), msg`The source has changed since the operation began.`] };
}

/** Plans changes to single keys. */
export async function planEdit(keys: Keys, ...requests: readonly KeyRequest[]): Promise<TitledPlan> {
  const names = requests.map(({ key }) => key);
  const deletes = requests.every(({ after }) => after === null);
  const what = requests.length > MAX_NAMED ? msg`${requests.length} keys` : names;
  return { ...(await keys.plan(requests)), title: deletes ? msg`Delete ${what}` : msg`Write ${what}` };
}
