/** `raftyard destroy` removes everything that Raftyard created on the hosts. */

import { RaftyardError } from '../../../shared/errors.js';
import { planDestroy } from '../../../shared/operations/destroy/plan.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { PlanDefinition } from '../../engine/runner/plan-definition.js';
import { NoPassphrase } from '../../store/secrets/no-passphrase.js';
import { withStoppedAgents } from '../adopt/preflight.js';

interface DestroyRequest {
  readonly keepData: boolean;
  readonly snapshot?: boolean | undefined;
  readonly overwrite?: boolean | undefined;
}

export function define(
  topology: Topology,
  { keepData, snapshot, overwrite }: DestroyRequest,
): PlanDefinition {
  return {
    describe: () => ({ operation: 'destroy', purpose: msg`This destroys ${topology.name}.` }),
    // Only the snapshot needs secrets. If the passphrase cannot be asked for, the plan copies the data instead; a wrong passphrase is an error.
    secrets: async (access) => {
      if (snapshot === false || (keepData && topology.data !== 'anonymous')) return undefined;
      try {
        return await access.forQueries(topology);
      } catch (error) {
        if (error instanceof NoPassphrase) return null;
        if (!(error instanceof RaftyardError) || error.code === 'cancelled') throw error;
        throw new RaftyardError(error.code, error.text, {
          hint: msg`The vault is needed only for the snapshot. You can continue without a snapshot${suggest('no-snapshot')}.`,
          cause: error,
        });
      }
    },
    inspect: async (preflight, { context }) => withStoppedAgents(topology, await preflight(), context),
    plan: ({ facts, snapshotAccess }) => planDestroy(topology, facts, { keepData, snapshot, snapshotAccess }),
    work: () => ({ arguments: keepData ? ['--keep-data'] : [] }),
    record: 'erased',
    revision: { overwrite },
  };
}
