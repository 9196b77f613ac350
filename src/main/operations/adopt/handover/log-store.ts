/** Finds a server's Raft log by its files, as Consul does, and keeps an agent from starting without it. */
import { posix } from 'node:path';
import { backendIn, LOG_FILES, readsWal } from '../../../../shared/desired/log-store.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { msg } from '../../../../shared/text/index.js';
import type { Site } from '../../../engine/state/adoption-record.js';
import type { HostConnection } from '../../../host/types.js';
import type { RunningAgent } from '../../../probes/agent/discovery.js';
import { DATA_ENTRIES, runStep } from './host/steps.js';
import { impossible, Refusal } from './refusal.js';

const { boltdb: BOLT, wal: WAL } = LOG_FILES;

/** Argument: the data directory. */
const INSPECT = `set -e
cd -- "$1"
if [ -e ${BOLT} ]; then echo boltdb; elif [ -e ${WAL} ]; then echo wal; fi
[ ! -e raft/peers.json ] || echo peers
for entry in ${BOLT} raft/wal raft/snapshots; do [ ! -L "$entry" ] || echo "link $entry"; done
`;

/** @param dataDir as the agent sees it @throws Refusal if a container has a part of its data elsewhere, which the copy would lack */
export function refuseSplitData(mountPoints: readonly string[], dataDir: string): void {
  const entries = DATA_ENTRIES.split(' ').filter((entry) => entry !== 'node-id');
  const apart = mountPoints.filter((path) =>
    entries.includes(posix.relative(dataDir, path).split('/')[0] ?? ''),
  );
  if (apart.length > 0)
    throw new Refusal(
      msg`a part of its data is mounted separately, and would not be copied: ${apart}`,
      MOVE_INTO_DATA,
    );
}

const MOVE_INTO_DATA = msg`Stop the agent, move these files into its data directory, and start it again.`;

/**
 * Returns the store that a running server has its log in.
 * @throws Refusal if the new agent would not continue this log, or the old one after going back; RaftyardError command-failed
 */
export async function logStoreOf(
  connection: Pick<HostConnection, 'script'>,
  { config, version, dataDir }: Pick<RunningAgent, 'config'> & Record<'version' | 'dataDir', string>,
): Promise<keyof typeof LOG_FILES> {
  const { code, stdout, stderr } = await connection.script(INSPECT, [dataDir], { root: true });
  if (code !== 0)
    throw new RaftyardError(
      'command-failed',
      msg`cannot inspect the Raft log in ${dataDir}: ${stderr.trim()}`,
    );
  const lines = stdout.split('\n');
  const links = lines.flatMap((line) => /^link (.+)/.exec(line)?.[1] ?? []);
  if (links.length > 0)
    throw new Refusal(
      msg`its Raft data is behind symbolic links, which a container cannot follow: ${links}`,
      MOVE_INTO_DATA,
    );
  if (lines.includes('peers'))
    throw new Refusal(
      msg`${`${dataDir}/raft/peers.json`} would replace its list of servers at the next start`,
      msg`Finish that recovery, or remove the file.`,
    );
  if (lines.includes('boltdb')) return 'boltdb';
  if (!lines.includes('wal')) throw impossible(msg`its Raft log is not in ${dataDir} on the host`);
  if (readsWal(version, backendIn(config))) return 'wal';
  throw new Refusal(
    msg`its Raft log is in raft/wal, which Consul ${version} would ignore with the agent’s current configuration`,
    msg`Do not restart the agent. Save a snapshot, and set raft_logstore.backend to wal in its configuration; that needs Consul 1.15 or later.`,
  );
}

/** Returns a text that changes when Consul begins a new log in a data directory; empty if it has none. */
export const logIdentity = (site: Site, directory: string): Promise<string> =>
  runStep(site, ['identify_log', directory], msg`cannot find the Raft log of ${site.record.agent.node}`);

const inOldData = (site: Site, step: 'block_bolt' | 'unblock_bolt'): Promise<string> =>
  runStep(
    site,
    [step, site.record.agent.dataDir],
    msg`cannot find the Raft log of ${site.record.agent.node}`,
  );

/**
 * Keeps the old agent from ignoring a WAL: its files may have changed since the adoption. `raft.db` becomes a dangling link, which an agent
 * that selects the WAL takes for a missing file. Any other fails to open it, and exits before it can vote.
 * @returns whether the log is a WAL
 */
export const blockBoltDb = async (site: Site): Promise<boolean> =>
  site.record.agent.server && (await inOldData(site, 'block_bolt')) === 'blocked';

export async function unblockBoltDb(site: Site): Promise<void> {
  if (site.record.agent.server) await inOldData(site, 'unblock_bolt');
}
