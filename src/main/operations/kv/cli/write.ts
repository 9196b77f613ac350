/** `raftyard kv put|copy|move|delete|import|restore|sync|resume` */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { changeKind } from '../../../../shared/live/index.js';
import type { KeyReview } from '../../../../shared/live/key-operations.js';
import { lastPart } from '../../../../shared/live/key-paths.js';
import { msg, plural, utcText } from '../../../../shared/text/index.js';
import { FILE_KINDS } from '../../../../shared/user-files.js';
import type { App } from '../../../cli/app.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { readBytes } from '../../../store/input-file.js';
import type { Keys } from '../changes.js';
import type { KeyOperation } from '../operation.js';
import { planEdit, planOperation, planRest, refuseOddName, type TitledPlan } from '../plan.js';
import { refuseRejected } from '../rejected-names.js';
import { changesOf, reviewOf, risksOf } from '../review.js';
import { findUnfinished, forget, isUnfinished, unfinished } from '../unfinished.js';
import { writePlan } from '../write.js';
import {
  folderFrom,
  incomplete,
  type KvOptions,
  keyFrom,
  keysOf,
  pathFrom,
  sourceOf,
  withSources,
} from './common.js';
import { changeLines } from './print.js';

/** @throws RaftyardError usage, blocked, cancelled */
async function confirm(
  app: App,
  plan: TitledPlan,
  review: KeyReview,
  { yes, anyway }: KvOptions,
): Promise<void> {
  app.requireConfirmable(yes, 'raftyard kv');
  // An invalid value is a risk only where it is new: the other commands copy what is already stored.
  const [risk] = plan.operation === undefined ? review.warnings : risksOf(plan);
  if (yes === true && anyway !== true && risk !== undefined)
    throw new RaftyardError('blocked', risk, {
      hint: msg`Nothing was written. Use --anyway to accept this; --yes does not cover it.`,
    });
  if (yes !== true && !(await app.confirm(msg`Change these keys?`))) throw declined();
}

async function write(app: App, keys: Keys, plan: TitledPlan, total: number): Promise<void> {
  try {
    await writePlan(await app.cluster(), {
      keys,
      plan,
      onWritten: (_some, done) =>
        app.err.setLive([app.errStyle.say(msg`${done} of ${total} changes written`)]),
    });
  } finally {
    app.err.setLive([]);
    if (plan.operation !== undefined && isUnfinished(keys, plan.operation))
      app.note(msg`The operation is unfinished. Continue it with raftyard kv resume.`);
  }
  if (!app.json)
    app.out.line(
      total === 0
        ? plan.gap === undefined
          ? msg`No changes.`
          : msg`No changes among the visible keys.`
        : plural(total, msg`The change was written.`, msg`${total} changes were written.`),
    );
}

/** Shows a plan, asks for confirmation and writes it. The JSON contains no values. */
async function carryOut(app: App, keys: Keys, plan: TitledPlan, options: KvOptions): Promise<number> {
  refuseRejected(plan);
  const review = await reviewOf(plan);
  const { title, counts, transactions, complete, warnings, changes } = review;
  const written = !app.dryRun;
  const [screen, style] = app.json ? [app.err, app.errStyle] : [app.out, app.style];
  if (!app.json || (written && options.yes !== true)) {
    screen.line(style('bold', msg`${keys.topology.name} (${keys.datacenter}): ${title}`));
    for (const line of changeLines(review, style, options.verbose === true)) screen.line(line);
  }
  // At the prompt, the user sees the warning. A deny rule that Consul cannot report is too unlikely to stop every script.
  const isAccepted = options.allowPartial === true || (written && changes.length > 0 && options.yes !== true);
  if (plan.gap !== undefined && plan.gap.cause !== 'unsupported' && !isAccepted) throw incomplete(plan.gap);
  for (const warning of warnings) app.note(warning);
  if (written && changes.length > 0) await confirm(app, plan, review, options);
  if (written) await write(app, keys, plan, changes.length);
  if (app.json)
    app.event({
      type: 'keys',
      title,
      written,
      counts,
      transactions,
      complete,
      warnings,
      changes: changes.map((one) => ({ key: one.key, change: changeKind(one) })),
    });
  return EXIT.good;
}

async function operate(app: App, keys: Keys, operation: KeyOperation, options: KvOptions): Promise<number> {
  const plan = await withSources(app, options, (access) => planOperation(keys, operation, access));
  return await carryOut(app, keys, plan, options);
}

const isBlank = (base64 = ''): boolean => Buffer.from(base64, 'base64').toString().trim() === '';

/** Adds a risk if a pipe would empty a key: a command that fails before the pipe prints nothing, or only a line break. */
async function withPipeRisk(plan: TitledPlan, input: string): Promise<TitledPlan> {
  const emptied = changesOf(plan).find(
    ({ before, after }) => isBlank(after?.base64) && !isBlank(before?.base64),
  );
  if (emptied === undefined) return plan;
  if (input !== '-' && input !== '/dev/stdin' && !(await stat(input)).isFIFO()) return plan;
  const risk = msg`The input is empty, so ${emptied.key} would lose its value.`;
  return { ...plan, risks: [risk, ...(plan.risks ?? [])] };
}

/** Reads the file of `kv put`. `consul kv put` takes the value itself in its place, or `@file`. @throws RaftyardError io */
async function readValue(file: string): Promise<Buffer> {
  try {
    return await readBytes(file, FILE_KINDS.kvValue);
  } catch (cause) {
    if (
      await stat(file).then(
        (found) => !found.isDirectory(),
        () => false,
      )
    )
      throw cause;
    throw new RaftyardError('io', toEnvelope(cause).message, {
      cause,
      hint: file.startsWith('@')
        ? msg`Name the file without the @.`
        : msg`The last argument is a file that contains the value. To give the value itself, pipe it in: printf %s VALUE | raftyard kv put KEY - --yes`,
    });
  }
}

export async function put(
  app: App,
  file: string,
  word: string,
  input: string,
  options: KvOptions,
): Promise<number> {
  const key = keyFrom(word);
  const bytes =
    input === '-' ? await readBytes(input, FILE_KINDS.kvValue, app.io.raw.stdin()) : await readValue(input);
  const keys = await keysOf(app, file, options, [word]);
  await refuseOddName(keys, key);
  const plan = await planEdit(keys, { key, after: { base64: bytes.toString('base64') } });
  // A script's log should not receive the value unasked.
  const verbose = options.verbose ?? (app.io.interactive && options.yes !== true);
  return await carryOut(app, keys, await withPipeRisk(plan, input), { ...options, verbose });
}

export async function copy(
  app: App,
  file: string,
  kind: 'copy' | 'move',
  words: readonly string[],
  options: KvOptions,
): Promise<number> {
  const { to, into } = options;
  if (into === undefined && (to === undefined || words.length > 1))
    throw new RaftyardError('usage', msg`use --to with one path, or --into with one or more`);
  const pairs = words
    .map(pathFrom)
    .map((from) => ({ from, to: to === undefined ? folderFrom(into) + lastPart(from) : pathFrom(to) }));
  const keys = await keysOf(app, file, options, [...words, to ?? into ?? '']);
  return await operate(app, keys, { kind, pairs }, options);
}

export async function remove(
  app: App,
  file: string,
  words: readonly string[],
  options: KvOptions,
): Promise<number> {
  const paths = words.map(pathFrom);
  return await operate(app, await keysOf(app, file, options, words), { kind: 'delete', paths }, options);
}

export async function importKeys(app: App, file: string, input: string, options: KvOptions): Promise<number> {
  return await operate(
    app,
    await keysOf(app, file, options),
    { kind: 'import', file: resolve(input) },
    options,
  );
}

export async function sync(app: App, file: string, word: string, options: KvOptions): Promise<number> {
  const selection = {
    path: pathFrom(word),
    prune: options.prune === true,
    only: options.only?.map(pathFrom),
  };
  const keys = await keysOf(app, file, options, [word, ...(options.only ?? [])]);
  return await operate(
    app,
    keys,
    { kind: 'sync', source: await sourceOf(keys, options), ...selection },
    options,
  );
}

export async function resume(
  app: App,
  file: string,
  id: string | undefined,
  options: KvOptions,
): Promise<number> {
  const keys = await keysOf(app, file, options);
  const all = id === undefined ? await unfinished(keys) : [await findUnfinished(keys, id)];
  if (all.length > 1) {
    for (const one of all) app.err.line(`${one.id}  ${utcText(one.at)}  ${app.errStyle.say(one.title)}`);
    throw new RaftyardError(
      'usage',
      msg`several operations are unfinished; name one of ${all.map((one) => one.id)}`,
    );
  }
  const [found] = all;
  if (found !== undefined && options.discard !== true)
    return await carryOut(
      app,
      keys,
      await withSources(app, options, (access) => planRest(keys, found, access)),
      options,
    );
  if (found !== undefined) await forget(keys, found.operation);
  if (app.json) app.event({ type: 'keys-not-resumed', discarded: found?.id ?? null });
  else
    app.out.line(
      found === undefined
        ? msg`This computer has no unfinished operation on the keys of ${keys.datacenter}.`
        : msg`Discarded: ${found.title}`,
    );
  return EXIT.good;
}
