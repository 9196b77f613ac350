/** What `raftyard status` says about the recovery kit. It concerns this computer, so it changes neither the health nor the exit code. */

import { hasSecrets } from '../../../../shared/desired/index.js';
import type { KitState } from '../../../../shared/live/index.js';
import { CONTINUE_REPLACEMENT, UNFINISHED } from '../../../../shared/plan/security/exposed-access.js';
import { dateTimeText, msg, suggest } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import type { Style } from '../../../cli/print/style.js';
import { hasVaultPassphrase } from '../../../cli/vault.js';

/** Returns the state of a cluster's kit; null if it needs none, or the store is locked or broken. Notes an unfinished replacement. Never prompts. */
export async function readKit(app: App, topology: Topology): Promise<KitState | null> {
  if (!hasSecrets(topology)) return null;
  const { secrets } = await app.cluster();
  try {
    // Without ACLs, the status itself has not unlocked the store.
    if (hasVaultPassphrase(app.options)) await secrets.of(topology, { create: false });
    const { kit, replacing } = await secrets.state(topology.id);
    if (replacing) app.note(msg`${UNFINISHED} ${CONTINUE_REPLACEMENT}`);
    return kit;
  } catch {
    return null;
  }
}

/** Returns the lines for an outdated kit. */
export function kitLines(kit: KitState | null, style: Style): string[] {
  if (kit?.state !== 'outdated') return [];
  const { exportedAt, reasons } = kit;
  const text =
    exportedAt === undefined
      ? msg`the recovery kit is outdated: ${reasons}`
      : msg`the recovery kit exported on ${dateTimeText(exportedAt, style.language)} is outdated: ${reasons}`;
  return [
    '',
    `${style('yellow', msg`note:`)} ${style.say(text)}`,
    `    ${style.say(msg`Export a new recovery kit${suggest('make-kit')}.`)}`,
  ];
}
