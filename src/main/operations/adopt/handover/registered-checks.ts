/** The definitions of the checks that applications registered through the API. Only an agent's data has them. Source: Consul's agent/agent.go */
import { z } from 'zod';
import { msg } from '../../../../shared/text/index.js';
import { runOn, type Site } from '../../../engine/state/adoption-record.js';
import { jsonAs } from '../../../lib/json.js';
import { type EffectiveSettings, valuesOf } from './effective-settings.js';

/** Argument: the data directory. Prints one line for each check; its ACL token stays on the host. */
const READ = `find "$1/checks/" -maxdepth 1 -type f -exec grep -hs '' {} + 2>/dev/null | sed 's/,"Token":"[^"]*"//'`;

const persisted = z.object({
  Check: z.object({ CheckID: z.string(), Name: z.string(), ServiceID: z.string() }),
  ChkType: z.record(z.string(), z.unknown()),
});

/**
 * Returns them by `registered:ID`.
 * @param running IDs of the checks that the agent reports
 */
export async function registeredChecks(
  site: Site,
  dataDir: string,
  running: readonly string[],
): Promise<EffectiveSettings> {
  const lines = await runOn(site, READ, [dataDir], msg`cannot read the registered checks`);
  return Object.fromEntries(
    lines.split('\n').flatMap((line) => {
      // Consul skips a damaged file too.
      const found = jsonAs(persisted, line);
      if (found === undefined) return [];
      const { CheckID: id, ...check } = found.Check;
      // The initial status, and what a proxy sets while it exposes the check.
      const { CheckID: _id, Status: _status, ProxyHTTP: _http, ProxyGRPC: _grpc, ...type } = found.ChkType;
      return [[`registered:${id}`, valuesOf({ ...type, ...check, Running: running.includes(id) })]];
    }),
  );
}
