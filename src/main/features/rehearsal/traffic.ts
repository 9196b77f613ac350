/**
 * Generates read and write traffic on a twin cluster. Never use it on a real cluster: it leaves its keys behind, and sends its token to
 * every host.
 */
import { randomUUID } from 'node:crypto';
import type { Traffic } from '../../../shared/run/rehearsal.js';
import type { Topology } from '../../../shared/topology/types.js';
import type { TokenSource } from '../../consul/authorised.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { type HostContext, withHosts } from '../../host/with-host.js';
import { pause, pollUntil } from '../../lib/wait.js';

const EVERY_MS = 50;
const PATIENCE_MS = 2000;
const FINAL_REQUEST_MS = 30_000;

/**
 * Runs `work` while a writer and a reader query the leader, each through one agent and failing over to the next. @throws errors of `work`,
 * and of connecting
 */
export function underTraffic<T>(
  { hosts, datacenters }: Topology,
  context: HostContext,
  token: TokenSource,
  work: () => Promise<T>,
): Promise<[T, Traffic]> {
  return withHosts(hosts, context, async (connect) => {
    const agents = await Promise.all(
      hosts.map(async ({ name }) => consulApi(await connect(name), { token, timeoutMs: PATIENCE_MS })),
    );
    const leader = { datacenter: datacenters[0]?.name ?? '' };
    const folder = `raftyard/rehearsal/${randomUUID()}/`;
    const acknowledged: string[] = [];
    let going = true;
    const longestPause = async (ask: (api: ConsulApi) => Promise<unknown>): Promise<number> => {
      let [longest, last] = [0, performance.now()];
      while (going)
        for (const api of agents)
          for (let answers = true; going && answers; await pause(EVERY_MS)) {
            answers = await ask(api).then(
              () => true,
              () => false,
            );
            longest = Math.max(longest, performance.now() - last);
            if (answers) last = performance.now();
          }
      return Math.round(longest);
    };
    let writable = false;
    const waiting = { everyMs: EVERY_MS, withinMs: FINAL_REQUEST_MS, signal: context.signal };
    const afterNextWrite = async (result: T): Promise<T> => {
      const { length } = acknowledged;
      writable = await pollUntil(waiting, async () => acknowledged.length > length, Boolean);
      return result;
    };
    const [writePauseMs, readPauseMs, result] = await Promise.all([
      longestPause(async (api) => {
        const key = `${folder}${randomUUID()}`;
        if (await api.kvCommit([{ key, before: null, after: { base64: '', flags: '0' } }]))
          acknowledged.push(key);
      }),
      longestPause((api) => api.kvRead(acknowledged.at(-1) ?? folder, leader)),
      work()
        .then(afterNextWrite)
        .finally(() => {
          going = false;
        }),
    ]);
    const kept = await pollUntil(
      waiting,
      // Query every responding agent: they might follow different leaders.
      async () =>
        (await Promise.allSettled(agents.map((api) => api.kvKeys(folder, leader)))).flatMap((one) =>
          one.status === 'fulfilled' ? new Set(one.value) : [],
        ),
      (answers) => answers.length > 0,
    );
    return [
      result,
      {
        writePauseMs,
        readPauseMs,
        written: acknowledged.length,
        lost:
          writable && kept.length > 0
            ? acknowledged.filter((key) => !kept.every((keys) => keys.has(key))).length
            : null,
      },
    ];
  });
}
