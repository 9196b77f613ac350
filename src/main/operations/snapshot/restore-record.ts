/** What a restore stores in its open record before it sends the archive. Afterwards Consul has only the snapshot's values. */

import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { maskControls } from '../../../shared/clean.js';
import type { AutopilotValues } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { serverHosts } from '../../../shared/plan/lineage/find.js';
import { type OpenWork, openAmong } from '../../../shared/plan/open-work/rules.js';
import { visibleIn } from '../../../shared/reading.js';
import { msg, suggest } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/types.js';
import { attempt } from '../../consul/reading.js';
import { IDENTITY_FIELDS } from '../../consul/schemas.js';
import { readWork } from '../../engine/state/work-files.js';
import { type HostContext, withHosts } from '../../host/with-host.js';

const MAX_BYTES = 64 * 2 ** 20;

const list = <T extends z.ZodType>(item: T) => z.array(item).readonly();
const names = list(z.string());
const shown = z.string().transform((text) => maskControls(text));

const aclsSchema = z.object({
  /** One digest of the secrets of all stored tokens. Accessor IDs would not do, because Raftyard reuses them for new secrets. */
  digest: z.string(),
  /** The digest of the secret of Prometheus's token, if there was one. */
  scrapeDigest: z.string().optional(),
  policies: list(z.object({ name: z.string(), description: z.string(), rules: z.string() })),
  tokens: list(
    z.object({
      name: z.string(),
      description: z.string(),
      policies: names,
      roles: names.exactOptional(),
      identities: list(
        z.object({ field: z.enum(IDENTITY_FIELDS), value: z.record(z.string(), z.unknown()) }),
      ).exactOptional(),
    }),
  ),
});
export type RecordedAcls = z.infer<typeof aclsSchema>;

const recordSchema = z.object({
  /** The archive that was sent. It is `foreign` if it may have Raftyard's tokens of another cluster. */
  snapshot: z.object({ index: z.number(), term: z.number(), foreign: z.boolean() }),
  /** The servers' version, which cannot be read while Consul rejects the tokens. */
  consul: shown,
  /** The snapshot that each attempt saved first, oldest first. */
  saved: list(z.object({ path: shown, who: shown })),
  /** The accessor IDs of users' deleted tokens, and the IDs of Connect CA roots, that the archives brought back. */
  returned: names,
  /** The accessor IDs of the tokens that the restore deletes again. Absent in records of earlier releases, which deleted none. */
  deleted: names.optional(),
  acls: aclsSchema.nullable(),
  /** Absent if they could not be read. */
  roots: names.optional(),
  /** Absent if the settings could not be read, and null if there were none to keep. */
  autopilot: z
    .object({
      minQuorum: z.number().exactOptional(),
      cleanupDeadServers: z.boolean().exactOptional(),
      lastContactThreshold: z.string().exactOptional(),
      maxTrailingLogs: z.number().exactOptional(),
      serverStabilizationTime: z.string().exactOptional(),
    } satisfies Record<keyof AutopilotValues, z.ZodType>)
    .transform((values): AutopilotValues => values)
    .nullish(),
});
export type RestoreRecord = z.infer<typeof recordSchema>;

/** The record is compressed, because it has a policy and a token for every node, and each `status` reads it. */
export const packRecord = (record: RestoreRecord): string =>
  gzipSync(JSON.stringify(record)).toString('base64');

/**
 * Returns the record of a datacenter's unfinished restore. Each attempt takes over the values of the one before it.
 * @param open newest first
 * @throws RaftyardError io if the record is damaged
 */
export function unfinishedRestore(open: readonly OpenWork[], datacenter: string): RestoreRecord | undefined {
  const work = open.find(({ operation, scope }) => operation === 'restore' && scope === datacenter);
  if (work === undefined) return undefined;
  try {
    const packed = Buffer.from(z.string().parse(work.values), 'base64');
    return recordSchema.parse(JSON.parse(gunzipSync(packed, { maxOutputLength: MAX_BYTES }).toString()));
  } catch (cause) {
    throw new RaftyardError('io', msg`the record of the unfinished restore is damaged`, {
      cause,
      hint: msg`Abandon that restore first${suggest('abandon')}.`,
    });
  }
}

/** Reads the open records for a preview, from the servers' hosts that answer. The restore reads them again under its locks. */
export function previewOpenWork(topology: Topology, context: HostContext): Promise<readonly OpenWork[]> {
  return withHosts(topology.hosts, context, async (connectionOf) => {
    const hosts = topology.connection === undefined ? [...serverHosts(topology)] : [];
    const read = async (host: string) => readWork(await connectionOf(host), topology.id);
    const copies = await Promise.all(hosts.map((host) => attempt(read(host))));
    return openAmong(copies.flatMap((reading) => visibleIn(reading) ?? []));
  });
}
