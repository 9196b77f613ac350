/** One caller's access to clusters: its connections, its secret store and its questions. */

import { type Message, msg } from '../../shared/text/index.js';
import type { Topology } from '../../shared/topology/types.js';
import type { TokenOptions } from '../consul/authorised.js';
import { type ConnectionCaller, Connections } from './access/connections.js';
import { type ClusterAccess, openCluster } from './access/index.js';
import { SecretAccess, type SecretOptions } from './secrets/access.js';
import { withReadToken } from './secrets/tokens.js';
import { Journal } from './state/journal.js';
import type { Interrupted, UseCaseContext } from './types.js';

export interface Caller extends ConnectionCaller {
  readonly secrets: SecretOptions;
  /**
   * Shows the pending changes to a production cluster and prompts for its name; returns whether it matched. Absent: no confirmation is
   * requested.
   */
  readonly confirmName?: (name: string, effects: readonly Message[]) => Promise<boolean>;
  /**
   * Called before the preflight of a document that runs registrars or resolvers: practice hosts then get their images.
   * @throws RaftyardError image-unavailable if this computer has no source for one
   */
  readonly prepareHosts?: (topology: Topology, signal?: AbortSignal) => Promise<void>;
  /** Called when the preflight starts; returns a callback for its end. */
  readonly onPreflight?: (hosts: number) => () => void;
}

export interface AskOptions extends TokenOptions {
  readonly signal?: AbortSignal | undefined;
  /** false: do not unlock a locked vault, and query without a token. */
  readonly unlock?: boolean;
}

/** Reads clusters for one caller. Everything that the caller does shares these connections and this secret store. */
export class ClusterSession {
  constructor(
    readonly caller: Caller,
    readonly connections = new Connections(caller),
    readonly secrets = new SecretAccess(caller.secrets),
  ) {}

  /** Prompts for a management token, which is not remembered; null if none is given. */
  askManagementToken({ name }: Topology): Promise<string | null> {
    return this.caller.prompts.secret({ host: name, kind: 'token', prompt: msg`Management token` });
  }

  /** Returns the last run for this cluster from this computer if it was interrupted; else null. */
  interrupted({ id }: Topology): Interrupted | null {
    return new Journal(this.connections.journalDir, id).interrupted();
  }

  /** Opens a running cluster while `work` runs. */
  open<T>(topology: Topology, work: (access: ClusterAccess) => Promise<T>, options: AskOptions): Promise<T> {
    return this.ask(topology, (context) => work(openCluster(topology, context)), options);
  }

  /** Queries a running cluster, with the read-only token if it has one. */
  async ask<T>(
    topology: Topology,
    question: (context: UseCaseContext) => Promise<T>,
    { signal, unlock = true, orAnonymous }: AskOptions,
  ): Promise<T> {
    const secrets = await (unlock ? this.secrets.forQueries(topology) : this.secrets.ifUnlocked(topology));
    return await this.connections.use(topology, signal, (context) =>
      question(withReadToken(context, secrets, { orAnonymous })),
    );
  }
}
