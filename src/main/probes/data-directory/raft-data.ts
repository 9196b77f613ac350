/**
 * Reads the data directory of a server that does not answer: its ID in Raft, and whether it has Raft data.
 *
 * A directory is empty only if every file shows that its server never belonged to a cluster with a leader. Such a server is in term 0 or 1,
 * has not voted, has no snapshot, and has at most the bootstrap configuration in its log. The lack of a vote alone proves nothing, because a
 * server that joins a running cluster receives all data without voting.
 * Sources: https://github.com/hashicorp/raft (`BootstrapCluster`), https://github.com/hashicorp/raft-wal (README, "Storage Format Overview")
 */

import type Docker from 'dockerode';
import { imageFamily } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { LOG_FILES } from '../../../shared/desired/log-store.js';
import type { ContainerFacts } from '../../../shared/plan/facts.js';
import { defined } from '../../../shared/values/defined.js';
import { pollUntil } from '../../lib/wait.js';
import { type ArchiveEntry, entriesIn, fileIn } from '../container/file-in.js';

/** After this time the result is unknown: a slow host must not delay preflight. */
const TIMEOUT_MS = 10_000;
/** Docker cannot read a container while it restarts it, which takes only a moment between two crashes. */
const TRY_AGAIN = { everyMs: 200, withinMs: 2000 };

/** What a file shows. `unknown` is for a file that is damaged, or that this code does not understand. */
type Verdict = 'empty' | 'data' | 'unknown';

/** An empty BoltDB file has only a few pages. */
const BOLT_LIMIT = 1024 * 1024;
/** The magic number 0xED0CDAED, which follows the header of the first page. */
const BOLT_MAGIC = { at: 16, hex: 'edda0ced' };

/**
 * BoltDB stores each key directly before its value, uncompressed. Freed pages can keep older values, which are never higher, so a search of
 * the whole file cannot make a store look emptier than it is.
 */
const SIGNS_OF_DATA = [
  /LastVoteTerm/,
  // The term has eight bytes, big-endian in raft.db and little-endian in wal-meta.db.
  /CurrentTerm(?!\x00{7}[\x00\x01]|\x01\x00{7})/,
  // A log entry in raft.db is a MessagePack map with its index.
  /\xa5Index(?!\x01)/,
  // wal-meta.db lists the segments of the log as JSON.
  /"BaseIndex":(?!1\b)/,
];

async function boltVerdict({ size, head }: ArchiveEntry): Promise<Verdict> {
  if (size > BOLT_LIMIT) return 'data';
  if (size === 0) return 'empty';
  const content = await head(size);
  const text = content.toString('latin1');
  if (SIGNS_OF_DATA.some((sign) => sign.test(text))) return 'data';
  return content.toString('hex', BOLT_MAGIC.at, BOLT_MAGIC.at + 4) === BOLT_MAGIC.hex ? 'empty' : 'unknown';
}

/** The segment that begins at index 1. Consul fills a new segment with zeros, by default to 64 MiB. */
const FIRST_SEGMENT = /^raft\/wal\/0{19}1-/;
const SEGMENT = { magic: 0x58eb6b0d, headerBytes: 32, frameBytes: 8, entry: 1, commit: 3 };
/** The bootstrap configuration takes about 100 bytes for each server. */
const SEGMENT_HEAD = 16 * 1024;

async function segmentVerdict({ name, head }: ArchiveEntry): Promise<Verdict> {
  if (!FIRST_SEGMENT.test(name)) return 'data';
  const content = await head(SEGMENT_HEAD);
  const isUnusedFrom = (offset: number): boolean => content.subarray(offset).every((byte) => byte === 0);
  if (isUnusedFrom(0)) return 'empty';
  const { magic, headerBytes, frameBytes, entry, commit } = SEGMENT;
  if (content.length < headerBytes + frameBytes || content.readUInt32LE(0) !== magic) return 'unknown';
  if (content[headerBytes] !== entry) return 'unknown';
  // Each frame is padded to a multiple of its header's size.
  const end = headerBytes + frameBytes + Math.ceil(content.readUInt32LE(headerBytes + 4) / 8) * 8;
  return content[end] === commit && isUnusedFrom(end + frameBytes) ? 'empty' : 'data';
}

/** The entries of an empty `raft` directory, besides its log store. Consul 0.6 and earlier keep their peers in `peers.json`. */
const WITHOUT_DATA = /^raft\/(snapshots\/|wal\/|peers\.info|peers\.json)?$/;

const isSegment = ({ name }: ArchiveEntry): boolean => /^raft\/wal\/.+\.wal$/.test(name);

async function entryVerdict(entry: ArchiveEntry): Promise<Verdict> {
  const { name, type } = entry;
  if (WITHOUT_DATA.test(name)) return 'empty';
  if (name.startsWith('raft/snapshots/')) return 'data';
  if (type !== 'file') return 'unknown';
  if (isSegment(entry)) return await segmentVerdict(entry);
  return Object.values<string>(LOG_FILES).includes(name) ? await boltVerdict(entry) : 'unknown';
}

async function directoryVerdict(
  docker: Docker,
  { id, image }: Pick<ContainerFacts, 'id' | 'image'>,
): Promise<Verdict> {
  const { dataDir } = imageFamily(image);
  const read = (path: string) => entriesIn(docker, { id, path: `${dataDir}/${path}`, timeoutMs: TIMEOUT_MS });
  const verdicts: Verdict[] = [];
  let hasSegment = false;
  for await (const entry of read('raft')) {
    verdicts.push(await entryVerdict(entry));
    hasSegment = isSegment(entry);
    // The rest of a segment is not transferred. Only wal-meta.db and further segments, which that file lists, come after it.
    if (hasSegment || verdicts.includes('data')) break;
  }
  // Docker locks a container during a transfer, so this one cannot begin before the first has ended.
  if (hasSegment && !verdicts.includes('data'))
    for await (const meta of read(LOG_FILES.wal)) {
      verdicts.push(meta.type === 'file' ? await boltVerdict(meta) : 'unknown');
      break;
    }
  // Docker gives the same status for a missing directory and for a container that was just removed.
  if (verdicts.length === 0)
    await docker
      .getContainer(id)
      .infoArchive({ path: dataDir, abortSignal: AbortSignal.timeout(TIMEOUT_MS) });
  return verdicts.includes('data') ? 'data' : verdicts.includes('unknown') ? 'unknown' : 'empty';
}

/** Returns whether a container's server has Raft data; undefined if its files prove neither answer, or cannot be read. */
export async function raftDataIn(
  docker: Docker,
  container: Pick<ContainerFacts, 'id' | 'image' | 'labels'>,
): Promise<boolean | undefined> {
  const verdict = await pollUntil(
    TRY_AGAIN,
    () => directoryVerdict(docker, container).catch(() => undefined),
    (found) => found !== undefined,
  );
  if (verdict === 'data') return true;
  // Someone else's container may be configured to keep its data in another directory.
  return verdict === 'empty' && CLUSTER_LABEL in container.labels ? false : undefined;
}

/** A UUID, which Consul creates with the data: https://developer.hashicorp.com/consul/commands/agent#_node_id */
const NODE_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Parses the file `node-id`; undefined if it is damaged. */
export const parseNodeId = (text: string): string | undefined => NODE_ID.exec(text.trim())?.[0].toLowerCase();

/** Returns the ID that a container's data gives to its server; undefined if unknown. */
export async function nodeIdIn(
  docker: Docker,
  { id, image }: Pick<ContainerFacts, 'id' | 'image'>,
): Promise<string | undefined> {
  const path = `${imageFamily(image).dataDir}/node-id`;
  const file = await fileIn(docker, { id, path, limit: 1024, timeoutMs: TIMEOUT_MS }).catch(() => null);
  return parseNodeId(String(file));
}

/** Returns whether a container's next start would replace its voters with those in `raft/peers.json`. @throws Docker's errors */
export async function peerListIn(
  docker: Docker,
  { id, image }: Pick<ContainerFacts, 'id' | 'image'>,
): Promise<boolean> {
  const exists = async (name: string): Promise<boolean> => {
    const path = `${imageFamily(image).dataDir}/raft/${name}`;
    return (await fileIn(docker, { id, path, limit: 64 * 1024, timeoutMs: TIMEOUT_MS })) !== null;
  };
  // Without peers.info, the list is the ordinary one of Consul 0.6, which later versions delete unread.
  return (await exists('peers.json')) && (await exists('peers.info'));
}

/** Returns the containers with `hasRaftData`, `nodeId` and `hasPeerList` set where they are known. */
export async function withRaftData(
  docker: Docker,
  containers: readonly ContainerFacts[],
): Promise<readonly ContainerFacts[]> {
  return await Promise.all(
    containers.map(async (container) => {
      const [hasRaftData, nodeId, hasPeerList] = await Promise.all([
        raftDataIn(docker, container),
        nodeIdIn(docker, container),
        peerListIn(docker, container).catch(() => undefined),
      ]);
      return { ...container, ...defined({ hasRaftData, nodeId, hasPeerList }) };
    }),
  );
}
