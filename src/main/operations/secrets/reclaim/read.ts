/** Reads the secrets in the files of a cluster's agent, as root. Their content is untrusted. */

import { z } from 'zod';
import { secretDirectory, tlsPaths } from '../../../../shared/desired/index.js';
import type { KeptTokenKind } from '../../../../shared/desired/kept-security.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../../shared/desired/labels.js';
import { statePath } from '../../../../shared/desired/paths.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { type RevokedTokens, readRevoked } from '../../../engine/acl/revoked.js';
import { readState } from '../../../engine/state/state-file.js';
import type { HostConnection } from '../../../host/types.js';
import { jsonAs } from '../../../lib/json.js';
import { gossipKeySchema, keysIn } from '../../../probes/data-directory/keyring.js';

/** It is written into other hosts' JSON files as it is. */
const token = z
  .string()
  .regex(/^[^"\\\s]+$/)
  .optional();

const settingsSchema = z.object({
  encrypt: gossipKeySchema.optional(),
  acl: z
    .object({
      tokens: z.object({ default: token, dns: token, agent_recovery: token, agent_master: token }).optional(),
    })
    .optional(),
});

/** A member is undefined if the host has no such secret. */
export interface HostSecrets {
  readonly host: string;
  /** The node that the files were written for. */
  readonly node: string;
  /** The gossip key in its configuration. */
  readonly gossipKey?: string | undefined;
  /** The one with which it encrypts, if its keyring can be read. */
  readonly primaryKey?: string | undefined;
  /** PEM. */
  readonly ca?: string | undefined;
  readonly certificate?: string | undefined;
  readonly key?: string | undefined;
  /** The tokens that it kept when it was adopted. */
  readonly tokens: { readonly [Kind in KeptTokenKind]?: string | undefined };
  /** Its list of revoked tokens. It is read only for an adopted cluster, because no other tokens are taken. */
  readonly revoked?: RevokedTokens | undefined;
}

/** Returns the cluster's node that the working directory belongs to. An export may leave no state there, but it labels its agent. */
async function nodeOn(connection: HostConnection, { id, workdir }: Topology): Promise<string | undefined> {
  const state = await readState(connection, statePath(workdir));
  if (state !== undefined) return state.clusterId === id ? state.node : undefined;
  const docker = await connection.docker();
  const agents = await docker.listContainers({ all: true, filters: { label: [`${CLUSTER_LABEL}=${id}`] } });
  const agent = agents.find(({ Mounts }) =>
    Mounts.some(({ Destination }) => Destination === secretDirectory(workdir)),
  );
  return agent?.Labels[NODE_LABEL];
}

/** Returns undefined if the host has no secrets of the cluster. @throws RaftyardError io, and errors of the connection */
export async function readHostSecrets(
  connection: HostConnection,
  topology: Topology,
): Promise<HostSecrets | undefined> {
  const { id, workdir, image } = topology;
  const host = connection.host.name;
  const read = async (path: string): Promise<string | undefined> =>
    (await connection.readFile(path))?.toString('utf8') || undefined;
  const path = `${secretDirectory(workdir)}/secret.json`;
  const text = await read(path);
  if (text === undefined) return undefined;
  const node = await nodeOn(connection, topology);
  if (node === undefined) return undefined;
  const settings = jsonAs(settingsSchema, text);
  if (settings === undefined) throw new RaftyardError('io', msg`${path} is damaged`, { host });
  const paths = tlsPaths(secretDirectory(workdir));
  const container = allNodes(topology).find(({ node }) => node.host === host)?.node.container;
  const [ca, certificate, key, keyring, revoked] = await Promise.all([
    read(paths.ca),
    read(paths.certificate),
    read(paths.key),
    // It only decides in which direction an unfinished rotation ends, and either one works.
    container === undefined || settings.encrypt === undefined
      ? undefined
      : keysIn(connection, { id: container, image }, 'local').catch(() => undefined),
    topology.keptSecurity && readRevoked(connection, id),
  ]);
  const { agent_master, ...tokens } = settings.acl?.tokens ?? {};
  return {
    host,
    node,
    gossipKey: settings.encrypt,
    primaryKey: keyring?.[0],
    ca,
    certificate,
    key,
    revoked,
    tokens: { ...tokens, agent_recovery: tokens.agent_recovery ?? agent_master },
  };
}
