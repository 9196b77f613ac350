import { RaftyardError } from '../../../../shared/errors.js';
import {
  diffLines,
  mergeDocuments,
  recoverDocument,
  type Side,
} from '../../../../shared/features/pull/index.js';
import { NO_BASE, revisionText } from '../../../../shared/features/pull/text.js';
import type { Revision } from '../../../../shared/plan/lineage/types.js';
import { msg, namesOr, plural, type Text } from '../../../../shared/text/index.js';
import { workingDirectory } from '../../../../shared/topology/fields.js';
import { readModel } from '../../../../shared/topology/index.js';
import type { Host } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { parseTopology, writeNew } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { findDocument } from '../../../cli/find-document.js';
import { parseHosts } from '../../import/cli/hosts.js';
import { openDocumentFile } from '../document-file.js';
import { fetchApplied, markPulled, revisionsOn, summaryOf } from '../operations.js';
import { confirmPull, printConflicts, printDiff } from './review.js';

export interface PullOptions {
  readonly ours?: boolean;
  readonly theirs?: boolean;
  readonly resolve?: readonly string[];
  readonly host?: string;
  readonly identity?: string;
  readonly out?: string;
  readonly cluster?: string;
  readonly workdir?: string;
  readonly force?: boolean;
  readonly yes?: boolean;
}

const MERGE_ONLY = ['ours', 'theirs', 'resolve'] as const;
const RECOVERY_ONLY = ['out', 'cluster', 'workdir', 'force'] as const;

const usage = (message: Text): RaftyardError =>
  new RaftyardError('usage', message, {
    hint: msg`To merge: raftyard pull FILE. To recover a lost document: raftyard pull --host USER@ADDRESS --out FILE.`,
  });

/** `raftyard pull FILE`, and `raftyard pull --host … --out FILE`: neither changes the hosts. */
export async function pull(app: App, named: string | undefined, options: PullOptions): Promise<number> {
  const { out, identity } = options;
  const recovers = RECOVERY_ONLY.some((key) => options[key] !== undefined);
  const hint = msg`specify a document, or both --host and --out`;
  const file = named ?? (recovers ? undefined : findDocument(app.io, app.errStyle, hint));
  const [host] = parseHosts(options.host === undefined ? [] : [options.host], identity);
  const misplaced = (file === undefined ? MERGE_ONLY : RECOVERY_ONLY).find(
    (key) => options[key] !== undefined,
  );
  if (host === undefined && identity !== undefined) throw usage(msg`--identity requires --host`);
  if (file !== undefined) {
    if (misplaced !== undefined) throw usage(msg`--${misplaced} cannot be used with a document`);
    return await merge(app, file, host, options);
  }
  if (host === undefined || out === undefined) throw usage(hint);
  if (misplaced !== undefined) throw usage(msg`--${misplaced} requires a document`);
  return await recover(app, host, out, options);
}

function choicesOf(given: readonly string[]): Map<string, Side> {
  return new Map(
    given.map((text) => {
      const [, key, side] = /^(.+)=(ours|theirs)$/.exec(text) ?? [];
      if (key === undefined)
        throw new RaftyardError(
          'usage',
          msg`--resolve takes KEY=ours or KEY=theirs, not ${JSON.stringify(text)}`,
        );
      return [key, side === 'ours' ? 'ours' : 'theirs'];
    }),
  );
}

/** Returns where the review goes: with `--json`, only a prompt needs one. */
const reviewScreen = (app: App) =>
  !app.json ? app.out : app.options.yes === true || app.dryRun ? undefined : app.err;

async function merge(app: App, file: string, from: Host | undefined, options: PullOptions): Promise<number> {
  const choices = choicesOf(options.resolve ?? []);
  const otherwise = options.ours === true ? 'ours' : options.theirs === true ? 'theirs' : undefined;
  const document = await openDocumentFile(file);
  const topology = parseTopology(file, document.text);
  const cluster = await app.cluster();
  const { revision, base, notes } = await fetchApplied(cluster, topology, app.signal, from);
  const screen = reviewScreen(app);
  screen?.line(revisionText(summaryOf(revision), app.language));
  if (!app.json) for (const note of notes) app.note(note);
  const { text, conflicts, open, sensitive, kept } = mergeDocuments(
    { base, ours: document.text, theirs: revision.document },
    (key) => choices.get(key) ?? otherwise,
  );
  const unknown = [...choices.keys()].filter((key) => !conflicts.some((conflict) => conflict.key === key));
  if (unknown.length > 0)
    throw new RaftyardError('usage', msg`--resolve: there is no conflict at ${unknown}`);
  const changed = text !== document.text;
  const diff = diffLines(document.text, text);
  const report = (result: 'merged' | 'unchanged' | 'conflict' | 'preview'): void =>
    app.result<'pull'>({
      result,
      file,
      revision: summaryOf(revision),
      diff,
      conflicts,
      sensitive,
      kept,
      notes,
    });
  if (base === undefined && (changed || conflicts.length > 0)) screen?.line(NO_BASE);
  if (open.length > 0) {
    if (app.json) {
      report('conflict');
      return EXIT.failed;
    }
    printConflicts(app.out, open);
    const count = open.length;
    throw new RaftyardError(
      'conflict',
      plural(
        count,
        msg`1 conflict; ${file} was not changed`,
        msg`${count} conflicts; ${file} was not changed`,
      ),
      {
        hint: msg`Decide with --ours or --theirs, or for each key with --resolve 'KEY=ours' or --resolve 'KEY=theirs'.`,
      },
    );
  }
  if (screen !== undefined) printDiff(screen, diff);
  if (app.dryRun) {
    if (app.json) report('preview');
    app.notifyUnchanged();
    return EXIT.good;
  }
  if (changed) {
    await confirmPull(app, sensitive, msg`Write these changes to ${file}?`);
    await document.replace(text);
  }
  await markPulled(cluster, revision);
  if (app.json) {
    report(changed ? 'merged' : 'unchanged');
    return EXIT.good;
  }
  app.out.line(
    changed
      ? msg`Merged revision ${revision.number} into ${file}.`
      : msg`There is nothing to merge into ${file}.`,
  );
  const keys = kept.map(({ key }) => key);
  if (keys.length > 0)
    app.out.line(
      msg`Your document differs from the cluster in ${namesOr(keys, msg`${keys.length} places`)}. To see what an apply would change: raftyard plan ${file}`,
    );
  return EXIT.good;
}

function chosen(revisions: readonly Revision[], wanted: string | undefined): Revision {
  const all = revisions.map((revision) => ({
    revision,
    name: String(readModel(revision.document).value['name']),
  }));
  const [first, second] = all.filter(({ revision, name }) =>
    [undefined, name, revision.clusterId].includes(wanted),
  );
  if (first !== undefined && second === undefined) return first.revision;
  const names = all.map(({ revision, name }) => `${name.slice(0, 64)} (${revision.clusterId})`);
  throw new RaftyardError(
    'usage',
    first === undefined
      ? msg`this host has no cluster ${wanted ?? ''}, only ${names}`
      : msg`this host has several clusters: ${names}`,
    { hint: msg`Choose one with --cluster NAME or --cluster ID.` },
  );
}

async function recover(app: App, host: Host, file: string, options: PullOptions): Promise<number> {
  const problem = options.workdir === undefined ? undefined : workingDirectory(options.workdir);
  if (problem !== undefined) throw new RaftyardError('usage', msg`${'--workdir'}: ${problem.message}`);
  const cluster = await app.cluster();
  const revision = chosen(await revisionsOn(cluster, host, options.workdir, app.signal), options.cluster);
  const { text, name, sensitive } = recoverDocument(revision.document, revision.clusterId, host.ssh);
  const diff = diffLines('', text);
  const screen = reviewScreen(app);
  screen?.line(revisionText(summaryOf(revision), app.language));
  if (screen !== undefined) printDiff(screen, diff);
  const { dryRun } = app;
  if (!dryRun) {
    await confirmPull(app, sensitive, msg`Write this document to ${file}?`);
    await writeNew(file, text, options.force === true);
    await markPulled(cluster, revision);
  }
  if (app.json)
    app.result<'pull'>({
      result: dryRun ? ('preview' as const) : ('recovered' as const),
      file,
      revision: summaryOf(revision),
      diff,
      sensitive,
    });
  else if (dryRun) app.notifyUnchanged();
  else
    app.out.line(
      msg`Recovered the document of ${name}. It contains no secrets. To compare it with the hosts: raftyard plan ${file}`,
    );
  return EXIT.good;
}
