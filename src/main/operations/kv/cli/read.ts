/** `raftyard kv list|search|history|diff` */
import { changeKind, type KeyContent } from '../../../../shared/live/index.js';
import type { KeyVersion } from '../../../../shared/live/key-operations.js';
import { childOf, folderCounts, isFolder } from '../../../../shared/live/key-paths.js';
import { gapOf, visibleIn } from '../../../../shared/reading.js';
import { msg, plural, utcText } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { EXIT } from '../../../cli/exit.js';
import { type Style, table } from '../../../cli/print/style.js';
import { accessTo } from '../../snapshot/cli/commands.js';
import { completeness } from '../changes.js';
import { keyHistory } from '../history.js';
import { planOperation } from '../plan.js';
import { reviewOf } from '../review.js';
import { searchKeys } from '../search.js';
import { folderFrom, type KvOptions, keyFrom, keysOf, pathFrom, sourceOf, withSources } from './common.js';
import { changeLines, keyText, valueLines } from './print.js';

const keyCount = (count: number) => plural(count, msg`1 key`, msg`${count} keys`);

export async function list(
  app: App,
  file: string,
  folder: string | undefined,
  options: KvOptions,
): Promise<number> {
  const prefix = folderFrom(folder);
  const names = await (await keysOf(app, file, options)).names([prefix], { stale: true, deep: true });
  const all = visibleIn(names);
  const { complete, warnings } = completeness(gapOf(names));
  const { total, folders } = folderCounts(prefix, all);
  const keys = all.filter((key) => key === prefix || !isFolder(childOf(prefix, key)));
  if (app.json) app.result<'kv list'>({ prefix, total, folders, keys, complete, warnings });
  else {
    const rows = Object.entries(folders).map(([name, count]) => [
      keyText(name),
      app.style.say(keyCount(count)),
    ]);
    for (const line of [...table(rows), ...keys.map(keyText)]) app.out.line(line);
    app.notify(complete ? msg`Total: ${keyCount(total)}` : msg`Visible: ${keyCount(total)}`);
  }
  for (const warning of warnings) app.note(warning);
  return EXIT.good;
}

export async function search(
  app: App,
  file: string,
  text: string,
  folder: string | undefined,
  options: KvOptions,
): Promise<number> {
  const found = await searchKeys(
    await keysOf(app, file, options),
    folderFrom(folder),
    text,
    Number.POSITIVE_INFINITY,
  );
  if (app.json) app.result<'kv search'>(found);
  else
    for (const { key, line, excerpt } of found.matches)
      app.out.line(
        app.style('bold', keyText(key)) + (line === null ? '' : `:${line}: ${app.style.say(excerpt)}`),
      );
  app.notify(msg`Found in ${found.total} of ${keyCount(found.searched)}.`);
  for (const warning of found.warnings) app.note(warning);
  return EXIT.good;
}

function versionLines({ content, current, snapshots }: KeyVersion, style: Style): string[] {
  const [newest, oldest] = [snapshots[0], snapshots.at(-1)];
  const times = new Set([oldest, newest].map((one) => utcText(one?.takenAt ?? '')));
  const heading = [
    style('bold', style.say([...times].join(' – '))),
    style.say(newest?.name ?? ''),
    ...(content === null || content.flags === '0' ? [] : [style.say(msg`flags: ${content.flags}`)]),
    ...(current ? [style('green', msg`same as now`)] : []),
  ];
  const value = content === null ? [style('dim', msg`(did not exist)`)] : valueLines(content, style);
  return [heading.join('  '), ...value.map((line) => `  ${line}`)];
}

/** Exits with 1 if the history is incomplete. */
export async function history(app: App, file: string, word: string, options: KvOptions): Promise<number> {
  const key = keyFrom(word);
  const { versions, unread } = await keyHistory(await keysOf(app, file, options), key, {
    access: options.bucket === undefined ? undefined : accessTo(app, options.bucket),
    onProgress: (done, total) =>
      app.err.setLive([app.errStyle.say(msg`Reading snapshot ${done + 1} of ${total}…`)]),
  });
  app.err.setLive([]);
  if (app.json) app.result<'kv history'>({ key, versions, unread });
  else for (const line of versions.flatMap((one) => versionLines(one, app.style))) app.out.line(line);
  if (versions.length + unread.length === 0)
    app.notify(msg`This datacenter has no snapshots. Save one with raftyard snapshot save.`);
  for (const { name, reason } of unread) app.note(msg`cannot read ${name}: ${reason}`);
  return unread.length === 0 ? EXIT.good : EXIT.failed;
}

const contentOf = (one: KeyContent | null): KeyContent | null =>
  one && { base64: one.base64, flags: one.flags };

/** Shows what `restore` or `sync` would change with `--prune`. Exits with 1 if the comparison is incomplete. */
export async function diff(app: App, file: string, word: string, options: KvOptions): Promise<number> {
  const keys = await keysOf(app, file, options);
  const operation = {
    kind: 'sync',
    source: await sourceOf(keys, options),
    path: pathFrom(word),
    prune: true,
  } as const;
  const plan = await withSources(app, options, (access) => planOperation(keys, operation, access));
  const review = await reviewOf(plan);
  const { warnings } = plan;
  if (app.json) {
    const changes = review.changes.map((one) => ({
      key: one.key,
      change: changeKind(one),
      here: contentOf(one.before),
      source: contentOf(one.after),
    }));
    await app.largeResult<'kv diff'>({ counts: review.counts, changes, complete: review.complete, warnings });
  } else {
    app.out.line(app.style('bold', msg`- ${keys.topology.name} (${keys.datacenter}) now, + the source`));
    for (const line of changeLines(review, app.style, true)) app.out.line(line);
  }
  for (const warning of warnings) app.note(warning);
  if (!review.complete) {
    app.notify(msg`The comparison is incomplete: keys that are not visible may differ.`);
    return EXIT.failed;
  }
  return options.detailedExitcode === true && review.changes.length > 0 ? EXIT.changes : EXIT.good;
}
