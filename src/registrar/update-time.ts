/** Records once when this host's registrar was updated to the stricter checks, which only containers created since then get. */
import { existsSync, readFileSync } from 'node:fs';
import { containerOfService } from '../shared/capabilities/registrar/labels/ownership.js';
import type { RegistrarSettings } from '../shared/capabilities/registrar/labels/settings.js';
import type { AgentApi } from './agent.js';
import { exitsFile, portsFile, updateFile, writeState } from './files.js';
import type { HostSettings } from './mapper.js';
import { stampOf } from './stamp.js';

/** Returns undefined if the file is missing or damaged. */
function readUpdate(path: string): number | undefined {
  try {
    const { updatedAt } = JSON.parse(readFileSync(path, 'utf8'));
    return Number.isSafeInteger(updatedAt) && updatedAt >= 0 ? updatedAt : undefined;
  } catch {
    return undefined;
  }
}

export class UpdateTime {
  readonly #startedAt = Date.now();
  readonly #hasEarlierFiles: boolean;
  #updatedAt: number | undefined;
  #last: { readonly file: RegistrarSettings; readonly settings: HostSettings } | undefined;

  /** Call before the registrar writes any file. */
  constructor(settings: RegistrarSettings) {
    const files = [updateFile(settings), exitsFile(settings), portsFile(settings), settings.statusFile];
    this.#hasEarlierFiles = files.some((path) => existsSync(path));
    this.#updatedAt = readUpdate(updateFile(settings));
  }

  /** Returns the settings with the time, once that is known; the same object until either changes. */
  addTo(file: RegistrarSettings): HostSettings {
    if (this.#updatedAt === undefined) return file;
    if (this.#last?.file !== file) this.#last = { file, settings: { ...file, updatedAt: this.#updatedAt } };
    return this.#last.settings;
  }

  /**
   * Finds the time if it is not known yet, and writes it if the file does not have it.
   * @throws if the agent is needed, and cannot be read
   */
  async settle(settings: RegistrarSettings, agent: Pick<AgentApi, 'read'>): Promise<void> {
    this.#updatedAt ??= await this.#find(agent);
    if (readUpdate(updateFile(settings)) === this.#updatedAt) return;
    try {
      writeState(updateFile(settings), { updatedAt: this.#updatedAt });
    } catch {
      // The status file reports a full disk, and the agent has a copy of the time.
    }
  }

  async #find(agent: Pick<AgentApi, 'read'>): Promise<number> {
    const own = (await agent.read()).services.filter(({ Meta }) => containerOfService(Meta) !== undefined);
    const [copy] = own.flatMap((service) => stampOf(service) ?? []);
    if (copy !== undefined) return copy.updatedAt;
    // On a host's first registrar, no container has a name to lose.
    const isFirstRegistrar = own.length === 0 && !this.#hasEarlierFiles;
    return isFirstRegistrar ? 0 : this.#startedAt;
  }
}
