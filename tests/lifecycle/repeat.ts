import { setTimeout as sleep } from 'node:timers/promises';
import type { Machine } from './machine.js';

/** The pause between two requests of one kind. */
export const traffic = { everyMs: 200 };

/** Sends a request through the hosts in turn while `work` runs. Failed requests are ignored. */
export async function repeatWhile(
  machines: () => readonly Machine[],
  request: (machine: Machine) => Promise<void>,
  work: () => Promise<void>,
): Promise<void> {
  const busy = new Map<Machine, Promise<void>>();
  let working = true;
  const repeat = async (): Promise<void> => {
    for (let turn = 0; working; turn += 1) {
      const all = machines();
      const machine = all[turn % all.length];
      // An agent that stalls a request must not block those through the others.
      if (machine !== undefined && !busy.has(machine)) {
        const sent = request(machine).catch(() => undefined);
        busy.set(
          machine,
          sent.finally(() => busy.delete(machine)),
        );
      }
      await sleep(traffic.everyMs);
    }
    await Promise.all(busy.values());
  };
  const repeating = repeat();
  try {
    await work();
  } finally {
    working = false;
    await repeating;
  }
}
