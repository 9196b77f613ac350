/**
 * Reads an agent's gossip keyrings from its data directory. Unlike Consul's API, that needs no token, sends no query to every agent, and
 * works for a stopped container. Source: https://developer.hashicorp.com/consul/docs/secure/encryption/gossip/enable
 */
import { z } from 'zod';
import { imageFamily } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import type { ContainerFacts, ReachableFacts } from '../../../shared/plan/facts.js';
import type { KeyringFacts } from '../../../shared/plan/security/keyring-types.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { HostConnection } from '../../host/types.js';
import { sha256 } from '../../lib/sha256.js';
import { jsonIn, secretSettingsIn } from '../container/json-files.js';
import { type FileReader, throughDocker } from '../container/mounted-files.js';

/** The primary key comes first. */
const keyringFile = z.array(z.string()).min(1);
/** A key that may be put into a template: it has no placeholder, and needs no escaping. */
export const gossipKeySchema = z.base64().min(1);
const secretFile = z.object({ encrypt: z.string() });

/** An agent's container. */
interface AgentContainer {
  /** Its ID or name. */
  readonly id: string;
  readonly image: string;
  readonly server: boolean;
}

/** Returns the digest by which facts and plans refer to a gossip key. */
export const keyDigest = (key: string): string => sha256(Buffer.from(key));

/** Returns whether an agent with these options ignores its keyring files, which may be left from earlier. */
export const ignoresKeyringFiles = (options: readonly string[]): boolean =>
  options.some((word) => /^--?disable-keyring-file(=true)?$/.test(word));

/** Returns an agent's keys for the LAN pool (`local`) or the WAN pool (`remote`), the primary key first; undefined if it has none. */
export const keysIn = (
  connection: HostConnection,
  { id, image }: Omit<AgentContainer, 'server'>,
  pool: 'local' | 'remote',
  read = throughDocker(connection),
): Promise<readonly string[] | undefined> =>
  jsonIn(read, id, `${imageFamily(image).dataDir}/serf/${pool}.keyring`, keyringFile);

/** Returns the digests of an agent's gossip keys; undefined if it has none. @throws errors of {@link jsonIn} */
export async function readKeyring(
  connection: HostConnection,
  workdir: string,
  container: AgentContainer,
  read: FileReader,
): Promise<KeyringFacts | undefined> {
  const [settings, lan, wan] = await Promise.all([
    secretSettingsIn(read, container.id, workdir, secretFile),
    keysIn(connection, container, 'local', read),
    container.server ? keysIn(connection, container, 'remote', read) : undefined,
  ]);
  if (settings === undefined || lan === undefined) return undefined;
  const pools = wan === undefined ? [lan] : [lan, wan];
  const digests = (keys: readonly string[]): string[] => [...new Set(keys.map(keyDigest))].sort();
  return {
    configured: keyDigest(settings.encrypt),
    installed: digests(pools.flat()),
    primary: digests(pools.flatMap((keys) => keys.slice(0, 1))),
  };
}

/** Returns the keyring of the cluster's agent on a host; empty if there is none. */
export async function keyringOn(
  connection: HostConnection,
  { id, secure, workdir }: Topology,
  containers: readonly ContainerFacts[],
  read: FileReader,
): Promise<Pick<ReachableFacts, 'keyring'>> {
  const own = containers.filter(({ labels }) => labels[CLUSTER_LABEL] === id);
  const container = own.find(({ running }) => running) ?? own[0];
  if (!secure.gossip || container === undefined || ignoresKeyringFiles(container.command)) return {};
  const server = container.command.includes('-server');
  const keyring = await readKeyring(connection, workdir, { ...container, server }, read);
  return keyring === undefined ? {} : { keyring };
}
