/**
 * What the registrar adds to a service's revision: its container's start, and the host's update. The agent thus keeps both for the next
 * registrar. Keys of their own would take the place of a user's metadata.
 */
import { REVISION_META } from '../shared/capabilities/registrar/labels/ownership.js';
import type { InspectedContainer, ServiceDefinition } from '../shared/capabilities/registrar/labels/types.js';
import type { AgentService } from './agent.js';

/** In milliseconds since 1970. */
export interface Stamp {
  readonly startedAt: number;
  readonly updatedAt: number;
}

export const startOf = ({ State }: InspectedContainer): number =>
  Math.max(0, Date.parse(State?.StartedAt ?? '') || 0);

export const withRevisionText = (service: ServiceDefinition, revision: string): ServiceDefinition => ({
  ...service,
  Meta: { ...service.Meta, [REVISION_META]: revision },
});

/** A new start thus registers a service again, which makes the agent count its check's next failure at once. */
export const stamped = (service: ServiceDefinition, { startedAt, updatedAt }: Stamp): ServiceDefinition =>
  withRevisionText(service, `${service.Meta[REVISION_META]}-${startedAt}-${updatedAt}`);

/** Returns undefined for a service of an earlier registrar, or of somebody else. */
export function stampOf({ Meta }: AgentService): Stamp | undefined {
  const [, started, updated] = /-(\d{1,15})-(\d{1,15})$/.exec(Meta?.[REVISION_META] ?? '') ?? [];
  return started === undefined ? undefined : { startedAt: Number(started), updatedAt: Number(updated) };
}
