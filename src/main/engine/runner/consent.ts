/** Changes that need their own consent, beyond the confirmation of the plan. */

import { RaftyardError } from '../../../shared/errors.js';
import { NEW_HOLDER } from '../../../shared/plan/index.js';
import { traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan } from '../../../shared/plan/types.js';
import { msg, nameList } from '../../../shared/text/index.js';
import { CLOSE_AGENT_HINT } from '../../../shared/text/open-agent.js';
import { needsApiConfirmation } from '../../../shared/topology/api.js';
import type { Topology } from '../../../shared/topology/types.js';

/**
 * Requires explicit consent, in addition to `--yes`, for an API that is open to the network or to containers without ACLs, and for
 * an unsecured agent on a public address.
 * @param exposeApi consent was given; only `apply` and `upgrade` have the option for it
 * @throws RaftyardError usage
 */
export function refuseOpenApi(topology: Topology, plan: Plan, exposeApi: boolean): void {
  if (exposeApi) return;
  refuseApiWithoutAcls(topology, plan);
  const hosts = plan.issues.flatMap(({ code, host }) => (code === 'agent-public' ? (host ?? []) : []));
  if (hosts.length === 0) return;
  throw new RaftyardError(
    'usage',
    msg`this plan opens the ports of an unsecured agent on a public address of ${nameList(hosts)}`,
    { hint: msg`${CLOSE_AGENT_HINT} To open the ports anyway, apply with --expose-api.` },
  );
}

function refuseApiWithoutAcls(topology: Topology, plan: Plan): void {
  if (!needsApiConfirmation(topology)) return;
  // An adopted container already listens, so Raftyard does not expose it.
  if (!plan.steps.some((step) => traitsOf(step).createsAgent)) return;
  throw new RaftyardError(
    'usage',
    topology.api === 'exposed'
      ? msg`api: exposed without ACLs: anyone who can reach the hosts controls the cluster`
      : msg`api: containers without ACLs: every container on the hosts controls the cluster`,
    {
      hint: msg`Turn on secure.acl, or keep api: loopback, which Raftyard reaches over SSH. To expose the API anyway, apply with --expose-api.`,
    },
  );
}

/**
 * Requires explicit consent, in addition to `--yes`, before a host receives the cluster's keys for the first time: the author of the
 * document may have added a host of their own.
 * @throws RaftyardError usage
 */
export function refuseNewHolders({ issues }: Plan): void {
  const hosts = issues.flatMap(({ code, host }) => (code === NEW_HOLDER && host !== undefined ? [host] : []));
  if (hosts.length === 0) return;
  throw new RaftyardError(
    'usage',
    msg`${hosts} would receive the secrets of this cluster for the first time`,
    {
      hint: msg`Apply without --yes and confirm, or use --allow-secret-references if these hosts are yours.`,
    },
  );
}

/**
 * Recreating agents without a leader requires the cluster's name as confirmation: `--yes` does not cover it.
 * @throws RaftyardError usage
 */
export function refuseOtherName({ name }: Topology, typed: string | undefined): void {
  if (typed === undefined || typed === name) return;
  throw new RaftyardError('usage', msg`--without-leader requires the cluster name, which is ${name}`);
}
