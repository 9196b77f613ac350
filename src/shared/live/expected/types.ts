/** What is known of the entries of the document's `expect`. */
import type { ExpectedService } from '../../values/expected.js';

/** `pending`: its first reading has not arrived, or a watcher waits for an address's second failure. */
type State = 'up' | 'down' | 'unknown' | 'pending';

export interface SiteState {
  /** Without its query, which may contain a secret. */
  readonly address: string;
  readonly state: State;
}

export interface ServiceState extends ExpectedService {
  /** `excused`: a redeploy, maintenance or a running change accounts for the missing instances. */
  readonly state: State | 'degraded' | 'excused';
  /** The number of healthy instances that could be seen. */
  readonly healthy: number;
}

export type ExpectedState = SiteState | ServiceState;
