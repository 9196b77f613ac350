/** Names a change for the history, and describes its effects for the production confirmation. */
import { outlineOf } from '../../../shared/plan/index.js';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import { doneTitles } from '../../../shared/run/history.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { type Change, replacesAll, undoesAdoption } from '../secrets/change.js';
import { operationOfPlan } from './record.js';
import type { PlannedChange } from './types.js';

/** The requested operation for each kind of change. */
const OPERATION_OF_CHANGE: Readonly<Record<Change['kind'], PlannedOperation>> = {
  apply: 'apply',
  adopt: 'adoption',
  images: 'images',
  'install-docker': 'docker-install',
  rotate: 'key-rotation',
  'reset-acl': 'token-reset',
  restart: 'restart',
  recover: 'recovery',
  destroy: 'destroy',
};

export function operationOfChange(change: Change): PlannedOperation {
  if (undoesAdoption(change)) return 'adoption-undo';
  if (replacesAll(change)) return 'secret-replacement';
  return change.kind === 'rotate' && change.ca === true ? 'ca-replacement' : OPERATION_OF_CHANGE[change.kind];
}

type Planned = Pick<PlannedChange, 'change' | 'plan'>;

/** Returns the operation that a planned change performs. */
export const plannedOperation = ({ change, plan }: Planned): PlannedOperation =>
  operationOfPlan(plan, operationOfChange(change));

const PURPOSES: Readonly<Record<PlannedOperation, (cluster: string) => Message>> = {
  apply: (cluster) => msg`This applies changes to ${cluster}.`,
  destroy: (cluster) => msg`This destroys ${cluster}.`,
  restart: (cluster) => msg`This restarts agents of ${cluster}.`,
  recovery: (cluster) => msg`This recovers ${cluster} from the loss of servers.`,
  upgrade: (cluster) => msg`This upgrades Consul in ${cluster}.`,
  images: (cluster) => msg`This copies images to the hosts of ${cluster}.`,
  'key-rotation': (cluster) => msg`This rotates the gossip key of ${cluster}.`,
  'docker-install': (cluster) => msg`This installs Docker on hosts of ${cluster}.`,
  adoption: (cluster) => msg`This replaces the agents of ${cluster} with Raftyard’s containers.`,
  'adoption-undo': (cluster) => msg`This goes back to the old agents of ${cluster}.`,
  'ca-replacement': (cluster) => msg`This replaces the CA of ${cluster}.`,
  'secret-replacement': (cluster) => msg`This replaces all secrets of ${cluster}.`,
  'token-reset': (cluster) => msg`This resets the ACL tokens of ${cluster}.`,
};

/** Returns the purpose of a planned change, and its main effects. */
export function effectsOf(planned: Planned): readonly Message[] {
  const { plan } = planned;
  const outline = outlineOf(plan).map(({ text }) => text);
  const effects = outline.length > 0 ? outline : doneTitles(plan.steps).titles;
  return [PURPOSES[plannedOperation(planned)](plan.clusterName), ...effects];
}
