import {
  keepingDeletedTokens,
  type PlannedRestore,
  restoredText,
  restoreText,
  writtenSinceText,
} from '../../../../shared/snapshots/index.js';
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { confirmByName } from '../../../cli/confirm-name.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import * as snapshots from '../operations.js';

export interface RestoreSnapshotOptions extends VaultOptions {
  readonly datacenter?: string;
  /** Name of the cluster: consent given in advance. */
  readonly replace?: string;
  readonly keepDeletedTokens?: boolean;
  readonly breakLock?: boolean;
}

/** Shows the data to be replaced and the snapshot that replaces it. */
function show(app: App, topology: Topology, planned: PlannedRestore): void {
  const { lines, notes, credentials } = restoreText(topology, planned, Date.now(), app.language);
  for (const line of lines) app.err.line(line);
  for (const note of notes) app.note(note);
  for (const { note, items } of credentials) {
    app.note(note);
    for (const item of items) app.err.line(`  ${app.errStyle.say(item)}`);
  }
  if (planned.oldCredentials.deletedTokens !== undefined)
    app.err.line(msg`To bring the deleted tokens back, add --keep-deleted-tokens.`);
}

const confirm = (app: App, topology: Topology, given: string | undefined): Promise<void> =>
  confirmByName(app, topology, {
    command: 'snapshot restore',
    option: '--replace',
    given,
    prompt: msg`Type the cluster name to restore the snapshot:`,
  });

/** Replaces the state of a running cluster with a snapshot, and reports Consul's data afterwards. */
export async function restoreSnapshot(
  app: App,
  file: string,
  wanted: string,
  options: RestoreSnapshotOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  const { signal } = app;
  const source = await snapshots.findToRestore(cluster, wanted, topology, signal);
  await snapshots.open(cluster, source, topology, signal, async (archive) => {
    const review = await snapshots.planRestore(cluster, topology, archive, options.datacenter, signal);
    const planned = options.keepDeletedTokens === true ? keepingDeletedTokens(review) : review;
    show(app, topology, planned);
    const { oldCredentials } = planned;
    if (app.dryRun) {
      if (app.json) app.event({ type: 'restore-preview', oldCredentials });
      return app.notifyUnchanged();
    }
    await cluster.connections.verifyCluster(topology, signal);
    await confirm(app, topology, options.replace);
    const restored = await cluster.run(
      'snapshot-restore',
      topology,
      {
        agreed: planned,
        source,
        onPart: (title, part) =>
          app.json ? app.event({ type: 'progress', title, part }) : app.notify(msg`${title}…`),
        onSend: ({ path }) => {
          app.err.line(msg`The current state is saved in ${path}`);
          app.completing = true;
        },
        onWait: () => {
          app.completing = false;
        },
      },
      { signal, breakLock: options.breakLock },
    );
    app.completing = false;
    const { before, savedEarlier = [], found, pending, revokedAgain = [] } = restored;
    const [first = before, ...later] = [...savedEarlier, before];
    if (app.json) {
      app.event({
        type: 'restored',
        before: first.path,
        ...(later.length > 0 && { savedSince: later.map(({ path }) => path) }),
        tokens: restored.tokens,
        found,
        oldCredentials,
        revokedAgain,
        ...(pending && { pending }),
      });
      for (const note of [...writtenSinceText(restored), ...restored.notes]) app.note(note);
    } else for (const line of restoredText(planned, restored)) app.out.line(line);
  });
  return EXIT.good;
}
