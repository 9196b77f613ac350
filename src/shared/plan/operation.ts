/** The names under which changes to a cluster are offered, confirmed and recorded. Pure. */

/** Operations that run a plan. */
const PLANNED = [
  'apply',
  'destroy',
  'recovery',
  'upgrade',
  'images',
  'key-rotation',
  'token-reset',
  'ca-replacement',
  'secret-replacement',
  'docker-install',
  'adoption',
  'adoption-undo',
  'abandon',
] as const;

/** Operations on agents that change no configuration. Of these, only a restart runs a plan. */
export const ON_AGENT = ['start', 'stop', 'restart', 'maintenance', 'deregister', 'leadership'] as const;

/** Direct access to Consul: a temporary management token, and its command line with write access. */
export const DIRECT_ACCESS = ['token', 'consul'] as const;

export const OPERATIONS = [...PLANNED, 'restore', ...ON_AGENT, ...DIRECT_ACCESS, 'keys'] as const;

export type PlannedOperation = (typeof PLANNED)[number] | 'restart';
export type Operation = (typeof OPERATIONS)[number];
