import type { Facts } from '../../../../shared/plan/facts.js';
import type { Plan } from '../../../../shared/plan/types.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { HostContext } from '../../../host/with-host.js';
import type { KeptSecrets } from '../../secrets/index.js';

/** A plan with its inputs. */
export interface Planning {
  readonly topology: Topology;
  readonly facts: Facts;
  readonly plan: Plan;
  /** With the read token, whose policy covers the catalog, sessions and keys. */
  readonly context: HostContext;
  readonly secrets: KeptSecrets;
}
