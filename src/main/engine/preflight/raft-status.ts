/** Reads what a server that rejects this computer's token still shows of Raft. */
import type { RaftStatus } from '../../../shared/plan/facts.js';
import { defined } from '../../../shared/values/defined.js';
import { type ConsulApiOptions, consulApi } from '../../consul/client.js';
import type { HostConnection } from '../../host/types.js';
import { type Polling, pollUntil } from '../../lib/wait.js';
import { logOf } from '../../probes/container/log.js';
import { readLeader } from '../../probes/raft.js';

/** In every election, a candidate logs each voter that it cannot reach. */
const VOTER = /\{Voter ([\da-f-]{36}) ([^\s}]+)\}/g;
const LOG_LINES = 300;

/**
 * @param election how long to wait for a leader
 * @throws RaftyardError consul-api, and errors of the connection
 */
export async function readRaftStatus(
  connection: HostConnection,
  options: ConsulApiOptions & { readonly container: string },
  election: Polling,
): Promise<RaftStatus> {
  const api = consulApi(connection, { ...options, anonymous: true });
  const [leader, peers] = await pollUntil(
    election,
    () => Promise.all([readLeader(api), api.peers()]),
    ([led, known]) => led !== '' || known.length === 0,
  );
  const log =
    leader === '' ? await logOf((await connection.docker()).getContainer(options.container), LOG_LINES) : '';
  const ids = new Map([...log.matchAll(VOTER)].map(([, id, address]) => [address, id]));
  return { leader, voters: peers.map((address) => ({ address, ...defined({ id: ids.get(address) }) })) };
}
