/** Live state of the cluster, as received from the main process, and events since the window was opened. */
import { create } from 'zustand';
import type { ErrorEnvelope } from '../../shared/errors.js';
import { toEnvelope } from '../../shared/errors.js';
import type { Events } from '../../shared/ipc/index.js';
import {
  type CheckHistory,
  type LastObservation,
  NO_HISTORY,
  rememberChanges,
  type Sample,
  withoutRepeats,
  withSamples,
} from '../../shared/live/index.js';
import { patched } from '../../shared/live/patch.js';
import type { LiveEvent, LiveState } from '../../shared/live/types.js';
import type { Drift } from '../../shared/plan/index.js';
import { call, listen } from '../lib/ipc.js';

interface LiveStore extends LastObservation {
  readonly watching: boolean;
  /** Newest first, bounded. */
  readonly events: readonly LiveEvent[];
  /** Changes of service checks, bounded. */
  readonly history: CheckHistory;
  /** Samples of the last hour. */
  readonly samples: readonly Sample[];
  readonly error: ErrorEnvelope | null;
  /** Result of the last drift check; null if unknown. */
  readonly drift: Drift | null;
  /** What the low-rate watch has read since the last live state; `failed` if it has ended with an error. */
  readonly background: NonNullable<Events['live:background']> | 'failed' | null;
  start(text: string): Promise<void>;
  stop(): Promise<void>;
  clear(): void;
  /** Compares the hosts with the document. */
  findDrift(): Promise<void>;
}

const MAX_EVENTS = 500;
const EMPTY = {
  hostPresence: 'unseen',
  liveState: null,
  events: [],
  samples: [],
  history: NO_HISTORY,
  error: null,
  drift: null,
  background: null,
} as const;

export const useLive = create<LiveStore>((set, get) => ({
  watching: false,
  ...EMPTY,
  start: async (text) => {
    set({ watching: true, error: null, drift: null });
    try {
      await call('live:start', { text });
    } catch (error) {
      set({ watching: false, error: toEnvelope(error) });
    }
  },
  stop: async () => {
    if (!get().watching) return;
    set({ watching: false, background: null });
    await call('live:stop');
  },
  clear: () => set(EMPTY),
  findDrift: async () => {
    const { liveState } = get();
    const drift = await call('live:drift').catch(() => null);
    // The watch may have been restarted or stopped meanwhile, with another document.
    if (get().watching && get().liveState?.cluster === liveState?.cluster) set({ drift });
  },
}));

/** Returns whether an agent of the cluster is known to run. */
export const hasAgents = ({ liveState }: LiveStore): boolean =>
  (liveState?.datacenters ?? []).some(
    ({ nodes }) => liveState?.connection !== undefined || nodes.some(({ status }) => status === 'alive'),
  );

/** Updates the store with each live state from the main process. Ignores one that arrives after the watch has stopped. */
export function listenToLive(): void {
  const { setState, getState } = useLive;
  let received: LiveState | undefined;
  const receive = (liveState: LiveState): void => {
    received = liveState;
    const { history, liveState: before, watching } = getState();
    if (!watching) return;
    setState({
      liveState,
      error: null,
      background: null,
      history: rememberChanges(history, before, liveState),
    });
  };
  listen('live:state', receive);
  listen('live:patch', (patch) => received && receive(patched(received, patch)));
  listen('live:background', (found) => getState().watching && setState({ background: found ?? 'failed' }));
  listen('live:metrics', (metrics) => {
    const { samples, liveState, events, watching } = getState();
    if (watching && liveState !== null)
      setState({ samples: withSamples(samples, new Map(metrics), liveState, events, Date.now()) });
  });
  listen('live:events', (events) => {
    if (!getState().watching) return;
    setState({ events: withoutRepeats([...events.toReversed(), ...getState().events]).slice(0, MAX_EVENTS) });
    // The last drift check no longer holds.
    if (events.some(({ kind }) => kind === 'container-started' || kind === 'container-stopped'))
      setState({ drift: null });
  });
}
