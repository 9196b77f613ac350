/** The cluster of `init --service-discovery`, operated through the command line. Its document and vault last as long as its range. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { parse } from 'yaml';
import { clusterPrefix } from '../../../src/main/engine/secrets/index.js';
import { execInHost } from '../../../src/main/range/exec.js';
import { rangePath } from '../../../src/main/range/paths.js';
import { Vault } from '../../../src/main/store/secrets/vault.js';
import { setField } from '../../../src/shared/topology/index.js';
import { Computer } from '../../lifecycle/computer.js';
import { buildLookupArchive, IMPORT_LOOKUP_IMAGE } from '../../lookups/programs.mjs';
import { createQuickVault } from '../../support/quick-vault.js';
import { AGENT, RESOLVER } from './events.js';
import type { Status } from './measure.js';
import { onAll, type Stage } from './stage.js';
import { CALLERS } from './traffic.js';

export class DefaultCluster<Hosts extends Pick<Stage, 'range' | 'machines'> = Stage> {
  /** Has the document, the vault, and the output of every command in commands.log. */
  readonly folder: string;
  readonly #computer: Computer;
  readonly #vault: string;

  constructor(
    readonly stage: Hosts,
    name = 'events',
    /** The built checkout that operates it until {@link update}. */
    earlier?: string,
  ) {
    const folder = join(rangePath(stage.range.name), name);
    this.folder = folder;
    this.#computer = new Computer('laptop', join(folder, 'events.raftyard'), {
      folder,
      passphraseFile: join(folder, 'passphrase'),
      signal: new AbortController().signal,
      log: (text) => appendFileSync(join(folder, 'commands.log'), text),
    });
    this.#computer.checkout = earlier;
    this.#vault = join(this.#computer.home, 'vault.json');
  }

  get isKept(): boolean {
    return existsSync(this.#computer.file);
  }

  /** Deploys the cluster, or brings a kept one up to date. @param more further options of `init` */
  async deploy(...more: string[]): Promise<void> {
    if (!this.isKept) await this.#create(more);
    await this.change(['apply'], '--accept-new-host-keys');
  }

  async #create(more: readonly string[]): Promise<void> {
    const { range, machines } = this.stage;
    const { file, passphraseFile } = this.#computer;
    const archive = await buildLookupArchive(this.folder, CALLERS);
    const outer = new Docker({ socketPath: range.engine.socket });
    for (const { host } of machines) {
      const { code, stderr } = await execInHost(
        outer.getContainer(host.container),
        ['sh', '-c', IMPORT_LOOKUP_IMAGE],
        createReadStream(archive),
      );
      if (code !== 0) throw new Error(`${host.name}: ${stderr}`);
    }
    const hosts = machines.map(({ address }) => `root@${address}:22`);
    const options = ['--identity', range.identity, '--image', range.images[0] ?? '', '--out', file];
    await this.#computer.expect(0, 'init', ...hosts, '--service-discovery', ...options, ...more);
    const passphrase = randomUUID();
    writeFileSync(passphraseFile, passphrase, { mode: 0o600 });
    createQuickVault(this.#vault, passphrase);
  }

  async change(command: readonly string[], ...args: string[]): Promise<void> {
    await this.#computer.expect(0, ...command, this.#computer.file, ...args, '--yes');
  }

  /** Applies the document with this checkout. */
  async update(): Promise<undefined> {
    this.#computer.checkout = undefined;
    await this.change(['apply']);
  }

  /** Sets a key of the document, and applies it. */
  async set(path: string[], value: boolean): Promise<void> {
    const { file } = this.#computer;
    writeFileSync(file, setField(readFileSync(file, 'utf8'), path, value));
    await this.change(['apply']);
  }

  readonly status: Status = async () => {
    const ended = await this.#computer.attempt('status', this.#computer.file, '--json');
    const { problems } = JSON.parse(ended.stdout || '{}') as { problems?: { message: string }[] };
    if (problems === undefined) throw this.#computer.failure(['status'], 'gave no verdict', ended);
    return problems.map(({ message }) => message);
  };

  /** Returns the versions of Consul, CoreDNS and Docker that run. */
  async versions(): Promise<string> {
    const script = `docker exec ${AGENT} consul version | head -n 1
      docker exec ${RESOLVER} /coredns -version | head -n 1
      docker version -f 'Docker {{.Server.Version}}'`;
    const [printed = ''] = await onAll(this.stage.machines.slice(-1), script);
    return printed.replaceAll('\n', ', ');
  }

  async #entry(name: string): Promise<[Vault, string]> {
    const { file, passphraseFile } = this.#computer;
    const vault = await Vault.open(this.#vault, readFileSync(passphraseFile, 'utf8'));
    return [vault, `${clusterPrefix(parse(readFileSync(file, 'utf8')).id)}${name}`];
  }

  async secret(name: string): Promise<string> {
    const [vault, key] = await this.#entry(name);
    const value = (await vault.read(key))[key];
    if (value === undefined) throw new Error(`the vault has no ${name}`);
    return value;
  }

  async replaceSecret(name: string, value: string): Promise<void> {
    const [vault, key] = await this.#entry(name);
    await vault.write({ [key]: value });
  }
}
