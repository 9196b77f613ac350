import { REVISION_META } from '../../../src/shared/capabilities/registrar/labels/ownership.js';
import type { ServiceDefinition } from '../../../src/shared/capabilities/registrar/labels/types.js';

/** Returns a service without its revision, and without the failures that checks now tolerate by default. */
export function asReleased(service: ServiceDefinition): ServiceDefinition {
  const { [REVISION_META]: _revision, ...Meta } = service.Meta;
  if ('check_failures_before_critical' in Meta) return { ...service, Meta };
  const Checks = service.Checks.map(
    ({ FailuresBeforeWarning: _warning, FailuresBeforeCritical: _critical, ...check }) => check,
  );
  return { ...service, Meta, Checks };
}
