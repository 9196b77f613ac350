/** Reads a server's Raft state with `consul info`, because the API does not report it before 0.7. */
import { measuredMs } from '../../shared/values/index.js';
import type { HostConnection } from '../host/types.js';
import { runInContainer } from './exec-http.js';
import type { Self } from './self.js';

const TIMEOUT_MS = 10_000;

/** Parses the `raft` block of `consul info`; null if there is none, as on clients. */
export function parseRaftInfo(text: string): Self['raft'] {
  const [, block = ''] = /^raft:\r?\n((?:[ \t]+.*(?:\r?\n|$))+)/m.exec(text) ?? [];
  const values = new Map(
    block.split('\n').map((line) => {
      const at = line.indexOf('=');
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()] as const;
    }),
  );
  const index = (name: string): number | null =>
    /^\d+$/.test(values.get(name) ?? '') ? Number(values.get(name)) : null;
  const [lastIndex, appliedIndex] = [index('last_log_index'), index('applied_index')];
  if (lastIndex === null || appliedIndex === null) return null;
  return {
    lastContactMs: measuredMs(values.get('last_contact') ?? ''),
    lastIndex,
    appliedIndex,
    commitIndex: index('commit_index'),
    term: index('term'),
    lastLogTerm: index('last_log_term'),
    snapshotIndex: index('last_snapshot_index'),
    snapshotTerm: index('last_snapshot_term'),
  };
}

/**
 * Returns the Raft state from `consul info` in a server's container; null if it is not available.
 * Source: https://developer.hashicorp.com/consul/commands/info
 */
export async function raftInfo(connection: HostConnection, container: string): Promise<Self['raft']> {
  try {
    const { stdout } = await runInContainer(
      connection,
      container,
      ['consul', 'info'],
      AbortSignal.timeout(TIMEOUT_MS),
    );
    return parseRaftInfo(stdout);
  } catch {
    // The image may not have `consul` in its PATH, or the agent may not answer.
    return null;
  }
}
