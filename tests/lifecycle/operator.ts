/** Simulates the cluster's operator, who edits the document and runs commands. */

import { randomUUID } from 'node:crypto';
import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { clusterPrefix } from '../../src/main/engine/secrets/index.js';
import { Vault } from '../../src/main/store/secrets/vault.js';
import { createQuickVault } from '../support/quick-vault.js';
import { shortcuts } from '../support/shortcuts.js';
import { GRANTS } from './application.js';
import { Computer, type Ended } from './computer.js';
import type { Machine } from './machine.js';
import type { Shape } from './shape.js';

export const CLUSTER = 'lifecycle';
const PASSPHRASE = 'the passphrase of the lifecycle test';

export type Role = 'server' | 'client';

export interface Node {
  readonly name: string;
  role: Role;
  machine: Machine;
}

/** Returns the command that applies a computer's document. */
export const applyOn = ({ file }: Computer): string[] => [
  'apply',
  file,
  '--yes',
  '--allow-secret-references',
];

export class Operator {
  readonly file: string;
  readonly passphraseFile: string;
  nodes: Node[] = [];
  /** Whether the document sets `dns.restartDocker`. The cluster then has no busy host, whose `--rm` container would block it. */
  restartsDocker = false;
  readonly closesPorts = true;
  /** Everything that was logged. */
  transcript = '';
  readonly #id = randomUUID();
  /** The hosts of the document, with or without a node. */
  #listed = new Set<Machine>();
  #named = 0;
  #computers = 0;
  #kits = 0;
  #settings = 0;
  #grants: string[] = [];
  #computer: Computer;
  /** What the document has deployed, edit by edit. */
  readonly #versions: string[] = [];

  constructor(
    readonly folder: string,
    readonly machines: readonly Machine[],
    readonly image: string,
    readonly signal: AbortSignal,
  ) {
    this.file = join(folder, `${CLUSTER}.raftyard`);
    this.passphraseFile = join(folder, 'passphrase');
    writeFileSync(this.passphraseFile, `${PASSPHRASE}\n`, { mode: 0o600 });
    this.#computer = this.newComputer(this.file);
    createQuickVault(join(this.home, 'vault.json'), PASSPHRASE);
  }

  /** The computer that the operator works on. */
  get computer(): Computer {
    return this.#computer;
  }

  /** Raftyard's folder on that computer: vault, journal and snapshots. */
  get home(): string {
    return this.#computer.home;
  }

  /** Returns a computer with an empty home. @param file its copy of the document */
  newComputer(file: string): Computer {
    this.#computers += 1;
    return new Computer(`computer-${this.#computers}`, file, this);
  }

  /** Returns another computer with the same document, and a copy of the present secrets. */
  copyComputer(): Computer {
    const computer = this.newComputer(this.file);
    copyFileSync(join(this.home, 'vault.json'), join(computer.home, 'vault.json'));
    computer.passphraseFile = this.#computer.passphraseFile;
    return computer;
  }

  newPassphraseFile(): string {
    const id = randomUUID();
    const file = join(this.folder, `passphrase-${id}`);
    writeFileSync(file, `${PASSPHRASE} ${id}\n`, { mode: 0o600 });
    return file;
  }

  /** Continues on another computer; by default on one that has only the document and the files in {@link folder}. */
  changeComputer(computer = this.newComputer(this.file)): void {
    this.#computer = computer;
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

  /** Lets the application read one more prefix: an edit that restarts nothing. */
  addGrant(): void {
    this.#grants.push(`shared-${this.#grants.length + 1}/`);
  }

  /** Changes an option of all agents: an edit that recreates every container. */
  changeAgentOption(): void {
    this.#settings += 1;
  }

  /** Deletes the hosts without a node from the document. */
  unlistIdleHosts(): void {
    this.#listed.clear();
    this.save();
  }

  /** Writes the document. */
  save(): void {
    for (const { machine } of this.nodes) this.#listed.add(machine);
    const keys = { ...GRANTS.keys, ...(this.#grants.length === 0 ? {} : { read: this.#grants }) };
    const document = {
      raftyard: 2,
      id: this.#id,
      name: CLUSTER,
      image: this.image,
      api: 'containers',
      disableUpdateCheck: true,
      agentOptions: [`-node-meta=settings:${this.#settings}`],
      // The application's containers outlive a destroy, so the next deployment needs this choice, and --close-port.
      publicPorts: [],
      // Consul's private ports would keep replaced servers out, as a firewall does.
      ...(shortcuts.stopFirewalld && { privatePorts: [] }),
      // Nothing answers at this upstream address, but no query leaves the practice hosts.
      dns: {
        containers: true,
        resolver: true,
        ...(this.restartsDocker ? { restartDocker: true } : {}),
        upstream: this.machines.slice(0, 1).map(({ address }) => address),
      },
      registerContainers: true,
      // All hosts share a few cores: with the default, a leader that gets no processor time for a second is replaced.
      raftMultiplier: 2,
      autopilot: { serverStabilizationTime: '1s' },
      config: {
        performance: { leave_drain_time: '1s' },
        // As in an old cluster, a returned leader then sends its snapshot to the servers that it can reach.
        ...(shortcuts.stopFirewalld && { raft_trailing_logs: 16 }),
        // On shared cores, the start of a new container can outlast gossip's default patience.
        gossip_lan: { suspicion_mult: 20 },
        // A server that has just started answers stale queries before it has applied its log, whoever started it.
        // A container asks over UDP, where an answer has only three addresses by default.
        dns_config: { allow_stale: false, udp_answer_limit: 8 },
      },
      applications: [{ ...GRANTS, keys, hosts: this.busy.map(({ name }) => name) }],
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
    const version = stringify({ ...document, hosts: undefined });
    if (version !== this.#versions.at(-1)) this.#versions.push(version);
  }

  /** Only the operator's own edit is a reason for `--overwrite`, never a piece of advice. */
  goesBack(file: string): boolean {
    return file === this.file && this.#versions.slice(0, -1).includes(this.#versions.at(-1) ?? '');
  }

  log(text: string): void {
    this.transcript += `${text}\n`;
    appendFileSync(join(this.folder, 'commands.log'), `[${new Date().toISOString()}] ${text}\n`);
  }

  /** Runs a command on the operator's computer. */
  attempt(...words: readonly string[]): Promise<Ended> {
    return this.#computer.attempt(...words);
  }

  /** Like {@link attempt}, and returns the standard output. @throws Error unless the exit code is the given one */
  expect(code: number, ...words: readonly string[]): Promise<string> {
    return this.#computer.expect(code, ...words);
  }

  /** Runs a command that changes the cluster, and agrees to its plan. */
  async change(command: string, ...options: readonly string[]): Promise<void> {
    await this.expect(0, command, this.file, '--yes', ...options);
  }

  /** Saves the document and applies it, once. */
  async apply(): Promise<void> {
    this.save();
    await this.expect(0, ...applyOn(this.#computer));
  }

  /** Exports the secrets of the operator's computer, and returns the path of the recovery kit. */
  async exportKit(): Promise<string> {
    this.#kits += 1;
    const kit = join(this.folder, `kit-${this.#kits}.json`);
    await this.expect(
      0,
      'secrets',
      'kit',
      this.file,
      '--out',
      kit,
      '--kit-passphrase-file',
      this.passphraseFile,
    );
    return kit;
  }

  async restoreKit(computer: Computer, kit: string, ...options: readonly string[]): Promise<void> {
    await computer.expect(
      0,
      'secrets',
      'restore',
      kit,
      '--kit-passphrase-file',
      this.passphraseFile,
      ...options,
    );
  }

  #opened(): Promise<Vault> {
    return Vault.open(
      join(this.home, 'vault.json'),
      readFileSync(this.#computer.passphraseFile, 'utf8').trim(),
    );
  }

  /** Returns the cluster's secrets in the vault, by name. */
  async secrets(): Promise<Record<string, string>> {
    const prefix = clusterPrefix(this.#id);
    const entries = Object.entries(await (await this.#opened()).read(prefix));
    return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
  }

  /** Returns a secret of the cluster from the vault. @throws Error if it is missing */
  async secret(name: string): Promise<string> {
    const value = (await this.secrets())[name];
    if (value === undefined) throw new Error(`the vault has no ${name}`);
    return value;
  }

  async replaceSecret(name: string, value: string): Promise<void> {
    await (await this.#opened()).write({ [`${clusterPrefix(this.#id)}${name}`]: value });
  }
}
