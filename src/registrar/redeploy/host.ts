/** What a redeploy needs of the registrar. */
import type { ContainerExit } from '../../shared/capabilities/registrar/labels/exits.js';
import type { RegistrarSettings } from '../../shared/capabilities/registrar/labels/settings.js';
import type { AgentApi } from '../agent.js';
import type { Containers } from '../containers.js';
import type { ContainerEvent, Engine } from '../engine.js';
import type { Hold } from './hold.js';

export interface Host {
  /** The holds of all runs, which each pass honors. */
  readonly holds: Set<Hold>;
  /** Each is called with Docker's events, and the container's last exit. */
  readonly listeners: Set<(event: ContainerEvent, exit: ContainerExit | undefined) => void>;
  readonly engine: Pick<Engine, 'inspect'>;
  settings(): RegistrarSettings;
  agent(): AgentApi;
  /** @throws if Docker does not answer, or is stopping */
  containers(): Containers;
  /** Starts a pass. */
  wake(): void;
}
