/** Connections to hosts, shared by all operations of one caller on a document. */
import { digestOf } from '../../../shared/digest.js';
import type { SshClientName } from '../../../shared/topology/types.js';
import { addressHost } from '../../host/address/connection.js';
import { createConnector } from '../../host/index.js';
import type { ConnectorPrompts, HostConnector } from '../../host/types.js';
import { withHost } from '../../host/with-host.js';
import { journalDirectory } from '../../store/paths.js';
import { holder } from '../../store/process-identity.js';
import { connectorFor, type HostsOf } from '../secrets/registry-login.js';
import type { UseCaseContext } from '../types.js';
import { ClusterGuard, type IdentityPrompts } from './guard.js';

/** Caller-specific settings for every connection. */
export interface ConnectionCaller {
  /** Prompts of connections: host keys, passwords. */
  readonly prompts: ConnectorPrompts;
  /** Returns the user's own choice of an SSH client, which can change; absent: the built-in one. */
  readonly sshClient?: () => SshClientName;
  /** Absent: a change is refused without a question if an address leads to another cluster. */
  readonly identity?: IdentityPrompts;
}

interface Shared {
  readonly key: string;
  readonly connector: HostConnector;
  users: number;
}

/** One connector per set of hosts in use; the latest one stays open for reuse. */
export class Connections {
  readonly #caller: ConnectionCaller;
  readonly #shared = new Map<string, Shared>();
  readonly #guards = new Map<string, ClusterGuard>();
  #latest: string | null = null;

  constructor(caller: ConnectionCaller) {
    this.#caller = caller;
  }

  /** Returns separate connections that use other prompts. The caller must close them. */
  withPrompts(prompts: ConnectorPrompts): Connections {
    return new Connections({ ...this.#caller, prompts });
  }

  /** Keeps the connector of these hosts open until `release`. */
  hold(of: HostsOf): { readonly connector: HostConnector; release(): void } {
    const { connector, release } = this.#holdUnguarded(of);
    return { connector: this.#guardOf(of)?.around(connector) ?? connector, release };
  }

  #holdUnguarded(of: HostsOf): ReturnType<Connections['hold']> {
    const { prompts, sshClient } = this.#caller;
    const options = { ...connectorFor(of), ...(sshClient === undefined ? {} : { sshClient: sshClient() }) };
    // A renamed document is still the same document.
    const key = digestOf({ ...options, document: of.id });
    const shared = this.#shared.get(key) ?? {
      key,
      connector: createConnector({ prompts, ...options }),
      users: 0,
    };
    this.#shared.set(key, shared);
    shared.users += 1;
    this.#latest = key;
    this.#sweep();
    let released = false;
    return {
      connector: shared.connector,
      release: () => {
        if (released) return;
        released = true;
        shared.users -= 1;
        this.#sweep();
      },
    };
  }

  /** Directory for the journals of runs on this computer. */
  get journalDir(): string {
    return journalDirectory();
  }

  /** Runs work with connections to these hosts. */
  async use<T>(
    of: HostsOf,
    signal: AbortSignal | undefined,
    work: (context: UseCaseContext) => Promise<T>,
  ): Promise<T> {
    const { connector, release } = this.hold(of);
    try {
      return await work({
        connector,
        journalDir: this.journalDir,
        holder: holder(),
        ...(signal === undefined ? {} : { signal }),
      });
    } finally {
      release();
    }
  }

  /** Runs the check that precedes each change by address, for an operation that asks or keeps records before its first one. @throws RaftyardError blocked */
  async verifyCluster(of: HostsOf, signal: AbortSignal): Promise<void> {
    const guard = this.#guardOf(of);
    if (guard === undefined) return;
    const { connector, release } = this.#holdUnguarded(of);
    await withHost(addressHost(guard.document.connection), { connector, signal }, (link) =>
      guard.verify(link, signal),
    ).finally(release);
  }

  /** Returns the ACL token of a document's address; null if it has none. @throws RaftyardError auth-failed */
  async addressToken(of: HostsOf, signal: AbortSignal): Promise<string | null> {
    if (of.id === undefined || of.connection === undefined) return null;
    const { connector, release } = this.#holdUnguarded(of);
    return await withHost(
      addressHost(of.connection),
      { connector, signal },
      async (link) => (await link.loginToken?.()) ?? null,
    ).finally(release);
  }

  /** Answers the next prompt for the ACL token of these hosts with one that the user has already typed. */
  reuseToken(of: HostsOf, token: string): void {
    const { connector, release } = this.#holdUnguarded(of);
    connector.reuseToken?.(token);
    release();
  }

  /** Closes every connection: when the app exits, and when passwords must be prompted for again. */
  async close(): Promise<void> {
    const all = [...this.#shared.values()];
    this.#shared.clear();
    this.#latest = null;
    await Promise.allSettled(all.map(({ connector }) => connector.close()));
  }

  #guardOf(of: HostsOf): ClusterGuard | undefined {
    if (of.id === undefined || of.connection === undefined) return undefined;
    const document = { id: of.id, name: of.name, connection: of.connection };
    const key = digestOf(document);
    const guard = this.#guards.get(key) ?? new ClusterGuard(document, this.#caller.identity);
    this.#guards.set(key, guard);
    return guard;
  }

  #sweep(): void {
    for (const [key, { users, connector }] of this.#shared) {
      if (users > 0 || key === this.#latest) continue;
      this.#shared.delete(key);
      void connector.close();
    }
  }
}
