/** `raftyard upgrade FILE --to VERSION`: writes each version on the way into the document, and applies it. */
import { hostsLeftOut, type UpgradeTask } from '../../../shared/plan/index.js';
import { msg } from '../../../shared/text/index.js';
import type { App } from '../../cli/app.js';
import { changeCluster, declined, type ExecuteOptions } from '../../cli/commands/execute.js';
import { loadTopology, readText } from '../../cli/documents.js';
import { EXIT } from '../../cli/exit.js';
import type { VaultOptions } from '../../cli/vault.js';
import { refuseKept } from '../../cluster/index.js';
import { writeImage } from '../images/cli-pin.js';
import { wayLines } from './cli-print.js';

export interface UpgradeOptions extends ExecuteOptions, VaultOptions {
  readonly to: string;
  /** Only show the way. */
  readonly plan?: boolean;
  /** false: save no snapshot before each stop. */
  readonly snapshot: boolean;
}

/**
 * Performs one task: shows its plan, asks where that is needed, and prints what was done.
 * @param without hosts that the upgrade leaves out
 * @returns the exit code
 */
async function perform(
  app: App,
  file: string,
  task: UpgradeTask,
  without: readonly string[],
  options: UpgradeOptions,
): Promise<number> {
  // Earlier tasks write the document, and may take hours.
  const topology = await loadTopology(file);
  const { kind, version, image } = task;
  const there = { ...topology, image };
  if (kind === 'images')
    return await changeCluster(
      app,
      there,
      // Agreed to with the whole upgrade.
      { ...options, yes: true },
      {
        change: { kind, options: {} },
        without,
        question: msg`Get the images?`,
        comesToNothing: ({ changes, applicable }) => applicable && changes === 0,
      },
    );
  const code = await changeCluster(app, there, options, {
    change: { kind, options: { snapshot: options.snapshot } },
    without,
    question: msg`Upgrade to Consul ${version}?`,
    begins: async () => await writeImage(file, await readText(file), image),
  });
  if (code !== EXIT.good)
    app.note(msg`the upgrade ended at Consul ${version}. The same command continues it.`);
  return code;
}

/**
 * Upgrades a cluster stop by stop, and ends at the first one that fails. The document names the version that is being applied, so that the
 * same command continues after an interruption, also on another computer.
 */
export async function upgrade(app: App, file: string, options: UpgradeOptions): Promise<number> {
  const only = options.plan === true;
  if (!only) app.needAnswer(options.yes, 'upgrade');
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  const way = await cluster.upgrades.way(topology, options.to, app.signal);
  if (app.json && only) app.result<'upgrade'>(way);
  else if (app.json) app.event({ type: 'upgrade', way });
  else for (const line of wayLines(way, topology.name, app.style)) app.out.line(line);
  refuseKept(way);
  if (only || way.stops.length === 0) return EXIT.good;
  const tasks = await cluster.upgrades.tasks(topology, way, {
    imageArchive: options.imageArchive,
    signal: app.signal,
  });
  if (options.yes !== true && !(await app.confirm(msg`Get these images on all hosts, and begin?`)))
    throw declined();
  for (const task of tasks) {
    const code = await perform(app, file, task, hostsLeftOut(way), options);
    if (code !== EXIT.good) return code;
  }
  await cluster.upgrades.prove(await loadTopology(file), options.to, app.signal);
  app.tell(msg`${topology.name} runs Consul ${options.to}, and ${file} says so.`);
  return EXIT.good;
}
