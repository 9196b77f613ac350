/** App updates: checks for them, and installs them if the package can replace itself. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { UpdateState } from '../../shared/ipc/index.js';

/** `self`: the package replaces itself; `notice`: the user installs the update; `off`: the package has no update feed. */
export type UpdateMode = 'self' | 'notice' | 'off';

export interface UpdateEnvironment {
  readonly packaged: boolean;
  readonly platform: NodeJS.Platform;
  readonly env: NodeJS.ProcessEnv;
  /** Folder with `app-update.yml`, if the package has an update feed. */
  readonly resources: string;
  /** Path of the running program. */
  readonly executable: string;
}

/** Returns whether a macOS app is signed: only signed apps can replace themselves; an ad-hoc signature has no team. */
async function isSigned(executable: string): Promise<boolean> {
  const { stderr } = await promisify(execFile)('/usr/bin/codesign', ['-dv', executable]).catch(() => ({
    stderr: '',
  }));
  return /^TeamIdentifier=(?!not set)/m.test(stderr);
}

/**
 * Returns how this package is updated: AppImages, nsis installations and signed macOS apps replace themselves; packages from a package
 * manager are updated by it, and a portable program does not know its own location.
 */
export async function updateMode(here: UpdateEnvironment): Promise<UpdateMode> {
  if (!here.packaged || !existsSync(join(here.resources, 'app-update.yml'))) return 'off';
  if (here.platform === 'darwin') return (await isSigned(here.executable)) ? 'self' : 'notice';
  if (here.platform === 'win32') return here.env['PORTABLE_EXECUTABLE_DIR'] === undefined ? 'self' : 'notice';
  return here.env['APPIMAGE'] === undefined ? 'notice' : 'self';
}

/** The used part of electron-updater's AppUpdater. */
export interface Updater {
  autoDownload: boolean;
  autoInstallOnAppQuit: boolean;
  logger: unknown;
  isUpdaterActive(): boolean;
  checkForUpdates(): Promise<{
    readonly isUpdateAvailable: boolean;
    readonly updateInfo: { readonly version: string };
  } | null>;
  downloadUpdate(): Promise<unknown>;
  quitAndInstall(): void;
  on(event: 'download-progress', listener: (progress: { readonly percent: number }) => void): unknown;
}

export interface UpdatesDeps {
  readonly mode: () => Promise<UpdateMode>;
  readonly updater: () => Promise<Updater>;
  readonly onState: (state: UpdateState) => void;
  readonly log: (level: 'info' | 'warn', text: string) => void;
}

export class Updates {
  readonly #deps: UpdatesDeps;
  #state: UpdateState = { kind: 'off' };
  #updater: Updater | null = null;

  constructor(deps: UpdatesDeps) {
    this.#deps = deps;
  }

  get state(): UpdateState {
    return this.#state;
  }

  /** Queries the update feed. An unreachable feed is a state, not an error: many networks are closed. */
  async check(): Promise<UpdateState> {
    if (this.#state.kind === 'checking' || this.#state.kind === 'downloading' || this.#state.kind === 'ready')
      return this.#state;
    const mode = await this.#deps.mode();
    if (mode === 'off') return this.#set({ kind: 'off' });
    this.#set({ kind: 'checking' });
    try {
      const updater = await this.#prepare();
      // By default, the updater only checks if it can replace the package; a notice needs the check as well.
      if (mode === 'notice') updater.isUpdaterActive = () => true;
      const found = await updater.checkForUpdates();
      if (found?.isUpdateAvailable !== true) return this.#set({ kind: 'current' });
      return this.#set({ kind: 'available', version: found.updateInfo.version, self: mode === 'self' });
    } catch (error) {
      return this.#failed(error);
    }
  }

  /** Downloads the available update, which is installed when the app quits, or by {@link install}. */
  async download(): Promise<UpdateState> {
    if (this.#state.kind !== 'available' || !this.#state.self) return this.#state;
    const { version } = this.#state;
    this.#set({ kind: 'downloading', version, percent: 0 });
    try {
      const updater = await this.#prepare();
      await updater.downloadUpdate();
      return this.#set({ kind: 'ready', version });
    } catch (error) {
      return this.#failed(error);
    }
  }

  /** Quits the app, installs the update and restarts. */
  async install(): Promise<void> {
    if (this.#state.kind === 'ready') (await this.#prepare()).quitAndInstall();
  }

  async #prepare(): Promise<Updater> {
    if (this.#updater !== null) return this.#updater;
    const updater = await this.#deps.updater();
    // Download only at the user's request.
    updater.autoDownload = false;
    updater.autoInstallOnAppQuit = true;
    updater.logger = null;
    updater.on('download-progress', ({ percent }) => {
      if (this.#state.kind === 'downloading') this.#set({ ...this.#state, percent: Math.floor(percent) });
    });
    this.#updater = updater;
    return updater;
  }

  #failed(error: unknown): UpdateState {
    const reason = error instanceof Error ? error.message : String(error);
    this.#deps.log('warn', `update: ${reason}`);
    return this.#set({ kind: 'failed', reason: (reason.split('\n', 1)[0] ?? '').slice(0, 200) });
  }

  #set(state: UpdateState): UpdateState {
    this.#state = state;
    this.#deps.onState(state);
    return state;
  }
}
