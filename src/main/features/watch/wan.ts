/** Polls the WAN gossip pool, which joins the servers of all datacenters. */
import type { ObservedCluster, WanView } from '../../../shared/live/index.js';
import { toWan } from '../../cluster/sessions/answers.js';
import { Poller } from './poller.js';
import type { WatchedServer } from './server.js';

const POLL_MS = 5000;
const TIMEOUT_MS = 5000;
/** Until a server answers. */
const NO_READER_MS = 200;

export interface WanHooks {
  /** Returns the server that each datacenter is read from; datacenters without one are left out. */
  readers(): readonly { readonly name: string; readonly server: WatchedServer }[];
  update(change: Partial<Pick<ObservedCluster, 'wanViews' | 'wan'>>): void;
}

/** Queries one server per datacenter for the WAN members; the coordinates are the same everywhere. */
export function wanPoller({ readers, update }: WanHooks): Poller {
  return new Poller(
    async (signal) => {
      const asked = readers();
      const views = await Promise.all(
        asked.map(async ({ name, server: { link, container } }): Promise<WanView[]> => {
          try {
            const members = await link.ask(container, TIMEOUT_MS, signal, (api) =>
              api.members({ wan: true }),
            );
            return [toWan(name, members)];
          } catch {
            // The leader poll reports that it does not answer; its previous view is dropped.
            return [];
          }
        }),
      );
      update({ wanViews: views.flat() });
      const [first] = asked;
      if (first === undefined) return NO_READER_MS;
      const { link, container } = first.server;
      const answer = await link.ask(container, TIMEOUT_MS, signal, (api) => api.wanCoordinates());
      update({ wan: (answer ?? []).filter((entry) => entry.area === 'wan') });
      return POLL_MS;
    },
    { longestBackoffMs: POLL_MS },
  );
}
