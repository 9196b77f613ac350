/** The code that plans and applies changes. It loads on demand, because most commands only query a cluster. */
export { checkHosts } from '../../../shared/plan/checks/index.js';
export { needsName } from '../../../shared/plan/index.js';
export { routedConnector } from '../../operations/adopt/route.js';
export { applyPlan } from '../apply/index.js';
export { effectsOf, operationOfChange } from './naming.js';
export { applyUnderLock } from './planned.js';
export { Planner } from './planner.js';
