/** Request handler for the checks of this computer. */
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { checkComputer } from '../operations.js';

export function doctorHandlers(tasks: Tasks) {
  return {
    'doctor:check': ({ task }) => tasks.run(task, (signal) => checkComputer({ env: process.env, signal })),
  } satisfies SomeHandlers;
}
