/**
 * Tracks which hosts have a cluster's secrets. A cluster ID is not evidence, since it is on containers and in every copy of the document.
 * Recipients are therefore recorded next to the secrets, by host key and advertised address.
 */

import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { CLUSTER_LABEL, secretDirectory } from '../../../shared/desired/index.js';
import type { NewHolder } from '../../../shared/plan/index.js';
import { placedHosts } from '../../../shared/topology/index.js';
import { outsideAddress } from '../../../shared/topology/tunnel.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';
import type { SecretStore } from '../../store/secrets/types.js';

type Values = Readonly<Record<string, string>>;

/** Matches keys, tokens, and the lines of PEM keys. */
const SECRET = /[A-Za-z0-9+/=-]{32,}/g;
/** An agent's files have fewer secrets. */
const MAX = 40;

/** Prints the digest of each cluster secret on the host, hashed with a nonce: no secret leaves either side. */
const PROOF = `directory=$1
# After workdir has changed, the secrets are still where the cluster's container mounts them.
[ -f "$1/secret.json" ] || directory=$(docker ps -aq --filter "label=${CLUSTER_LABEL}=$3" 2>/dev/null |
  xargs -r docker inspect -f '{{range .Mounts}}{{println .Source}}{{end}}' | grep -m 1 '/[.]secret/agent$')
cat "$directory/secret.json" "$directory/agent-key.pem" 2>/dev/null | grep -oE '[A-Za-z0-9+/=-]{32,}' | head -n ${MAX} |
while read -r one; do printf '%s%s' "$2" "$one" | sha256sum; done`;

/** Returns the store name of a cluster's approved hosts. */
export const holdersName = (cluster: string): string => `hosts/${cluster}`;

const identityOf = ({ hostKey, host }: HostConnection): string =>
  `${hostKey} ${outsideAddress(host) || host.address}`;

/** Returns the secrets that are stored on hosts, without public certificates. */
const secretsIn = (values: Values): string[] =>
  Object.values(values).flatMap((value) =>
    value.startsWith('-----BEGIN CERTIFICATE') ? [] : (value.match(SECRET) ?? []),
  );

const parsed = (text: string): string[] => z.array(z.string()).parse(JSON.parse(text));

/** Returns the union of two records; undefined if there is none. */
export const mergedHolders = (a: string | undefined, b: string | undefined): string | undefined =>
  (a ?? b) === undefined
    ? undefined
    : JSON.stringify([...new Set([a, b].flatMap((one) => parsed(one ?? '[]')))].sort());

/** Returns the recorded hosts; null if there is no record. */
async function recordOf(store: SecretStore, cluster: string): Promise<ReadonlySet<string> | null> {
  const text = (await store.read(holdersName(cluster)))[holdersName(cluster)];
  return text === undefined ? null : new Set(parsed(text));
}

/** Hosts that have a cluster's secrets, and hosts inspected for a plan. */
export class Holders {
  readonly #store: SecretStore;
  readonly #topology: Topology;
  /** Names of the hosts that have a node. */
  readonly #placed: ReadonlySet<string>;
  /** null if there is no record, because the secrets are from an earlier version or a recovery kit. */
  #known: ReadonlySet<string> | null;
  readonly #met = new Map<string, HostConnection>();
  readonly #proofs = new Map<string, Promise<boolean>>();
  #writing: Promise<void> = Promise.resolve();
  #presumed = false;

  private constructor(store: SecretStore, topology: Topology, known: ReadonlySet<string> | null) {
    this.#store = store;
    this.#topology = topology;
    this.#placed = placedHosts(topology);
    this.#known = known;
  }

  static async of(topology: Topology, store: SecretStore): Promise<Holders> {
    return new Holders(store, topology, await recordOf(store, topology.id));
  }

  /** Returns whether a host was given the secrets. A host without a known host key, as with OpenSSH over GSSAPI, cannot be identified. */
  has(connection: HostConnection): boolean {
    if (this.#presumed && this.#placed.has(connection.host.name)) return true;
    return connection.hostKey !== '' && this.#known?.has(identityOf(connection)) === true;
  }

  /**
   * Like `has`, but a host that is not recorded, or has a new key or address, can prove that it has one of the secrets. Inspecting a host
   * never gives it any.
   */
  async holds(connection: HostConnection, values: Values): Promise<boolean> {
    if (this.has(connection)) return true;
    if (connection.hostKey === '') return false;
    // No host has any secrets yet.
    if (this.#known?.size === 0 || Object.keys(values).length === 0) return false;
    const identity = identityOf(connection);
    const proof = this.#proofs.get(identity) ?? this.#prove(connection, values);
    this.#proofs.set(identity, proof);
    return await proof;
  }

  /** Notes a host inspected for a plan. Hosts without a node, such as jump hosts, must not get secrets. */
  async noteHost(connection: HostConnection, values: Values): Promise<void> {
    if (!this.#placed.has(connection.host.name)) return;
    this.#met.set(connection.host.name, connection);
    await this.holds(connection, values);
  }

  /** Hosts that a plan would give secrets that other hosts already have. */
  get newcomers(): readonly NewHolder[] {
    if (this.#known?.size === 0) return [];
    return [...this.#met.values()]
      .filter((connection) => !this.has(connection))
      .map(({ host, hostKey }) => ({ host: host.name, address: host.address, hostKey }));
  }

  /** Allows hosts to receive the secrets; by default, those inspected for a confirmed plan. */
  async admit(hosts: readonly HostConnection[] = [...this.#met.values()]): Promise<void> {
    await this.#add(hosts.map(identityOf));
  }

  /** Counts the nodes' hosts as holders for this run. Only for an empty store that is about to get its secrets from those hosts. */
  presume(): void {
    this.#presumed = true;
  }

  /** Records that hosts may get the secrets by hand. The record is then not empty, so those hosts are asked for their proof. */
  async handOut(): Promise<void> {
    await this.#add(['exported']);
  }

  /** Starts the record when a cluster's first secrets are created. */
  async begin(): Promise<void> {
    this.#known ??= new Set();
    await this.#add([]);
  }

  async #prove(connection: HostConnection, values: Values): Promise<boolean> {
    const nonce = randomUUID();
    const wanted = new Set(secretsIn(values).map((one) => sha256(`${nonce}${one}`)));
    const { stdout } = await connection
      .script(PROOF, [secretDirectory(this.#topology.workdir), nonce, this.#topology.id], {
        root: 'if-possible',
      })
      .catch(() => ({ stdout: '' }));
    const proven = stdout.split('\n').some((line) => wanted.has(line.slice(0, 64)));
    // Valid for this run even if the store cannot be written now.
    if (proven) await this.#add([identityOf(connection)]).catch(() => undefined);
    return proven;
  }

  /** Writes are serialized, because each one writes the complete record. */
  async #add(identities: readonly string[]): Promise<void> {
    this.#known = new Set([...(this.#known ?? []), ...identities]);
    const writing = this.#writing.then(async () => {
      const { id } = this.#topology;
      const before = await recordOf(this.#store, id);
      const known = [...(this.#known ?? [])];
      if (before !== null && known.every((one) => before.has(one))) return;
      // Another Raftyard may have added hosts since.
      const name = holdersName(id);
      await this.#store.change(name, (present) => ({
        [name]: JSON.stringify([...new Set([...parsed(present[name] ?? '[]'), ...known])].sort()),
      }));
    });
    this.#writing = writing.catch(() => undefined);
    await writing;
  }
}
