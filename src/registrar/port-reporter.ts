/** Tells the host's guard which ports labeled containers publish. It does not wait for the agent, which may be down. */
import { publicAddressesOf } from '../shared/capabilities/registrar/labels/labeled-ports.js';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import type { InspectedContainer } from '../shared/capabilities/registrar/labels/types.js';
import type { Engine } from './engine.js';
import { guardPipeFile, portsFile, readPorts, writeState } from './files.js';
import { GuardPipe } from './guard-pipe.js';
import { readLocalRange } from './interfaces.js';
import { type Claims, changeOf, PortClaims } from './port-claims.js';

/** Only the newest stopped containers are inspected, because a build host may have thousands. */
const MOST_STOPPED = 200;
const RETRY_MS = 1000;
/** After a new port, the list waits this long for the next container. A long one would keep the guard busy while that starts. */
const QUIET_MS = 1000;
const LONGEST_QUIET_MS = 5000;

const canPublish = ({ HostConfig }: InspectedContainer): boolean =>
  Object.keys(HostConfig?.PortBindings ?? {}).length > 0 ||
  HostConfig?.PublishAllPorts === true ||
  HostConfig?.NetworkMode?.startsWith('container:') === true;

const matters = (container: InspectedContainer): boolean =>
  container.State?.Running === true || canPublish(container) || publicAddressesOf(container).length > 0;

export class PortReporter {
  readonly #pipe = new GuardPipe();
  readonly #claims: PortClaims;
  /** The running containers, and the stopped ones that may publish a port or have a public address. */
  #containers = new Map<string, InspectedContainer>();
  /** The containers that were inspected for other reasons while the stopped ones are read; undefined afterwards. */
  #fresh: Set<string> | undefined = new Set();
  #saved: string;
  #reported: Claims | undefined;
  /** The time in which the guard does without the list, because it has had every change. */
  #quiet: { readonly since: number; readonly until: number } | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly engine: Pick<Engine, 'listStopped' | 'inspect'>,
    private readonly settings: () => RegistrarSettings,
  ) {
    const remembered = readPorts(portsFile(settings()));
    this.#claims = new PortClaims(remembered);
    this.#saved = remembered.join();
  }

  /** Forgets the containers, because events are missed without a connection. The guard keeps what it has. */
  onDisconnected(): void {
    this.#containers = new Map();
    this.#fresh = new Set();
  }

  /** Reads the stopped containers, once the running ones are known. Only then is the list complete enough to release a port. */
  async onConnected(): Promise<void> {
    const fresh = this.#fresh;
    const stopped = await this.engine.listStopped(MOST_STOPPED).catch(() => []);
    for (const { Id } of stopped) {
      const inspected = await this.engine.inspect(Id).catch(() => undefined);
      if (this.#fresh !== fresh) return;
      if (!fresh?.has(Id)) this.#note(Id, inspected);
    }
    if (this.#fresh !== fresh) return;
    this.#fresh = undefined;
    this.report();
  }

  /** @param inspected undefined if the container no longer exists */
  onInspected(id: string, inspected: InspectedContainer | undefined): void {
    this.#fresh?.add(id);
    this.#note(id, inspected);
    this.report();
  }

  #note(id: string, inspected: InspectedContainer | undefined): void {
    if (inspected !== undefined && matters(inspected)) this.#containers.set(id, inspected);
    else this.#containers.delete(id);
  }

  /** Sends the ports if the guard does not have them. */
  report(): void {
    if (this.#fresh !== undefined) return;
    const settings = this.settings();
    const [path, now] = [guardPipeFile(settings), performance.now()];
    const claims = this.#claims.update([...this.#containers.values()], settings, now, readLocalRange());
    this.#sendFirst(path, claims, now);
    clearTimeout(this.#timer);
    if (this.#quiet !== undefined && now < this.#quiet.until) {
      this.#reportIn(this.#quiet.until - now);
      return;
    }
    this.#quiet = undefined;
    if (this.#pipe.send(path, claims.ports, claims.held) === 'failed') this.#reportIn(RETRY_MS);
    this.#remember(settings, claims.lasting);
  }

  /** Sends what is new since the last report, and decides whether the list can wait. */
  #sendFirst(path: string, claims: Claims, now: number): void {
    const { first, onlyGains } = changeOf(this.#reported ?? claims, claims);
    this.#reported = claims;
    const isSent = first.length === 0 || this.#pipe.sendFirst(path, first);
    const since = this.#quiet?.since ?? now;
    if (!isSent || !onlyGains) this.#quiet = undefined;
    else if (first.length > 0)
      this.#quiet = { since, until: Math.min(now + QUIET_MS, since + LONGEST_QUIET_MS) };
  }

  #reportIn(ms: number): void {
    this.#timer = setTimeout(() => this.report(), ms).unref();
  }

  /** Makes the guard look at Docker. If that is stopping, a labeled container may get an unlabeled one's port at its next start. */
  onExit(): void {
    this.#pipe.forget();
    this.#quiet = undefined;
    this.report();
  }

  #remember(settings: RegistrarSettings, ports: readonly string[]): void {
    if (ports.join() === this.#saved) return;
    try {
      writeState(portsFile(settings), ports);
      this.#saved = ports.join();
    } catch {
      // The status file reports a full disk. The next run finds the ports of the existing containers by itself.
    }
  }
}
