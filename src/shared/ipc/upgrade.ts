/** Channels for upgrades. */
import { z } from 'zod';
import type { ClusterWay, UpgradeTask } from '../plan/index.js';
import { ask } from './channel.js';
import { documentText, name, task } from './fields.js';

export const upgradeChannels = {
  /** Returns the upgrade path to a Consul version, and its steps in order. Changes nothing. */
  'cluster:upgrade': ask(z.strictObject({ task, text: documentText, version: name })).answers<{
    readonly way: ClusterWay;
    readonly tasks: readonly UpgradeTask[];
  }>(),
};
