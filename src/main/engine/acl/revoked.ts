/**
 * The list of revoked tokens on the servers' hosts. Consul forgets a token that it deletes, so a snapshot, an older Raft log or a
 * configuration file can make its secret valid again. Each line has an accessor ID and the SHA-256 of the secret. Lines are only appended,
 * and the list of a cluster is the union of its hosts' files.
 */

import { MANAGEMENT_TOKEN } from '../../../shared/desired/index.js';
import { revokedPath } from '../../../shared/desired/token-identity.js';
import { RaftyardError } from '../../../shared/errors.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { type Gap, gapOf, type Reading, visibleIn } from '../../../shared/reading.js';
import { flushFile } from '../../../shared/shell/flush.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { ConsulApi } from '../../consul/client.js';
import { attempt } from '../../consul/reading.js';
import type { HostConnection } from '../../host/types.js';
import type { ConnectionOf } from '../../host/with-host.js';
import { sha256 } from '../../lib/sha256.js';
import type { ClusterSecrets } from '../secrets/index.js';

/** Accessor IDs by the digests of the secrets. Only the digest identifies a token: Raftyard reuses its accessor IDs for new secrets. */
export type RevokedTokens = ReadonlyMap<string, string>;

const READ = `cd -- "\${1%/*}" || exit 1
[ ! -e "$1" ] || cat -- "$1"`;

/** `status` reads the file without root. The first newline ends a line that a power failure has cut off. */
const APPEND = `set -e
{ echo; cat; } >>"$1"
chmod 644 "$1"
${flushFile('"$1"')}`;

/** Reads the list of one host. @throws RaftyardError io, and connection errors */
export async function readRevoked(
  connection: HostConnection,
  cluster: string,
  signal?: AbortSignal,
): Promise<RevokedTokens> {
  const path = revokedPath(cluster);
  const { code, stdout, stderr, truncated } = await connection.script(READ, [path], { signal });
  if (code !== 0 || truncated)
    throw new RaftyardError('io', msg`cannot read ${path}: ${stderr.trim() || msg`it is too large`}`, {
      host: connection.host.name,
    });
  const lines = stdout.matchAll(/^([\w-]{0,64}) ([0-9a-f]{64})$/gm);
  return new Map([...lines].map(([, accessor = '', digest = '']) => [digest, accessor]));
}

async function append(connection: HostConnection, cluster: string, tokens: RevokedTokens): Promise<void> {
  const path = revokedPath(cluster);
  const stdin = [...tokens].map(([digest, accessor]) => `${accessor} ${digest}\n`).join('');
  const { code, stderr } = await connection.exec(['sh', '-c', APPEND, 'sh', path], { root: true, stdin });
  if (code !== 0)
    throw new RaftyardError('io', msg`cannot write ${path}: ${stderr.trim() || msg`exit code ${code}`}`);
}

export const isRevoked = (revoked: RevokedTokens, secret: string): boolean => revoked.has(sha256(secret));

export const unionOf = (lists: readonly RevokedTokens[]): RevokedTokens =>
  new Map(lists.flatMap((list) => [...list]));

/**
 * Adds the management tokens that the store has replaced on purpose, which earlier releases revoked without keeping a list. Rebuilding a
 * cluster replaces that token too, without revoking it, so a restore must not use this.
 */
export function withReplacedManagement(revoked: RevokedTokens, secrets: ClusterSecrets): RevokedTokens {
  const displaced = secrets.formerValues(MANAGEMENT_TOKEN, { displaced: true });
  const replaced = secrets.formerValues(MANAGEMENT_TOKEN).filter((secret) => !displaced.includes(secret));
  return unionOf([new Map(replaced.map((secret) => [sha256(secret), ''])), revoked]);
}

/** Deletes a token for good. @returns whether it existed */
export type Revoke = (accessor: string) => Promise<boolean>;

/** Reads and extends the list during one operation. A host that fails is reported and left out: an exposed token must be revoked anyway. */
export class RevocationList {
  readonly #servers: readonly string[];
  readonly #failed = new Set<string>();

  /** @param options.away hosts that are not contacted */
  constructor(
    private readonly secrets: ClusterSecrets,
    private readonly connectionOf: ConnectionOf,
    private readonly options: {
      readonly away?: (host: string) => boolean;
      readonly onNote?: (note: Message) => void;
    } = {},
  ) {
    this.#servers = [...serverHosts(secrets.topology)].filter((host) => options.away?.(host) !== true);
  }

  /** Returns the revoked tokens. `gap` is set if no host could be read. @throws RaftyardError cancelled */
  async read(
    hosts = this.#servers,
  ): Promise<{ readonly revoked: RevokedTokens; readonly gap: Gap | undefined }> {
    const readings = [...(await this.#readOn(hosts)).values()];
    const lists = readings.flatMap((reading) => visibleIn(reading) ?? []);
    return {
      revoked: unionOf(lists),
      gap: lists.length > 0 ? undefined : readings.map(gapOf)[0],
    };
  }

  /** Gives the whole list to servers that are new or were down. @param former hosts of the servers that are about to leave */
  async spread(former: readonly string[]): Promise<void> {
    const readings = await this.#readOn([...new Set([...this.#servers, ...former])]);
    const all = unionOf([...readings.values()].flatMap((reading) => visibleIn(reading) ?? []));
    await Promise.all(
      this.#servers.map((host) => {
        const reading = readings.get(host);
        const own = reading && visibleIn(reading);
        return this.#add(host, new Map([...all].filter(([digest]) => own?.has(digest) !== true)));
      }),
    );
  }

  /** Returns the function that revokes tokens through `api`. It records each first, so that an interruption loses none. */
  revoker(api: ConsulApi): Revoke {
    return async (accessor) => {
      const token = await api.aclToken(accessor);
      if (token === null) return false;
      await this.#list(token.secret, accessor);
      await api.aclDeleteToken(accessor);
      return true;
    };
  }

  /** Lists a token that Consul does not have now, but that a snapshot or an outdated store could bring back. */
  async addAbsent(secret: string): Promise<void> {
    if (!isRevoked((await this.read()).revoked, secret)) await this.#list(secret, '');
  }

  async #list(secret: string, accessor: string): Promise<void> {
    this.secrets.revoked.add(secret);
    await Promise.all(this.#servers.map((host) => this.#add(host, new Map([[sha256(secret), accessor]]))));
  }

  async #readOn(hosts: readonly string[]): Promise<ReadonlyMap<string, Reading<RevokedTokens>>> {
    const read = async (host: string) => readRevoked(await this.connectionOf(host), this.secrets.clusterId);
    return new Map(await Promise.all(hosts.map(async (host) => [host, await attempt(read(host))] as const)));
  }

  async #add(host: string, tokens: RevokedTokens): Promise<void> {
    if (tokens.size === 0 || this.#failed.has(host)) return;
    const write = async (): Promise<void> => {
      const connection = await this.connectionOf(host);
      // The document may name a server that no confirmed plan has added yet.
      if (await this.secrets.heldBy(connection)) await append(connection, this.secrets.clusterId, tokens);
    };
    const gap = gapOf(await attempt(write()));
    if (gap === undefined || this.#failed.has(host)) return;
    this.#failed.add(host);
    this.options.onNote?.(
      msg`The list of revoked tokens on ${host} is incomplete: ${gap.reason}. The next change to the cluster copies the other servers’ lists to it.`,
    );
  }
}
