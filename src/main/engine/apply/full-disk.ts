/** Checks the disks of the agents that a plan restarts: for the plan, and again before each one is touched. */
import PQueue from 'p-queue';
import { RaftyardError } from '../../../shared/errors.js';
import { groupBy } from '../../../shared/group-by.js';
import { type FullDisk, fullDiskText, restartingSteps } from '../../../shared/plan/full-disk.js';
import { withIssue } from '../../../shared/plan/index.js';
import { hostsAtOnce } from '../../../shared/plan/scale.js';
import { followsOutage, traitsOf } from '../../../shared/plan/step-kinds.js';
import type { Plan, PlanIssue, Step, StepAction } from '../../../shared/plan/types.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import { hostOf } from '../../../shared/topology/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import { type HostContext, withHost } from '../../host/with-host.js';
import { fullDiskOfContainer, fullDiskOfUnit } from '../../probes/data-directory/room.js';
import { type NodeLocation, nodeLocations } from '../agents/servers.js';
import { inspectOrNull } from './steps/containers.js';

/** Returns the container that a step restarts, if it need not have the name in the document. */
function containerOf(action: StepAction | undefined): string | undefined {
  if (action?.kind === 'container-replace') return action.oldId;
  if (action?.kind === 'server-rename') return action.container.id;
  return action?.kind === 'agent-restart' ? action.target.name : undefined;
}

/** @param place undefined if the document has no node on the host, whose agent then need not come back */
async function readFullDisk(
  connection: HostConnection,
  place: NodeLocation | undefined,
  action: StepAction | undefined,
): Promise<FullDisk | undefined> {
  if (action?.kind === 'agent-restart' && action.target.form === 'unit')
    return await fullDiskOfUnit(connection, action.target.name);
  const container = containerOf(action) ?? place?.container;
  const info = container === undefined ? null : await inspectOrNull(await connection.docker(), container);
  return info === null ? undefined : await fullDiskOfContainer(connection, info);
}

/** Returns the plan with a blocker for each agent that it would restart on a full disk. @throws RaftyardError cancelled */
export async function withFullDisks(plan: Plan, topology: Topology, context: HostContext): Promise<Plan> {
  const restarts = [...groupBy(restartingSteps(plan), ({ host }) => host)];
  if (restarts.length === 0) return plan;
  const places = groupBy(nodeLocations(topology), ({ host }) => host);
  const issuesOn = async (host: string, steps: readonly Step[]): Promise<PlanIssue[]> => {
    const step = steps.find(({ action }) => containerOf(action) !== undefined) ?? steps[0];
    const place = places.get(host)?.[0];
    const node = place?.name ?? step?.node ?? host;
    const disk = await attempt(
      withHost(hostOf(topology, host), context, (connection) =>
        readFullDisk(connection, place, step?.action),
      ),
    );
    if (disk.state === 'unavailable') {
      const message = msg`Could not check whether the disk of ${node} has room for a restart: ${disk.gap.reason}`;
      return [{ severity: 'warning', code: 'disk-unread', host, node, message }];
    }
    const full = visibleIn(disk);
    // A client's disk must not keep the servers down. Its step checks the disk again.
    const severity = steps.every(followsOutage) ? 'warning' : 'blocker';
    return full ? [{ severity, code: 'disk-full', host, node, ...fullDiskText(node, full) }] : [];
  };
  const issues = await new PQueue({ concurrency: hostsAtOnce(topology) }).addAll(
    restarts.map(
      ([host, steps]) =>
        () =>
          issuesOn(host, steps),
    ),
  );
  return issues.flat().reduceRight(withIssue, plan);
}

/**
 * A disk that cannot be read stops nothing: the change may be the repair of the host, and the plan has warned of it.
 * @param restart the step that brings the agent back
 * @throws RaftyardError blocked
 */
export async function refuseFullDisk(
  connection: HostConnection,
  place: NodeLocation | undefined,
  restart?: Step,
): Promise<void> {
  const full = visibleIn(await attempt(readFullDisk(connection, place, restart?.action)));
  if (full === undefined) return;
  const host = connection.host.name;
  const { message, hint } = fullDiskText(place?.name ?? restart?.node ?? host, full);
  throw new RaftyardError('blocked', message, { host, hint });
}

/** Returns each restart by the ID of every step before which its disk is checked: itself, and those that prepare it or stop its agent. */
export function gatedRestarts(plan: Pick<Plan, 'kind' | 'steps'>): ReadonlyMap<string, Step> {
  const byHost = groupBy(plan.steps, ({ host }) => host);
  const leadsToRestart = (step: Step): boolean => step.turn === 'begins' || traitsOf(step).agent === 'stop';
  return new Map(
    restartingSteps(plan).flatMap((restart) => {
      const onHost: readonly Step[] = byHost.get(restart.host) ?? [];
      const earlier = onHost.slice(0, onHost.indexOf(restart)).filter(leadsToRestart);
      return [...earlier, restart].map(({ id }) => [id, restart] as const);
    }),
  );
}
