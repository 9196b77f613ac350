/** The host that runs the proxies, and the container that calls them. */
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import Docker from 'dockerode';
import { transformWithOxc } from 'vite';
import { execInHost } from '../../../src/main/range/exec.js';
import type { Machine } from '../../lifecycle/machine.js';
import { until } from '../../support/until.js';
import type { Attempt } from './caller.js';
import { CADDY_AUTHORITY, DOMAIN, FOLDER, type ProxyName, type Recipe, recipes } from './recipes.js';

const CALLER = 'tests/bench/proxies/caller.ts';
const LOG = `${FOLDER}/attempts.jsonl`;

export interface Caller {
  readonly title: string;
  readonly url: string;
}

export const POOL: Caller = { title: 'Node’s `fetch`, no proxy', url: 'http://web.service.consul:8080/' };

export class Front {
  readonly #attempts: Attempt[] = [];

  constructor(readonly machine: Machine) {}

  /** Starts the proxies and the requests, and returns the callers. */
  async start(programs: Readonly<Record<ProxyName, string>>, nodeImage: string): Promise<Caller[]> {
    const bridge = await this.machine.run(
      `docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' bridge`,
    );
    const callers: Caller[] = [];
    for (const [name, recipe] of Object.entries(recipes(bridge)))
      callers.push(await this.#startProxy(name, resolve(programs[name as ProxyName]), recipe));
    callers.push(POOL);
    await until('Caddy’s certificate authority', 60_000, async () => {
      await this.machine.run(`test -s ${CADDY_AUTHORITY}`);
      return true;
    });
    const { code } = await transformWithOxc(readFileSync(CALLER, 'utf8'), CALLER);
    await this.#write(`${FOLDER}/caller.mjs`, code);
    await this.machine.run(`docker run -d --name caller -v ${FOLDER}:${FOLDER} -e NODE_EXTRA_CA_CERTS=${CADDY_AUTHORITY} \\
      --add-host ${DOMAIN}:${this.machine.address} ${nodeImage} node ${FOLDER}/caller.mjs ${callers.map(({ url }) => url).join(' ')}
      docker logs -f caller >${LOG} 2>/dev/null </dev/null &`);
    return callers;
  }

  async #startProxy(name: string, program: string, recipe: Recipe): Promise<Caller> {
    const folder = `${FOLDER}/${name}`;
    await this.#importImage(`bench/${name}`, program);
    await this.#write(`${folder}/config`, recipe.config);
    const printed = await this.machine.run(`set -e
      docker run -d --name ${name} -v ${FOLDER}:${FOLDER} -w ${folder} ${recipe.dockerOptions} bench/${name} ${program} ${recipe.args} >/dev/null
      docker exec ${name} ${program} ${recipe.versionArgs} || { docker logs ${name}; exit 1; }`);
    const [version = 'of unknown version'] = /\d+\.\d+\.\d+/.exec(printed) ?? [];
    return { title: `${recipe.title} ${version}`, url: recipe.url };
  }

  /** Makes an image of a program on this computer and its shared libraries. */
  async #importImage(image: string, program: string): Promise<void> {
    // For some Go programs, ldd fails or omits the loader, so the shell's libraries are added.
    const { stdout } = spawnSync('ldd', [program, '/bin/sh'], { encoding: 'utf8' });
    const libraries = new Set(stdout.match(/\/\S+(?= \(0x)/g));
    const files = [program, ...libraries].map((file) => `.${resolve(file)}`);
    const archive = spawn('tar', ['-C', '/', '-chf', '-', ...files], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await this.#feed(['docker', 'import', '-', image], archive.stdout);
  }

  #write(path: string, text: string): Promise<void> {
    return this.#feed(['install', '-D', '-m', '644', '/dev/stdin', path], text);
  }

  async #feed(argv: readonly string[], input: Parameters<typeof execInHost>[2]): Promise<void> {
    const { range, host } = this.machine;
    const container = new Docker({ socketPath: range.engine.socket }).getContainer(host.container);
    const { code, stderr } = await execInHost(container, argv, input);
    if (code !== 0) throw new Error(`${argv.join(' ')} failed on ${host.name}: ${stderr}`);
  }

  /** Returns the finished attempts that began at a time or later. */
  async attemptsSince(since: number): Promise<Attempt[]> {
    // The last line may be incomplete, so it is read again next time.
    const lines = await this.machine.run(`tail -n +${this.#attempts.length + 1} ${LOG} | sed '$d'`);
    for (const line of lines.match(/.+/g) ?? []) this.#attempts.push(JSON.parse(line));
    return this.#attempts.filter(({ at }) => at >= since);
  }

  async clear(): Promise<void> {
    await this.machine.run(`docker rm -f caller caddy traefik haproxy
      docker rmi bench/caddy bench/traefik bench/haproxy
      rm -rf ${FOLDER}`);
  }
}
