/** Channels for service instances. */
import { z } from 'zod';
import type { ErrorEnvelope } from '../errors.js';
import type { InstanceAction, InstanceName, InstancesReview } from '../live/instance-changes.js';
import { ask } from './channel.js';
import { name, path, task } from './fields.js';

const MAX_INSTANCES = 1_000_000;

const instance = z.strictObject({ datacenter: name, service: path, node: name, id: path });
const action = z.enum(['start-maintenance', 'end-maintenance', 'deregister'] satisfies InstanceAction[]);
const listOf = <T extends z.ZodType>(item: T) => z.array(item).min(1).max(MAX_INSTANCES).readonly();

export interface InstancesChanged {
  readonly changed: number;
  readonly failed: readonly (InstanceName & { readonly error: ErrorEnvelope })[];
}

export const instanceChannels = {
  /** Returns null if the catalog no longer has the instance. */
  'live:instance-meta': ask(z.strictObject({ task, instance })).answers<Readonly<
    Record<string, string>
  > | null>(),
  'live:review-instances': ask(
    z.strictObject({ task, action, instances: listOf(instance) }),
  ).answers<InstancesReview>(),
  /** Changes each instance in the way that its review showed, or not at all. */
  'live:change-instances': ask(
    z.strictObject({
      task,
      action,
      reason: z.string().max(400),
      instances: listOf(instance.extend({ via: z.enum(['agent', 'catalog']) })),
    }),
  ).answers<InstancesChanged>(),
};
