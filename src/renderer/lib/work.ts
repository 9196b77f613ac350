/** The tasks of this tab that change something. The strip shows them, and closing asks about them. Runs of plans have their own store. */
import { create } from 'zustand';
import type { Channel } from '../../shared/ipc/index.js';
import { type Message, msg } from '../../shared/text/index.js';

const WORKING = msg`Working…`;

const TITLES: Partial<Record<Channel, Message>> = {
  'kv:write': msg`Writing keys…`,
  'snapshots:restore': msg`Restoring…`,
  'snapshots:save': WORKING,
  'snapshots:download': WORKING,
  'snapshots:upload': WORKING,
  'snapshots:delete': WORKING,
  'snapshots:drill': WORKING,
  'cluster:rehearse': WORKING,
  'cluster:fetch-image': WORKING,
  'cluster:start-docker': WORKING,
  'containers:remove-instance': WORKING,
  'doctor:repair': WORKING,
  'live:change-instances': WORKING,
  'live:maintenance': WORKING,
  'live:start-container': WORKING,
  'token:create': WORKING,
  'range:up': WORKING,
  'range:down': WORKING,
};

export const useWork = create<{
  readonly work: readonly { readonly task: string; readonly title: Message }[];
}>(() => ({ work: [] }));

/** Lists a request while it runs, if it changes something. Returns the function that removes it. */
export function noteWork(channel: Channel, request: unknown): (() => void) | undefined {
  const title = TITLES[channel];
  if (title === undefined) return undefined;
  const own = { task: (request as { readonly task: string }).task, title };
  useWork.setState(({ work }) => ({ work: [...work, own] }));
  return () => useWork.setState(({ work }) => ({ work: work.filter((one) => one !== own) }));
}
