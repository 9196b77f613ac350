/** Creates one cluster's secrets, persists them in a store and passes them only to the cluster's hosts. */

import { createHash, randomBytes, randomUUID } from 'node:crypto';
import {
  aclObjects,
  CA_CERTIFICATE,
  CA_KEY,
  formerToken,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  MANAGEMENT_TOKEN,
  MANAGEMENT_TOKEN_NEXT,
  renderSecrets,
  type SecretValues,
} from '../../../shared/desired/index.js';
import { FORMER_CA } from '../../../shared/desired/tls.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { PlanSecrets } from '../../../shared/plan/index.js';
import { msg } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { KeyPair } from '../../consul/certificates.js';
import type { SnapshotKeys } from '../../features/snapshots/store/index.js';
import type { HostConnection } from '../../host/types.js';
import type { SecretStore } from '../../store/secrets/types.js';
import { sealedVault } from '../../store/secrets/vault.js';
import {
  caOf,
  certificatesFor,
  certificatesForPlan,
  certificatesToMake,
  expiriesOf,
  replacesCa,
} from './certificates.js';
import { Holders } from './holders.js';
import { GOSSIP_GENERATION, sealName } from './kits.js';

/** AES-256, same as `consul keygen`. https://developer.hashicorp.com/consul/commands/keygen */
const GOSSIP_KEY_BYTES = 32;

/** Present while the store has tokens that Consul may not have yet. */
const TOKENS_AHEAD = 'acl-ahead';

/** Not a secret: the record of the cluster that the secrets belong to. It is stored with them, so that recovery kits carry it. */
const LINEAGE = 'lineage';

const newGossipKey = (): string => randomBytes(GOSSIP_KEY_BYTES).toString('base64');

/** Returns the name prefix of a cluster's secrets in a store. */
export const clusterPrefix = (id: string): string => `cluster/${id}/`;

/** The secrets of one cluster: read from a store, created if missing, and saved to it. */
export class ClusterSecrets {
  readonly #store: SecretStore;
  readonly #prefix: string;
  readonly #topology: Topology;
  readonly #holders: Holders;
  #values: SecretValues;
  #lineage: string | undefined;

  private constructor(store: SecretStore, topology: Topology, stored: SecretValues, holders: Holders) {
    const { [LINEAGE]: lineage, ...values } = stored;
    this.#lineage = lineage;
    this.#store = store;
    this.#prefix = clusterPrefix(topology.id);
    this.#topology = topology;
    this.#values = values;
    this.#holders = holders;
  }

  /** Reads a cluster's secrets from a store. */
  static async of(topology: Topology, store: SecretStore): Promise<ClusterSecrets> {
    const prefix = clusterPrefix(topology.id);
    const kept = await store.read(prefix);
    const values = Object.fromEntries(
      Object.entries(kept).map(([name, value]) => [name.slice(prefix.length), value]),
    );
    return new ClusterSecrets(store, topology, values, await Holders.of(topology, store));
  }

  /** Returns whether a host was given the secrets before, with the user's consent. */
  givenTo(connection: HostConnection): boolean {
    return this.#holders.has(connection);
  }

  /** Like `givenTo`, but a host can also prove that it has one of them. */
  async heldBy(connection: HostConnection): Promise<boolean> {
    return await this.#holders.holds(connection, this.#values);
  }

  /** Notes a host inspected for a plan, so that the plan can show whether it gets the cluster's secrets for the first time. */
  async noteHost(connection: HostConnection): Promise<void> {
    await this.#holders.noteHost(connection, this.#values);
  }

  /** Allows the hosts inspected for a confirmed plan to receive the secrets. */
  async admit(): Promise<void> {
    await this.#holders.admit();
  }

  get clusterId(): string {
    return this.#topology.id;
  }

  /** The record of the cluster that these secrets belong to, as JSON; undefined if an earlier version stored them. */
  get lineage(): string | undefined {
    return this.#lineage;
  }

  /** Records the cluster that these secrets belong to. */
  async keepLineage(record: string): Promise<void> {
    if (record === this.#lineage) return;
    await this.#store.write({ [`${this.#prefix}${LINEAGE}`]: record });
    this.#lineage = record;
  }

  /** Whether a gossip key rotation was started but not finished. */
  get rotating(): boolean {
    return Object.hasOwn(this.#values, GOSSIP_KEY_NEXT);
  }

  /** Creates secrets that the document needs and that are missing or no longer valid; saves them before they are used. */
  async make(): Promise<void> {
    const { secure, name } = this.#topology;
    const made: Record<string, string> = {};
    if (secure.gossip && !this.has(GOSSIP_KEY)) made[GOSSIP_KEY] = newGossipKey();
    if (secure.tls) {
      // Loaded on demand: most runs do not need it.
      const { makeCa, makeCertificate } = await import('./ca.js');
      const there = caOf(this.#values);
      const ca = there ?? (await makeCa(name));
      if (there === null) Object.assign(made, { [CA_CERTIFICATE]: ca.certificate, [CA_KEY]: ca.key });
      for (const spec of certificatesToMake(this.#topology, this.#values, ca.certificate)) {
        const { certificate, key } = await makeCertificate(spec, ca);
        Object.assign(made, { [spec.certificate]: certificate, [spec.key]: key });
      }
    }
    if (secure.acl)
      for (const { secret } of aclObjects(this.#topology).tokens)
        if (!this.has(secret)) made[secret] = randomUUID();
    if (Object.keys(made).length > 0) await this.#set(made);
  }

  /**
   * Uses the user's own CA instead of creating one.
   * @throws RaftyardError conflict if the cluster has another CA that is not about to expire, because agents trust that one
   */
  async importCa(ca: KeyPair): Promise<void> {
    const there = caOf(this.#values);
    if (there !== null && there.certificate === ca.certificate) return;
    if (there !== null && !replacesCa(there))
      throw new RaftyardError('conflict', msg`this cluster already has a CA, which its agents may trust`, {
        hint: msg`Import a CA before the cluster is applied with TLS for the first time.`,
      });
    const former = there === null ? {} : { [FORMER_CA]: there.certificate };
    await this.#set({ ...former, [CA_CERTIFICATE]: ca.certificate, [CA_KEY]: ca.key });
  }

  /** Returns the management token to propose to Consul: saved before it is sent, and kept until the final one is saved. */
  async proposeManagementToken(): Promise<string> {
    if (!this.has(MANAGEMENT_TOKEN_NEXT)) await this.#set({ [MANAGEMENT_TOKEN_NEXT]: randomUUID() });
    return this.value(MANAGEMENT_TOKEN_NEXT);
  }

  /** Saves the management token that Consul created; null if Consul refused to create one. */
  async keepManagementToken(token: string | null): Promise<void> {
    await this.#set({
      ...(token === null ? {} : { [MANAGEMENT_TOKEN]: token }),
      [MANAGEMENT_TOKEN_NEXT]: null,
    });
  }

  /** Whether a token change from this store is unfinished. Otherwise, a token that differs in Consul means that the store is outdated. */
  get tokensAhead(): boolean {
    return this.has(TOKENS_AHEAD);
  }

  /** Records that a change of tokens begins or has ended. */
  async setTokensAhead(ahead: boolean): Promise<void> {
    // A random value, because stored values are removed from messages.
    if (ahead !== this.tokensAhead) await this.#set({ [TOKENS_AHEAD]: ahead ? randomUUID() : null });
  }

  /** Gives ACL tokens new secrets, which Consul does not have yet. */
  async renewTokens(names: readonly string[]): Promise<void> {
    if (names.length > 0)
      await this.#set(Object.fromEntries([...names, TOKENS_AHEAD].map((name) => [name, randomUUID()])));
  }

  /** Gives an ACL token a new secret, which Consul does not have yet, and keeps the present one as {@link formerToken}. */
  async overlapToken(name: string): Promise<void> {
    await this.#set({
      [formerToken(name)]: this.value(name),
      [name]: randomUUID(),
      [TOKENS_AHEAD]: randomUUID(),
    });
  }

  /** Names of the stored secrets. */
  get names(): readonly string[] {
    return Object.keys(this.#values);
  }

  /**
   * Returns an ACL token; null if there is none yet.
   * @param name its name in the store, such as `acl-read`
   */
  token(name: string): string | null {
    return this.#topology.secure.acl ? (this.#values[name] ?? null) : null;
  }

  /** Returns the CA and certificate name that authenticate a server; null if the document does not use TLS. */
  serverIdentity(node: string): { readonly ca: string; readonly name: string } | null {
    const spec = certificatesFor(this.#topology).find((one) => one.node === node);
    const ca = this.#values[CA_CERTIFICATE];
    return spec === undefined || ca === undefined ? null : { ca, name: spec.name };
  }

  /** Expiry dates (ISO 8601) of the CA (`node` is null) and the agents' certificates; empty if there are none. */
  get certificates(): readonly { readonly node: string | null; readonly ends: string }[] {
    return expiriesOf(this.#topology, this.#values);
  }

  /** Returns whether the store has a secret. */
  has(name: string): boolean {
    return Object.hasOwn(this.#values, name);
  }

  /** Removes secrets from the store. */
  async forget(names: readonly string[]): Promise<void> {
    const kept = names.filter((name) => this.has(name));
    if (kept.length > 0) await this.#set(Object.fromEntries(kept.map((name) => [name, null])));
  }

  /** Creates the next gossip key unless one is pending. */
  async makeNextKey(): Promise<void> {
    if (!this.rotating) await this.#set({ [GOSSIP_KEY_NEXT]: newGossipKey() });
  }

  /** Replaces the current key with the next one. */
  async promote(from: string, to: string): Promise<void> {
    const value = this.value(from);
    const generation = String(Number(this.#values[GOSSIP_GENERATION] ?? 0) + 1);
    await this.#set({ [to]: value, [from]: null, [GOSSIP_GENERATION]: generation });
  }

  /** Returns the secret data that a restore on other machines needs: the secrets' names, and an up-to-date recovery kit. */
  async forSnapshot(): Promise<SnapshotKeys> {
    const name = sealName(this.#topology.id);
    const seal = (await this.#store.read(name))[name];
    const names = Object.keys(this.#values).sort();
    return seal === undefined || names.length === 0
      ? { names }
      : { names, seal, kit: sealedVault(seal, await this.#store.read(this.#prefix)) };
  }

  /** Returns a secret. @throws RaftyardError secrets-needed */
  value(name: string): string {
    const value = Object.hasOwn(this.#values, name) ? this.#values[name] : undefined;
    if (value !== undefined) return value;
    throw new RaftyardError('secrets-needed', msg`${this.#store.place} has no ${name} for this cluster`, {
      hint: msg`Restore the recovery kit of this cluster.`,
    });
  }

  /** Returns a template with the secrets filled in. @throws RaftyardError secrets-needed */
  render(template: string): string {
    return renderSecrets(template, this.#values);
  }

  /** Returns the non-secret information about the secrets for a plan. */
  forPlan(): PlanSecrets {
    const ca = this.#values[CA_CERTIFICATE] ?? '';
    // Certificates that the next apply renews count as missing in the plan.
    const ending = certificatesToMake(this.#topology, this.#values, ca);
    const gone = new Set(ending.flatMap((spec) => [spec.certificate, spec.key]));
    const values = Object.fromEntries(Object.entries(this.#values).filter(([name]) => !gone.has(name)));
    return {
      rotate: this.rotating,
      certificates: certificatesForPlan(this.#values),
      // In a new cluster no host has any secrets.
      newcomers: Object.keys(this.#values).length === 0 ? [] : this.#holders.newcomers,
      digest: (template) => {
        try {
          return createHash('sha256').update(renderSecrets(template, values)).digest('hex');
        } catch {
          return undefined;
        }
      },
    };
  }

  /** Removes all secrets from a text, because messages of other programs may repeat their input. */
  redact(text: string): string {
    return this.all.reduce((clean, secret) => clean.replaceAll(secret, '(secret)'), text);
  }

  /** All values that must not be logged. PEM keys are listed by line, because quoting may break or escape the lines. */
  get all(): readonly string[] {
    return Object.values(this.#values).flatMap((value) => {
      if (!value.startsWith('-----BEGIN ')) return [value];
      const lines = value.split('\n').filter((line) => line.length > 8 && !line.startsWith('-----'));
      return value.includes('PRIVATE KEY-----') ? lines : [];
    });
  }

  async #set(changes: Readonly<Record<string, string | null>>): Promise<void> {
    if (Object.keys(this.#values).length === 0) await this.#holders.begin();
    const named = Object.entries(changes).map(([name, value]) => [`${this.#prefix}${name}`, value]);
    await this.#store.write(Object.fromEntries(named) as Record<string, string | null>);
    const now = new Map(Object.entries(this.#values));
    for (const [name, value] of Object.entries(changes))
      if (value === null) now.delete(name);
      else now.set(name, value);
    this.#values = Object.fromEntries(now);
  }
}
