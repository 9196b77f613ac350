/** `raftyard watch FILE…` */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import PQueue from 'p-queue';
import { toEnvelope } from '../../../../shared/errors.js';
import { toJson } from '../../../../shared/json.js';
import { keyOf } from '../../../../shared/live/alerts.js';
import type { ApplicationHealth } from '../../../../shared/live/application-health.js';
import { type Alert, hasError, type LiveProblem } from '../../../../shared/live/index.js';
import { foldedByCause } from '../../../../shared/live/names/fold.js';
import type { Hosts } from '../../../../shared/text/by-host.js';
import { msg } from '../../../../shared/text/index.js';
import { hostsOfUnmoved } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { withHostNames } from '../../../cli/host-names.js';
import { type Style, styleIn } from '../../../cli/print/style.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { asApplied } from '../../../engine/lineage/applied.js';
import { notCheckedLines } from '../../status/cli/not-checked.js';
import { healthText } from '../../status/cli/print.js';
import { adviceLines, adviser } from '../../status/cli/remedies.js';
import { watchProblems } from '../operations.js';
import { type Entry, summaryOf } from './summary.js';

export interface WatchOptions extends VaultOptions {
  readonly onChange?: string;
  readonly untilProblem?: boolean;
}

interface Change extends Alert {
  readonly type: 'change';
  /** ISO 8601. */
  readonly at: string;
  readonly file: string;
  readonly cluster: string;
}

const COMMAND_MS = 60_000;

const TITLES = { error: msg`problem:`, warning: msg`warning:`, note: msg`note:` };

const entriesOf = (
  { cluster, healthy, unknown, began, ended, withdrawn = [], notes = [] }: Change,
  applications: ApplicationHealth | undefined,
  style: Style,
): Entry[] => [
  [`${style.say(cluster)}: ${healthText(healthy, unknown === true, style, applications)}`],
  ...foldedByCause([...began, ...notes]).map(
    (one): Entry => [
      `  ${style(one.severity === 'error' ? 'red' : 'yellow', TITLES[one.severity])} ${style.say(one.message)}`,
      ...adviceLines(one, style),
    ],
  ),
  ...foldedByCause(ended).map(
    ({ message }): Entry => [`  ${style('green', msg`resolved:`)} ${style.say(message)}`],
  ),
  ...foldedByCause(withdrawn).map(
    ({ message }): Entry => [`  ${style('dim', msg`no longer reported:`)} ${style.say(message)}`],
  ),
];

/** Returns a function that reads a document's mutes and expectations again. While the file is unusable, it keeps the last ones, and says so once. */
function documentReader(app: App, file: string, topology: Topology): () => Promise<Topology> {
  let latest = topology;
  let readVersion: number | null | undefined;
  return async () => {
    const found = await stat(file).catch(() => null);
    const version = found?.ctimeMs ?? null;
    // A pipe can be read only once.
    if (version === readVersion || found?.isFile() === false) return latest;
    readVersion = version;
    try {
      latest = await loadTopology(file);
    } catch (error) {
      app.note(msg`the earlier mutes and expectations stay in effect: ${toEnvelope(error).message}`);
    }
    return latest;
  };
}

/** Runs the user's command. The change description comes from hosts and documents, so it is never interpolated into the command. */
async function runCommand(app: App, command: string, change: Change, summary: string): Promise<void> {
  try {
    const child = spawn(command, {
      shell: true,
      // Standard output stays ours, for `--json`.
      stdio: ['pipe', 2, 2],
      timeout: COMMAND_MS,
      killSignal: 'SIGKILL',
      signal: app.signal,
      env: {
        ...app.io.env,
        RAFTYARD_FILE: change.file,
        RAFTYARD_CLUSTER: change.cluster,
        RAFTYARD_HEALTHY: String(change.healthy),
        RAFTYARD_SUMMARY: summary,
      },
    });
    // The command need not read it.
    child.stdin?.on('error', () => undefined).end(`${toJson(change)}\n`);
    const [code, signal] = await once(child, 'exit');
    if (code !== 0) app.note(msg`the --on-change command failed: ${signal ?? msg`exit code ${code}`}`);
  } catch (error) {
    if (!app.signal.aborted) app.note(msg`the --on-change command failed: ${toEnvelope(error).message}`);
  }
}

/** Reports the clusters' problems as they occur and resolve, until Ctrl-C; with `untilProblem`, exits with code 1 at the first error. */
export async function watch(
  app: App,
  files: readonly string[],
  { onChange, untilProblem }: WatchOptions,
): Promise<number> {
  const documents = await Promise.all(
    files.map(async (file) => ({ file, topology: await loadTopology(file) })),
  );
  const cluster = await app.cluster();
  // One after the other, so that the vault's passphrase is asked for once.
  for (const { topology } of documents) await cluster.secrets.forQueries(topology);
  const over = new AbortController();
  const signal = AbortSignal.any([app.signal, over.signal]);
  const commands = new PQueue({ concurrency: 1 });
  const wasHealthy = new Map<string, boolean>();
  const emit = (
    change: Change,
    hosts: Hosts,
    applications: ApplicationHealth | undefined,
    gaps: readonly string[],
  ): void => {
    const named = withHostNames(change, hosts, 'watch');
    const [first, ...more] = [
      ...entriesOf(named, applications, app.style).flat(),
      ...gaps.map((line) => `  ${line}`),
    ];
    if (app.json) app.event(change);
    else
      for (const line of [`${app.style('dim', `${change.at.slice(0, 19)}Z`)} ${first}`, ...more])
        app.out.line(line);
    const { file, healthy, began, ended, withdrawn = [], notes } = change;
    const isOnlyNotes =
      notes !== undefined &&
      began.length + ended.length + withdrawn.length === 0 &&
      wasHealthy.get(file) === healthy;
    wasHealthy.set(file, healthy);
    const plain = styleIn(app.language, false);
    const summary = summaryOf(entriesOf(named, applications, plain), plain.say);
    if (onChange !== undefined && !isOnlyNotes)
      void commands.add(() => runCommand(app, onChange, change, summary));
    if (untilProblem === true && hasError(began)) over.abort();
  };
  const watches = documents.map(({ file, topology }) => {
    let open: readonly LiveProblem[] = [];
    let applications: ApplicationHealth | undefined;
    const onAlert = (alert: Alert, current: readonly LiveProblem[]): void => {
      const ended = new Set([...alert.ended, ...(alert.withdrawn ?? [])].map(keyOf));
      open = [...open.filter((one) => !ended.has(keyOf(one))), ...alert.began];
      const began = alert.began.map(adviser(file, topology, open));
      emit(
        { type: 'change', at: new Date().toISOString(), file, cluster: topology.name, ...alert, began },
        hostsOfUnmoved(topology, asApplied(topology)),
        applications,
        notCheckedLines(current, app.style, app.options.verbose === true),
      );
    };
    return watchProblems(cluster, topology, onAlert, signal, {
      readDocument: documentReader(app, file, topology),
      onSummary: (summary) => {
        applications = summary.applications;
      },
    });
  });
  try {
    return await Promise.race(watches);
  } catch (error) {
    if (over.signal.aborted) return EXIT.failed;
    throw error;
  } finally {
    over.abort();
    await Promise.allSettled([...watches, commands.onIdle()]);
  }
}
