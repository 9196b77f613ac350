/** Repairs a finding, for both front ends: prepare it, show it and ask, then run it. */

import { repairOf } from '../../../shared/doctor/repairs/index.js';
import type { Repair, RepairOperation } from '../../../shared/doctor/repairs/types.js';
import type { Finding } from '../../../shared/doctor/types.js';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { nodeLocations } from '../../engine/agents/servers.js';
import type { RunOptions } from '../../engine/runner/types.js';
import type { DoctorTarget, Examination } from '../../features/doctor/examine.js';
import type { Change, ClusterOperations } from '../cluster.js';
import { operateAgent } from '../start-stop/index.js';
import { saveSides } from './sides.js';
import { diagnoseAgain, type Repaired, verifyRepair } from './verify.js';

export { type Repaired, verifyRepair };

export interface RepairRequest {
  readonly target: DoctorTarget;
  /** The one that has the finding. */
  readonly examination: Examination;
  readonly finding: Finding;
  /** What the user has declared permanently gone; see {@link Repair.gone}. */
  readonly gone?: readonly string[] | undefined;
}

export interface PreparedRepair extends RepairRequest {
  readonly repair: Repair & { readonly operation: RepairOperation };
  /** For an apply, a restart or a recovery: show and run its plan like any other, then call {@link verifyRepair}. */
  readonly change: Change | undefined;
}

function changeOf(operation: RepairOperation, gone: readonly string[]): Change | undefined {
  if (operation.kind === 'apply') return { kind: 'apply', options: { acceptsOmissions: true } };
  if (operation.kind === 'restart') return { kind: 'restart', request: { node: operation.node } };
  if (operation.kind === 'recover')
    return { kind: 'recover', options: { gone, at: new Date().toISOString() } };
  return undefined;
}

/** Returns the hosts on which the diagnosis has inspected a server of the datacenter. A host that is gone is not dialed again. */
function reachedServerHosts({ topology, evidence }: Examination, datacenter: string): string[] {
  if (topology.connection !== undefined) return [];
  const servers = nodeLocations(topology).filter(
    (node) => node.role === 'server' && node.datacenter === datacenter,
  );
  return (evidence.inspection?.agents ?? []).flatMap(({ node, host }) =>
    servers.some(({ name }) => name === node) ? host : [],
  );
}

/** Returns an error that also names the repairs that ran before it. */
export function afterRepairs(titles: readonly Message[], cause: unknown): unknown {
  if (titles.length === 0) return cause;
  const { code, message, ...rest } = toEnvelope(cause);
  // The message of a declined question says that nothing was changed.
  const text =
    code === 'cancelled'
      ? msg`canceled after these repairs had run: ${titles}`
      : msg`${message}; these repairs had already run: ${titles}`;
  return new RaftyardError(code, text, { ...rest, cause });
}

/** Changes nothing. @throws RaftyardError usage if the repair has no operation, or a target is not declared gone */
export function prepareRepair(request: RepairRequest): PreparedRepair {
  const repair = repairOf(request.finding, request.examination.evidence);
  const operation = repair?.operation;
  if (repair === undefined || operation === undefined)
    throw new RaftyardError('usage', msg`Raftyard cannot repair this itself`);
  const unnamed = repair.gone.filter((name) => request.gone?.includes(name) !== true);
  if (unnamed.length > 0)
    throw new RaftyardError('usage', msg`not confirmed as permanently gone: ${unnamed}`);
  return { ...request, repair: { ...repair, operation }, change: changeOf(operation, repair.gone) };
}

/**
 * Runs a confirmed repair that has no plan, and then {@link verifyRepair}. Asks for the name of a production cluster.
 * @throws RaftyardError conflict if what it removes works again; usage, lock-held, blocked, consul-api, secrets-needed, cancelled
 */
export async function runRepair(
  cluster: ClusterOperations,
  prepared: PreparedRepair,
  {
    signal,
    breakLock,
    onVerify,
  }: Pick<RunOptions, 'signal' | 'breakLock'> & { readonly onVerify?: () => void },
): Promise<Repaired> {
  const { target, examination, finding, repair } = prepared;
  const { operation } = repair;
  switch (operation.kind) {
    case 'apply':
    case 'restart':
    case 'recover':
      throw new RaftyardError('usage', msg`this repair runs only as a plan`);
    case 'snapshot-sides': {
      const snapshots = await saveSides(examination, finding.datacenter, operation.nodes, signal);
      return { ...(await diagnoseAgain(cluster, prepared, signal)), snapshots };
    }
    case 'start':
      await operateAgent(
        cluster,
        examination.topology,
        { node: operation.node, operation: 'start' },
        { signal, breakLock },
      );
      break;
    default: {
      const { datacenter } = finding;
      const { topology, open } = examination;
      const request = { removal: operation, title: repair.title, datacenter, open };
      await cluster.run(
        'doctor-fix',
        // The locks are taken with the logins that the user named, which the evidence refers to.
        target.kind === 'hosts' ? { ...topology, hosts: target.hosts } : topology,
        {
          ...request,
          reached: reachedServerHosts(examination, datacenter),
          hasDocument: target.kind === 'document',
        },
        { signal, breakLock },
      );
    }
  }
  onVerify?.();
  return await verifyRepair(cluster, prepared, signal);
}
