/** Names a change for the history, and says what it does for the confirmation of a production cluster. */
import { outlineOf } from '../../../shared/plan/index.js';
import type { PlannedOperation } from '../../../shared/plan/operation.js';
import { doneTitles } from '../../../shared/run/history.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { operationOfPlan } from '../apply/run-record.js';
import type { Change } from '../secrets/change.js';
import type { PlannedChange } from './types.js';

/** The operation that each kind of change asks for. */
export const ASKED: Readonly<Record<Change['kind'], PlannedOperation>> = {
  apply: 'apply',
  images: 'images',
  rotate: 'key-rotation',
  'reset-acl': 'token-reset',
  recover: 'recovery',
  destroy: 'destroy',
};

type Planned = Pick<PlannedChange, 'change' | 'plan'>;

/** Returns the name of what a planned change does. */
export const plannedOperation = ({ change, plan }: Planned): PlannedOperation =>
  operationOfPlan(plan, ASKED[change.kind]);

const PURPOSES: Readonly<Record<PlannedOperation, (cluster: string) => Message>> = {
  apply: (cluster) => msg`This applies changes to ${cluster}.`,
  destroy: (cluster) => msg`This destroys ${cluster}.`,
  recovery: (cluster) => msg`This recovers ${cluster} from the loss of servers.`,
  upgrade: (cluster) => msg`This upgrades Consul in ${cluster}.`,
  images: (cluster) => msg`This copies images to the hosts of ${cluster}.`,
  'key-rotation': (cluster) => msg`This rotates the gossip key of ${cluster}.`,
  'token-reset': (cluster) => msg`This resets the ACL tokens of ${cluster}.`,
};

/** Returns what a planned change is for, and its main effects. */
export function effectsOf(planned: Planned): readonly Message[] {
  const { plan } = planned;
  const outline = outlineOf(plan).map(({ text }) => text);
  const effects = outline.length > 0 ? outline : doneTitles(plan.steps).titles;
  return [PURPOSES[plannedOperation(planned)](plan.clusterName), ...effects];
}
