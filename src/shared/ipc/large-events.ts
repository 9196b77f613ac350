/** Apart from the contract, which the page must not load at its start. */
import type { EventName } from './events.js';

/** Events that are sent as JSON text. Electron and the bridge copy objects one property at a time, which takes several times as long. */
export const LARGE_EVENTS: ReadonlySet<EventName> = new Set(['live:state', 'live:patch', 'live:background']);
