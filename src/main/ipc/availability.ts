/** Applies the availability table to the window's requests. */
import {
  type Offers,
  type Operation,
  offersOf,
  requireOffered,
  withRunnableHints,
} from '../../shared/availability.js';
import { RaftyardError } from '../../shared/errors.js';
import type { Channel } from '../../shared/ipc/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { topologyOf } from '../engine/state/topology-of.js';
import type { SomeHandlers } from './gateway.js';

type Area<C = Channel> = C extends `${infer Name}:${string}` ? Name : never;

/** The operation of a channel, or else of its area. */
const OPERATIONS: Partial<Record<Channel | Area, Operation>> = {
  applications: 'app env',
  // Its checks and plans also serve an adoption; the others get a blocker.
  cluster: 'adopt',
  'cluster:history': 'history',
  containers: 'containers',
  export: 'export',
  kv: 'kv',
  live: 'status',
  'live:containers': 'containers',
  'live:start-container': 'containers',
  'live:await-container': 'containers',
  'live:drift': 'drift',
  'live:maintenance': 'maintenance',
  'live:operate': 'restart',
  'live:transfer-leadership': 'restart',
  pull: 'pull',
  secrets: 'secrets kit',
  'secrets:ca': 'secrets ca',
  'secrets:hosts': 'secrets hosts',
  'secrets:certificates': 'secrets certificates',
  'secrets:review-replacement': 'rotate',
  'secrets:prepare-replacement': 'rotate',
  'secrets:prometheus': 'secrets prometheus',
  'secrets:reclaim': 'secrets reclaim',
  'secrets:restore': 'secrets restore',
  'secrets:review-reclaim': 'secrets reclaim',
  'secrets:supply': 'secrets supply',
  snapshots: 'snapshot',
  token: 'token',
};

/** Returns handlers that refuse what their cluster cannot run, and give only hints that it can follow. */
export function withAvailability<H extends SomeHandlers>(handlers: H, watched: () => Topology): H {
  const offersFor = (area: Area, text: string | undefined): Offers | undefined => {
    try {
      if (area === 'live' || area === 'kv') return offersOf(watched());
      return text === undefined ? undefined : offersOf(topologyOf(text));
    } catch {
      // The handler reports a missing or invalid document if it needs one.
      return undefined;
    }
  };
  const guard = (channel: Channel, handler: (request: never) => unknown) => {
    const area = channel.split(':')[0] as Area;
    const operation = OPERATIONS[channel] ?? OPERATIONS[area];
    if (operation === undefined) return handler;
    return async (request?: { readonly text?: string }) => {
      const offers = offersFor(area, request?.text);
      if (offers !== undefined) requireOffered(operation, offers);
      const fit = <T>(value: T): T => (operation === 'adopt' ? value : withRunnableHints(value, offers));
      try {
        return fit(await handler(request as never));
      } catch (cause) {
        if (!(cause instanceof RaftyardError)) throw cause;
        const { code, message, ...details } = fit(cause.toEnvelope());
        throw new RaftyardError(code, message, { ...details, cause });
      }
    };
  };
  return Object.fromEntries(
    Object.entries(handlers).map(([channel, handler]) => [channel, guard(channel as Channel, handler)]),
  ) as H;
}
