/** The one list of operations. Each definition loads on demand, because most commands only read a cluster. */

import type { Operation } from '../engine/runner/operation.js';
import type { PlanDefinition } from '../engine/runner/plan-definition.js';

/** Each module exports `define(topology, request)`, which returns a {@link PlanDefinition} or an {@link Operation}. */
export const OPERATIONS = {
  abandon: () => import('./abandon/definition.js'),
  'acl-reset': () => import('./acl-reset/definition.js'),
  adopt: () => import('./adopt/definition.js'),
  apply: () => import('./apply/definition.js'),
  consul: () => import('./consul/definition.js'),
  'copy-images': () => import('./copy-images/definition.js'),
  deregister: () => import('./deregister/definition.js'),
  destroy: () => import('./destroy/definition.js'),
  'doctor-fix': () => import('./doctor-fix/definition.js'),
  'install-docker': () => import('./install-docker/definition.js'),
  kv: () => import('./kv/definition.js'),
  leadership: () => import('./leadership/definition.js'),
  maintenance: () => import('./maintenance/definition.js'),
  'maintenance-instances': () => import('./maintenance/instances/definition.js'),
  recover: () => import('./recover/definition.js'),
  restart: () => import('./restart/definition.js'),
  rotate: () => import('./rotate/definition.js'),
  'secrets-replace': () => import('./secrets/definition.js'),
  'snapshot-delete': () => import('./snapshot/delete/definition.js'),
  'snapshot-restore': () => import('./snapshot/definition.js'),
  'start-container': () => import('./start-container/definition.js'),
  'start-docker': () => import('./start-docker/definition.js'),
  'start-stop': () => import('./start-stop/definition.js'),
  token: () => import('./token/definition.js'),
};

type Name = keyof typeof OPERATIONS;
type Define<N extends Name> = Awaited<ReturnType<(typeof OPERATIONS)[N]>>['define'];

export type RequestOf<N extends Name> =
  Parameters<Define<N>> extends [unknown, infer Request] ? Request : unknown;
export type ResultOf<N extends Name> =
  ReturnType<Define<N>> extends { run(...args: never): Promise<infer Result> } ? Result : never;

/** The operations that show a plan and run its steps. */
type PlannedName = { [N in Name]: ReturnType<Define<N>> extends PlanDefinition ? N : never }[Name];
export type DirectName = Exclude<Name, PlannedName>;

/** The request for an operation that runs a plan. */
export type Change = { [N in PlannedName]: { readonly kind: N } & RequestOf<N> }[PlannedName];

export type Definer<Defined extends PlanDefinition | Operation<unknown, unknown>> = () => Promise<{
  define(topology: unknown, request: unknown): Defined;
}>;
