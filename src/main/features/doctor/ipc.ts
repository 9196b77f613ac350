/** Request handler for the checks of this computer. */
import type { Tasks } from '../../ipc/tasks.js';
import { checkComputer } from './operations.js';

/** Returns the handlers. */
export function doctorHandlers(tasks: Tasks) {
  return {
    'doctor:check': ({ task }: { readonly task: string }) =>
      tasks.run(task, (signal) => checkComputer({ env: process.env, signal })),
  };
}
