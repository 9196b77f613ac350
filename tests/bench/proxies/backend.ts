/** What stands behind the proxies: the application on two hosts, a copy of it with the guide's threshold, and their database. */
import { setTimeout as sleep } from 'node:timers/promises';
import { commandLine } from '../../../src/shared/shell/quote.js';
import type { Machine } from '../../lifecycle/machine.js';
import { programText } from './program.js';
import { THRESHOLD_COPY, thresholdLabels, WEB_PORT, webLabels } from './recipes.js';

/** Longer than a failing check and the ten seconds for which the guide's Caddy retries. */
export const SLOW_MOMENT_MS = 25_000;
export const OUTAGE_MS = 15_000;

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
    await Promise.all(this.webHosts.map((host) => this.#startThresholdCopy(host, application)));
    await this.shipping.release();
  }

  async #startThresholdCopy(host: Machine, { file, args }: Application): Promise<void> {
    const { image, folder } = this.shipping;
    const labels = Object.entries(thresholdLabels()).flatMap(([key, value]) => ['-l', `${key}=${value}`]);
    const options = ['-h', host.name, '-p', `${THRESHOLD_COPY.port}:${WEB_PORT}`, '-v', `${folder}:/app:ro`];
    await host.run(
      commandLine(['docker', 'run', '-d', ...options, ...labels, image, 'node', `/app/${file}`, ...args]),
    );
  }

  /** Sends one slow request to every instance, and waits for the answers. */
  async slowMoment(): Promise<void> {
    const occupy = (host: Machine) =>
      [WEB_PORT, THRESHOLD_COPY.port].map((port) =>
        host.run(`curl -fsS '127.0.0.1:${port}/slow?ms=${SLOW_MOMENT_MS}'`),
      );
    await Promise.all(this.webHosts.flatMap(occupy));
  }

  async databaseOutage(): Promise<void> {
    await this.databaseHost.run('docker kill database');
    await sleep(OUTAGE_MS);
    await this.databaseHost.run('docker start database');
  }
}
