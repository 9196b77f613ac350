/** Copies an agent's data between its old directory and the node's volume. */
import { msg } from '../../../../shared/text/index.js';
import type { Site } from '../../../engine/state/adoption-record.js';
import { runStep } from './host/steps.js';

async function copy(site: Site, from: string, to: string, owner: string): Promise<void> {
  await runStep(site, ['copy_data', from, to, owner], msg`cannot copy the data of ${site.record.agent.node}`);
}

export const volumePath = async ({ connection }: Site, volume: string): Promise<string> =>
  (await (await connection.docker()).getVolume(volume).inspect()).Mountpoint;

/** Both agents must be stopped. */
export const copyToVolume = async (site: Site, volume: string, owner: string): Promise<void> =>
  await copy(site, site.record.agent.dataDir, await volumePath(site, volume), owner);

/** Both agents must be stopped. */
export const copyFromVolume = async (site: Site, volume: string): Promise<void> =>
  await copy(site, await volumePath(site, volume), site.record.agent.dataDir, '');

/** Copies a whole volume to a directory that no agent uses. */
export async function keepCopy(site: Site, volume: string, directory: string): Promise<void> {
  const failure = msg`cannot copy the data of ${site.record.agent.node}`;
  await runStep(site, ['keep_copy', await volumePath(site, volume), directory], failure);
}
