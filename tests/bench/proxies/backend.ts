/** What stands behind the proxies: the application on two hosts, and its database. */
import { setTimeout as sleep } from 'node:timers/promises';
import { commandLine } from '../../../src/shared/shell/quote.js';
import type { Machine } from '../../lifecycle/machine.js';
import { programText } from './program.js';
import { WEB_PORT, webLabels } from './recipes.js';

/** Longer than a failing check and the ten seconds for which the guide's Caddy retries. */
export const SLOW_MOMENT_MS = 25_000;
export const OUTAGE_MS = 35_000;
/** By then, three checks have failed on both hosts, and the name is empty. */
const RESTART_AFTER_MS = 20_000;

const DATABASE_PORT = 5432;
/** The check only needs a server whose container can stop. */
const DATABASE = `require('net').createServer((socket) => socket.on('error', () => {}).end()).listen(${DATABASE_PORT})`;

/** A program that runs as the service `web`. The container has its file in /app. */
export interface Application {
  readonly file: string;
  readonly text: string;
  readonly args: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Ships the service `web` with Compose and `redeploy`. */
export interface Shipping {
  /** An image of Node.js. */
  readonly image: string;
  /** The hosts' folder of the application's file. */
  readonly folder: string;
  equip(application: Application): Promise<void>;
  release(): Promise<unknown>;
}

export class Backend {
  constructor(
    readonly shipping: Shipping,
    readonly databaseHost: Machine,
    readonly webHosts: readonly Machine[],
  ) {}

  async start(): Promise<void> {
    const application: Application = {
      file: 'application.mjs',
      text: await programText('application'),
      args: [this.databaseHost.address, String(DATABASE_PORT)],
      labels: webLabels(),
    };
    const database = commandLine([this.shipping.image, 'node', '-e', DATABASE]);
    await this.databaseHost.run(
      `docker run -d --name database -p ${DATABASE_PORT}:${DATABASE_PORT} ${database}`,
    );
    await this.shipping.equip(application);
    await this.shipping.release();
  }

  /** Sends one slow request to every instance, and waits for the answers. */
  async slowMoment(): Promise<void> {
    await Promise.all(
      this.webHosts.map((host) => host.run(`curl -fsS '127.0.0.1:${WEB_PORT}/slow?ms=${SLOW_MOMENT_MS}'`)),
    );
  }

  /** Stops the database. Meanwhile one instance restarts, which makes a proxy retry while the name is empty. */
  async databaseOutage(): Promise<void> {
    await this.databaseHost.run('docker kill database');
    await Promise.all([sleep(OUTAGE_MS), sleep(RESTART_AFTER_MS).then(() => this.#restartOne())]);
    await this.databaseHost.run('docker start database');
  }

  async #restartOne(): Promise<void> {
    await this.webHosts[0]?.run(`cd ${this.shipping.folder} && docker compose restart web`);
  }
}
