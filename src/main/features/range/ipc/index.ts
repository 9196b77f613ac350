/** Request handlers for the practice range: local hosts for trying things out. */

import { fileURLToPath } from 'node:url';
import type { Caller } from '../../../engine/index.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { ClusterOperations } from '../../../operations/cluster.js';
import {
  preparePracticeHosts,
  rangeAvailability,
  rangeDown,
  rangeStatus,
  rangeTopology,
  rangeUp,
} from '../../../range/index.js';
import { removeLeftovers } from '../../../twin/leftovers.js';

/** An AppImage is unmounted when its process ends. Its variables are also inherited by other programs. */
const { APPIMAGE, APPDIR } = process.env;
const program = APPIMAGE && APPDIR && process.execPath.startsWith(APPDIR) ? APPIMAGE : process.execPath;

/** Services used to create twin clusters. */
export const twinServices = {
  // The cleanup process opens no window, and the display may be gone after the app exits. Only an unpackaged app needs its folder argument.
  tidyCommand: [
    program,
    fileURLToPath(new URL('../../..', import.meta.url)),
    '--tidy',
    '--no-sandbox',
    '--ozone-platform=headless',
  ],
  cluster: async (caller: Caller) => new ClusterOperations({ ...caller, prepareHosts: preparePracticeHosts }),
  range: async () => ({ rangeUp, rangeDown, rangeTopology }),
};

/** Removes the twin clusters of killed processes. */
export const tidy = (): Promise<unknown> => removeLeftovers(rangeDown);

export function rangeHandlers(tasks: Tasks, dialogs: Pick<Dialogs, 'openConsul'>) {
  return {
    'range:availability': rangeAvailability,
    'range:status': async () => {
      const range = await rangeStatus();
      const up = range !== null && range.hosts.length > 0 && range.hosts.every((host) => host.running);
      return {
        up,
        hosts: range?.hosts.length ?? 0,
        text: up ? rangeTopology() : null,
        consul: range?.images[0] ?? null,
      };
    },
    'range:choose-consul': async () => {
      const paths = await dialogs.openConsul();
      return paths === null ? null : { paths };
    },
    'range:up': ({ task, hosts, consul, consulImages }) =>
      tasks.run(task, async (signal) => {
        await rangeUp({ signal, onProgress: tasks.note(task), hosts, consul, consulImages });
        return { text: rangeTopology() };
      }),
    'range:down': ({ task }) =>
      tasks.run(task, async () => ({
        removed: await rangeDown('default', { onProgress: tasks.note(task) }),
      })),
  } satisfies SomeHandlers;
}
