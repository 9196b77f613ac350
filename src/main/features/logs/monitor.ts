/** Follows an agent's log through its API: https://developer.hashicorp.com/consul/api-docs/agent#stream-logs */
import { RaftyardError } from '../../../shared/errors.js';
import type { LogLine } from '../../../shared/ipc/types.js';
import { DENIED } from '../../../shared/live/access.js';
import { consulApi } from '../../consul/client.js';
import { isDenied } from '../../consul/reading.js';
import { selfIfAllowed, unavailableError } from '../../engine/access/connected-agent.js';
import { chunksOf } from '../../host/docker/stream.js';
import { answerLost } from '../../host/ssh/agent.js';
import type { HostConnection } from '../../host/types.js';
import { LogSplitter } from './log-lines.js';

/** Passes on new lines until the stream ends. @throws RaftyardError blocked, consul-api, and connection errors */
export async function monitorAgent(
  link: HostConnection,
  signal: AbortSignal | undefined,
  onLine: (line: LogLine) => void,
): Promise<void> {
  const api = consulApi(link, { signal });
  // The splitter takes a leading time for Docker's, but here it is part of the agent's line.
  const lines = new LogSplitter(true, ({ at, text, ...line }) =>
    onLine({ ...line, at: new Date().toISOString(), text: at === '' ? text : `${at} ${text}` }),
  );
  try {
    for await (const chunk of chunksOf(await api.monitor(), { from: 'Consul', signal })) lines.take(chunk);
    lines.end();
  } catch (cause) {
    // An unknown token is denied as well; this request names that.
    if (isDenied(cause) && (await selfIfAllowed(api)) === null) throw unavailableError(DENIED.logs);
    throw cause instanceof RaftyardError ? cause : answerLost(link.host.name, cause);
  }
}
