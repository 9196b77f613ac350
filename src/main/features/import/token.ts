/** Chooses the ACL token of an import. The one that was typed for the cluster's address goes only to that cluster's members. */
import { msg, type Text } from '../../../shared/text/index.js';
import type { HostConnection } from '../../host/types.js';
import { withToken } from '../../operations/adopt/route.js';
import { settingOf } from '../../probes/agent/agent-config.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { answers, type Found } from './describe.js';

/** The token that was typed for a cluster's address. */
export interface AddressToken {
  readonly cluster: string;
  readonly token: string;
  /** Node IDs of the cluster's members. */
  readonly members: readonly string[];
}

type Examined = Pick<Found, 'agent'>;

/** The API reports the ID only to a token, so it is read from the agent's files. Empty if they cannot be read. */
async function nodeIdOf(connection: HostConnection, running: RunningAgent): Promise<string> {
  const configured = settingOf(running, 'node_id');
  if (typeof configured === 'string' && configured !== '') return configured.toLowerCase();
  if (running.dataDir === undefined) return '';
  const path = `/proc/${running.pid}/root${running.dataDir}/node-id`;
  return (await connection.script('head -c 64 "$1"', [path], { root: 'if-possible' })).stdout.trim();
}

const isDenied = ({ agent }: Examined): boolean => !answers(agent) && agent.denied;
const lacksRights = (found: Examined): boolean =>
  answers(found.agent) ? found.agent.restricted === true : isDenied(found);

export class ImportToken {
  /** What each agent got; null if that was no token, or a rejected one. */
  readonly #used: { readonly token: string | null; readonly typed: boolean }[] = [];

  constructor(readonly address?: AddressToken) {}

  /** The token that the new document's hosts may get without another question; null if there is none. */
  get reusable(): string | null {
    if (this.#used.some(({ token }) => token === null)) return null;
    return (this.#used.find(({ typed }) => typed) ?? this.#used[0])?.token ?? null;
  }

  /** Examines an agent that may receive tokens. Prompts with the reason if the address's token will not do. */
  async examine<T extends Examined>(
    connection: HostConnection,
    running: RunningAgent,
    examine: (connection: HostConnection) => Promise<T>,
  ): Promise<T> {
    if (connection.host.token !== 'prompt') return await examine(connection);
    const ask = async (why?: Text) => (await connection.token?.(why)) ?? null;
    const record = (found: T, token: string | null, typed: boolean): T => {
      this.#used.push({ token: isDenied(found) ? null : token, typed });
      return found;
    };
    const withTyped = async (token: string | null) => record(await examine(connection), token, true);
    if (this.address === undefined) return await withTyped(await ask());
    const { cluster, token, members } = this.address;
    if (!members.includes(await nodeIdOf(connection, running))) {
      const why = msg`The agent on ${connection.host.name} could not be verified as a member of ${cluster}, so it did not get your token. Enter a token to send to these hosts.`;
      return await withTyped(await ask(why));
    }
    const found = await examine(withToken(connection, token));
    const why = msg`The token that you connected with cannot read all settings of ${cluster}. Enter one with agent:read, node:read and operator:read.`;
    const better = lacksRights(found) ? await ask(why) : null;
    return better === null ? record(found, token, false) : await withTyped(better);
  }
}
