/** Channels for preflight, plan and apply. */
import { z } from 'zod';
import type { HostCheck } from '../plan/checks/index.js';
import type { Facts } from '../plan/facts.js';
import type { ApplySummary } from '../run/types.js';
import { ask } from './channel.js';
import { documentText, name, nothing, options, path, task } from './fields.js';
import type { OpenedPlan, PlanView } from './types.js';

export const deployChannels = {
  'cluster:preflight': ask(z.strictObject({ task, text: documentText })).answers<{
    readonly facts: Facts;
    readonly checks: readonly HostCheck[];
  }>(),
  /** With `limit`, an apply checks and changes only the servers and these hosts. `saved`: ID of the plan last opened from a file; any other result is refused as outdated. */
  'cluster:plan': ask(
    z.strictObject({ task, text: documentText, options, saved: name.optional() }),
  ).answers<PlanView>(),
  'cluster:plan-destroy': ask(
    z.strictObject({
      task,
      text: documentText,
      keepData: z.boolean(),
      snapshot: z.boolean().optional(),
      overwrite: z.boolean().optional(),
    }),
  ).answers<PlanView>(),
  /** Asks for a file, and saves a plan held by main to it, with its document and the document's path. null if dismissed. */
  'cluster:save-plan': ask(z.strictObject({ plan: name, text: documentText, path })).answers<{
    readonly path: string;
  } | null>(),
  /** Asks for a saved plan, and for its image archive if it uses one. null if dismissed. */
  'cluster:open-plan': ask(nothing).answers<OpenedPlan | null>(),
  /** Applies a plan held by main. */
  'cluster:apply': ask(
    z.strictObject({
      task,
      plan: name,
      breakLock: z.boolean().optional(),
      continuePast: z.array(z.string().max(1024)).max(10_000).optional(),
    }),
  ).answers<ApplySummary>(),
};
