import { RaftyardError } from '../../../../shared/errors.js';
import { reviewLines } from '../../../../shared/operations/secrets/reclaim.js';
import { msg, secretsIn } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { confirmByName } from '../../../cli/confirm-name.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { reviewReclaim } from '../reclaim/index.js';

export interface ReclaimOptions {
  /** The cluster's name. */
  readonly confirm?: string;
}

/** `raftyard secrets reclaim FILE`: exit code 1 if a host could not be read, although the others' secrets are stored. */
export async function reclaim(app: App, file: string, { confirm }: ReclaimOptions): Promise<number> {
  const topology = await loadTopology(file);
  const { review, keep } = await reviewReclaim(await app.cluster(), topology, app.signal);
  const { newcomers, taken, unread, remaining } = review;
  for (const line of reviewLines(review)) (app.json ? app.err : app.out).line(line);
  const stored = taken.length > 0 && !app.dryRun;
  if (stored) {
    await confirmByName(app, topology, {
      command: 'secrets reclaim',
      option: '--confirm',
      given: confirm,
      prompt: msg`Type the cluster name to take these secrets:`,
    });
    // The author of the document may have added a host of their own.
    if (confirm !== undefined && newcomers.length > 0 && app.options.allowSecretReferences !== true)
      throw new RaftyardError(
        'usage',
        msg`${newcomers.map(({ host }) => host)} would receive the secrets of this cluster for the first time`,
        { hint: msg`If these hosts are yours, add --allow-secret-references.` },
      );
    await keep();
  }
  if (app.json) app.result<'secrets reclaim'>({ ...review, stored });
  else {
    if (stored) app.out.line(msg`Stored ${secretsIn(taken.length)}.`);
    for (const { message, hint } of remaining)
      for (const line of ['', message, `    ${app.style.say(hint)}`]) app.out.line(line);
  }
  return unread.length > 0 ? EXIT.failed : EXIT.good;
}
