/** Channels for single readings of a datacenter. */
import { z } from 'zod';
import type { AutopilotValues } from '../consul/index.js';
import { ask } from './channel.js';
import { name } from './fields.js';
import type { DatacenterReading } from './types.js';

export const statusChannels = {
  'live:autopilot': ask(z.strictObject({ datacenter: name })).answers<AutopilotValues>(),
  /** Returns services and checks of a datacenter, queried through the agent of a node in any datacenter. */
  'live:read': ask(z.strictObject({ datacenter: name, through: name })).answers<DatacenterReading>(),
};
