/** Channels for preflight, plan and apply. */
import { z } from 'zod';
import type { HostCheck } from '../plan/checks/index.js';
import type { Facts } from '../plan/facts.js';
import type { ApplySummary } from '../run/types.js';
import { MAX_HOSTS } from '../values/limits.js';
import { ask } from './channel.js';
import { documentText, name, options, task } from './fields.js';
import type { PlanView } from './types.js';

const limit = z.array(name).max(MAX_HOSTS).readonly().optional();

export const deployChannels = {
  'cluster:preflight': ask(z.strictObject({ task, text: documentText })).answers<{
    readonly facts: Facts;
    readonly checks: readonly HostCheck[];
  }>(),
  /** With `limit`, an apply checks and changes only the servers and these hosts. */
  'cluster:plan': ask(
    z.strictObject({ task, text: documentText, options: options.extend({ limit }) }),
  ).answers<PlanView>(),
  'cluster:plan-destroy': ask(
    z.strictObject({ task, text: documentText, keepData: z.boolean(), snapshot: z.boolean().optional() }),
  ).answers<PlanView>(),
  /** Applies a plan held by main. */
  'cluster:apply': ask(
    z.strictObject({ task, plan: name, breakLock: z.boolean().optional() }),
  ).answers<ApplySummary>(),
};
