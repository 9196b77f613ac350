/** What the stages of a redeploy work with. */

import type { ContainerExit } from '../../shared/capabilities/registrar/labels/exits.js';
import { hostOf } from '../../shared/capabilities/registrar/labels/settings.js';
import type { ContainerEvent, Engine } from '../engine.js';
import type { Blockage } from './blockage.js';
import type { Caller } from './caller.js';
import type { CheckResponse, HttpCheck } from './check-request.js';
import type { Hold } from './hold.js';
import type { Listeners } from './listeners.js';
import type { Reader, Sources } from './reader.js';
import type { Request } from './request.js';

/** What a redeploy needs of the registrar. */
export interface Host extends Sources {
  /** In the order of their arrival. */
  readonly runs: Set<Run>;
  /** The holds of the runs that have claims, which each pass honors. */
  readonly holds: Set<Hold>;
  /** Each is called with Docker's events, and the container's last exit. */
  readonly listeners: Set<(event: ContainerEvent, exit: ContainerExit | undefined) => void>;
  /** See {@link Listeners}. */
  readonly deafPorts: Set<string>;
  readonly engine: Pick<Engine, 'inspect' | 'list' | 'listStopped'>;
  requestCheck(check: HttpCheck): Promise<CheckResponse>;
  /** Starts a pass. */
  wake(): void;
}

/** Returns the name by which a user knows a node, by default this one. */
export const hostNamed = (host: Sources, node = host.settings().node): string =>
  hostOf(host.settings(), node);

/** One call of the program. */
export interface Run {
  readonly host: Host;
  readonly caller: Caller;
  readonly request: Request;
  readonly hold: Hold;
  readonly reader: Reader;
  readonly blockage: Blockage;
  readonly listeners: Listeners;
  /** The holds of the runs on this host whose turns for other services overlapped this one's. */
  readonly neighbors: Set<Hold>;
}
