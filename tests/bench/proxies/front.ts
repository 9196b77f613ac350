/** The host that runs the proxies, and the container that calls them. */
import { spawn, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import Docker from 'dockerode';
import { execInHost } from '../../../src/main/range/exec.js';
import type { Machine } from '../../lifecycle/machine.js';
import { until } from '../../support/until.js';
import type { Attempt, Caller, Plan } from './caller.js';
import { programText } from './program.js';
import { DOMAIN, FOLDER, type ProxyName, type Recipe, type RecipeName, recipes } from './recipes.js';

const AUTHORITIES = `${FOLDER}/authorities.crt`;
const LOG = `${FOLDER}/attempts.jsonl`;

const attemptsIn = (lines: string): Attempt[] => (lines.match(/.+/g) ?? []).map((line) => JSON.parse(line));

export class Front {
  #attempts: Attempt[] = [];

  constructor(
    readonly machine: Machine,
    readonly nodeImage: string,
  ) {}

  /** Starts the proxies, and returns a caller of each. */
  async start(
    programs: Readonly<Record<ProxyName, string>>,
    webAddresses: readonly string[],
  ): Promise<Record<RecipeName, Caller>> {
    const bridge = await this.machine.run(
      `docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' bridge`,
    );
    for (const [name, file] of Object.entries(programs)) await this.#importImage(`bench/${name}`, file);
    await this.#write(`${FOLDER}/caller.mjs`, await programText('caller'));
    const all = recipes(bridge, webAddresses);
    const start = (name: RecipeName) =>
      this.#startProxy(name, resolve(programs[all[name].program]), all[name]);
    return {
      caddy: await start('caddy'),
      fixed: await start('fixed'),
      traefik: await start('traefik'),
      haproxy: await start('haproxy'),
    };
  }

  async #startProxy(name: RecipeName, file: string, recipe: Recipe): Promise<Caller> {
    const folder = `${FOLDER}/${name}`;
    await this.#write(`${folder}/config`, recipe.config);
    const printed = await this.machine.run(`set -e
      docker run -d --name ${name} -v ${FOLDER}:${FOLDER} -w ${folder} ${recipe.dockerOptions} bench/${recipe.program} ${file} ${recipe.args} >/dev/null
      docker exec ${name} ${file} ${recipe.versionArgs} || { docker logs ${name}; exit 1; }`);
    if (recipe.authority !== undefined) await this.#trust(recipe.authority);
    const [version = 'of unknown version'] = /\d+\.\d+\.\d+/.exec(printed) ?? [];
    return { title: recipe.title(version), url: recipe.url };
  }

  #trust(authority: string): Promise<void> {
    return until(`the certificate authority ${authority}`, 60_000, async () => {
      await this.machine.run(`test -s ${authority} && cat ${authority} >>${AUTHORITIES}`);
      return true;
    });
  }

  /** Sends the requests of a plan, until {@link stopCalling}. */
  async startCalling(plan: Plan): Promise<void> {
    this.#attempts = [];
    await this.#write(`${FOLDER}/plan.json`, JSON.stringify(plan));
    await this.machine.run(`docker run -d --name caller -v ${FOLDER}:${FOLDER} -e NODE_EXTRA_CA_CERTS=${AUTHORITIES} \\
      --add-host ${DOMAIN}:${this.machine.address} ${this.nodeImage} node ${FOLDER}/caller.mjs ${FOLDER}/plan.json
      docker logs -f caller >${LOG} 2>/dev/null </dev/null &`);
  }

  /** Waits for the requests that still hang, and returns all attempts. */
  async stopCalling(): Promise<Attempt[]> {
    const exitCode = await this.machine.run('docker stop -t 60 caller >/dev/null && docker wait caller');
    if (exitCode !== '0') throw new Error(`the caller exited with ${exitCode}`);
    return attemptsIn(await this.machine.run('docker logs caller && docker rm caller >/dev/null'));
  }

  /** Makes an image of a program on this computer and its shared libraries. */
  async #importImage(image: string, program: string): Promise<void> {
    // For some Go programs, ldd fails or omits the loader, so the shell's libraries are added.
    const { stdout } = spawnSync('ldd', [program, '/bin/sh'], { encoding: 'utf8' });
    const libraries = new Set(stdout.match(/\/\S+(?= \(0x)/g));
    // The loader finds a library outside its standard folders only through its cache.
    const files = [program, ...libraries, '/etc/ld.so.cache'].map((file) => `.${resolve(file)}`);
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
    this.#attempts.push(...attemptsIn(lines));
    return this.#attempts.filter(({ at }) => at >= since);
  }

  async clear(): Promise<void> {
    await this.machine.run(`docker rm -f caller caddy fixed traefik haproxy
      docker rmi bench/caddy bench/traefik bench/haproxy
      rm -rf ${FOLDER}`);
  }
}
