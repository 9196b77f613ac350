/** Simulates the cluster's operator, who edits the document and runs commands. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'yaml';
import { clusterPrefix } from '../../src/main/cluster/secrets/index.js';
import { Vault } from '../../src/main/store/secrets/vault.js';
import { GRANTS } from './application.js';
import type { Machine } from './machine.js';
import type { Shape } from './shape.js';

export const CLUSTER = 'lifecycle';
const PROGRAM = fileURLToPath(new URL('../../bin/raftyard.js', import.meta.url));
const PASSPHRASE = 'the passphrase of the lifecycle test';
const COMMAND_MS = 15 * 60_000;

export type Role = 'server' | 'client';

export interface Node {
  readonly name: string;
  role: Role;
  machine: Machine;
}

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export class Operator {
  readonly file: string;
  readonly passphraseFile: string;
  nodes: Node[] = [];
  readonly #id = randomUUID();
  /** The hosts of the document, with or without a node. */
  #listed = new Set<Machine>();
  #named = 0;
  #computers = 0;
  #vault: Promise<Vault> | undefined;

  constructor(
    readonly folder: string,
    readonly machines: readonly Machine[],
    readonly image: string,
    readonly signal: AbortSignal,
  ) {
    this.file = join(folder, `${CLUSTER}.raftyard`);
    this.passphraseFile = join(folder, 'passphrase');
    writeFileSync(this.passphraseFile, `${PASSPHRASE}\n`, { mode: 0o600 });
    this.changeComputer();
  }

  /** Raftyard's folder on the present computer: vault, journal and snapshots. */
  get home(): string {
    return join(this.folder, `computer-${this.#computers}`);
  }

  /** Continues on a computer that has only the document and the files in {@link folder}. */
  changeComputer(): void {
    this.#computers += 1;
    this.#vault = undefined;
    mkdirSync(this.home, { mode: 0o700 });
  }

  withRole(role: Role): Node[] {
    return this.nodes.filter((node) => node.role === role);
  }

  get shape(): Shape {
    return { servers: this.withRole('server').length, clients: this.withRole('client').length };
  }

  get listed(): Machine[] {
    return this.machines.filter((machine) => this.#listed.has(machine));
  }

  /** Hosts that have a node. */
  get busy(): Machine[] {
    return this.nodes.map(({ machine }) => machine);
  }

  /** Hosts that have no node. */
  get idle(): Machine[] {
    return this.machines.filter((machine) => !this.nodes.some((node) => node.machine === machine));
  }

  /** Adds a node with a name that the cluster never had. */
  add(role: Role, machine: Machine): void {
    this.#named += 1;
    this.nodes.push({ name: `node${this.#named}`, role, machine });
  }

  /** Deletes nodes; their hosts stay in the document. */
  remove(...nodes: readonly Node[]): void {
    this.nodes = this.nodes.filter((node) => !nodes.includes(node));
  }

  /** Deletes the hosts without a node from the document. */
  unlistIdleHosts(): void {
    this.#listed.clear();
    this.save();
  }

  /** Writes the document. */
  save(): void {
    for (const { machine } of this.nodes) this.#listed.add(machine);
    const document = {
      raftyard: 1,
      id: this.#id,
      name: CLUSTER,
      image: this.image,
      secure: { gossip: true, tls: true, acl: true },
      disableUpdateCheck: true,
      dailySnapshots: 7,
      snapshotToken: true,
      // All hosts share a few cores: with the default, a leader that gets no processor time for a second is replaced.
      raftMultiplier: 2,
      autopilot: { serverStabilizationTime: '1s' },
      applications: [{ ...GRANTS, hosts: this.busy.map(({ name }) => name) }],
      datacenters: [
        {
          name: 'dc1',
          nodes: this.nodes.map(({ name, role, machine }) => ({ name, host: machine.name, role })),
        },
      ],
      hosts: this.listed.map(({ host, range }) => ({
        name: host.name,
        address: '127.0.0.1',
        advertise: host.address,
        ssh: {
          user: 'root',
          port: host.sshPort,
          identity: range.identity,
          agent: false,
          hostKeys: [host.hostKey],
        },
      })),
    };
    writeFileSync(this.file, stringify(document));
  }

  log(text: string): void {
    appendFileSync(join(this.folder, 'commands.log'), `[${new Date().toISOString()}] ${text}\n`);
  }

  /** Runs a command with the vault's passphrase, and logs it. */
  async attempt(...words: readonly string[]): Promise<Ended> {
    const argv = [PROGRAM, '--lang', 'en', ...words, '--vault-passphrase-file', this.passphraseFile];
    const env = { ...process.env, RAFTYARD_HOME: this.home };
    const started = Date.now();
    const ended = await new Promise<Ended>((resolve) => {
      const options = { env, timeout: COMMAND_MS, signal: this.signal, maxBuffer: 32e6 };
      const child = execFile(process.execPath, argv, options, (_, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
    });
    const took = Math.round((Date.now() - started) / 1000);
    this.log(`$ raftyard ${words.join(' ')}\n${ended.stdout}${ended.stderr}exit ${ended.code}, ${took} s\n`);
    return ended;
  }

  /** Like {@link attempt}, and returns the standard output. @throws Error unless the exit code is the given one */
  async expect(code: number, ...words: readonly string[]): Promise<string> {
    const ended = await this.attempt(...words);
    if (ended.code === code) return ended.stdout;
    const end = `${ended.stdout}${ended.stderr}`.trimEnd().split('\n').slice(-25).join('\n');
    const command = words.filter((word) => !word.startsWith(this.folder)).join(' ');
    throw new Error(`raftyard ${command} exited with ${ended.code}, not ${code}\n${end}`);
  }

  /** Runs a command that changes the cluster, and agrees to its plan. */
  async change(command: string, ...options: readonly string[]): Promise<void> {
    await this.expect(0, command, this.file, '--yes', ...options);
  }

  /** Saves the document and applies it, once. */
  async apply(): Promise<void> {
    this.save();
    await this.change('apply', '--allow-secret-references');
  }

  #opened(): Promise<Vault> {
    this.#vault ??= Vault.open(join(this.home, 'vault.json'), PASSPHRASE);
    return this.#vault;
  }

  /** Returns a secret of the cluster from the vault. @throws Error if it is missing */
  async secret(name: string): Promise<string> {
    const key = `${clusterPrefix(this.#id)}${name}`;
    const value = (await (await this.#opened()).read(key))[key];
    if (value === undefined) throw new Error(`the vault has no ${name}`);
    return value;
  }

  async replaceSecret(name: string, value: string): Promise<void> {
    await (await this.#opened()).write({ [`${clusterPrefix(this.#id)}${name}`]: value });
  }
}
