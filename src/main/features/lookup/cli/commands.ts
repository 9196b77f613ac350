import { RaftyardError } from '../../../../shared/errors.js';
import { hasDomain, hostNameIn } from '../../../../shared/live/lookup-name.js';
import type { PathOrigin } from '../../../../shared/live/lookup-path.js';
import { msg } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import { durationMs } from '../../../../shared/values/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { lookUpFrom } from '../path/trace.js';
import { type HealthGoal, waitForHealthy } from '../wait.js';
import { lookupLines, waitLines } from './print.js';

export interface LookupCommandOptions extends VaultOptions {
  readonly from?: string;
  readonly node?: string;
  readonly datacenter?: string;
  readonly minHealthy?: number;
  readonly timeout?: string;
}

const MAX_TIMEOUT_MS = 24 * 3_600_000;

/** Returns what to wait for; undefined for a single lookup. @throws RaftyardError usage */
function goalOf({ minHealthy, timeout }: LookupCommandOptions): HealthGoal | undefined {
  if (minHealthy === undefined) {
    if (timeout === undefined) return undefined;
    throw new RaftyardError('usage', msg`--timeout requires --min-healthy`);
  }
  const timeoutMs = durationMs(timeout ?? '1m');
  if (timeoutMs !== undefined && timeoutMs <= MAX_TIMEOUT_MS) return { minHealthy, timeoutMs };
  throw new RaftyardError(
    'usage',
    msg`--timeout must be a duration of up to 24h, such as 30s or 2m, not ${JSON.stringify(timeout)}`,
  );
}

/** Parses `HOST` or `HOST/CONTAINER`. @throws RaftyardError usage */
function originOf({ from, minHealthy }: LookupCommandOptions): PathOrigin | undefined {
  if (from === undefined) return undefined;
  if (minHealthy !== undefined)
    throw new RaftyardError('usage', msg`--from cannot be combined with --min-healthy`);
  const [, host, container] = /^([^/]+)(?:\/([^/]+))?$/.exec(from) ?? [];
  if (host !== undefined) return container === undefined ? { host } : { host, container };
  throw new RaftyardError('usage', msg`--from must be HOST or HOST/CONTAINER, not ${JSON.stringify(from)}`);
}

/**
 * `raftyard lookup FILE NAME`: shows which instances a name resolves to, and why others are left out. Exit code 1 if there are none, or
 * with `--min-healthy`, if there are too few or their number is unknown when the time runs out. With `--from`, also if a hop is broken
 * or could not be tried. Otherwise, also if the name needs DNS and is known to fail there.
 */
export async function lookup(
  app: App,
  file: string,
  written: string,
  options: LookupCommandOptions,
): Promise<number> {
  const name = hostNameIn(written);
  const goal = goalOf(options);
  const from = originOf(options);
  const topology = await loadTopology(file);
  const cluster = await app.cluster();
  const where = { node: nodeMeant(topology, options.node), about: options.datacenter };
  const found = await cluster.open(
    topology,
    (access) => {
      if (goal === undefined) return lookUpFrom(access, written, where, from);
      app.notify(msg`Waiting for healthy instances of ${name}…`);
      return waitForHealthy(access, name, where, goal);
    },
    { signal: app.signal },
  );
  const { wait, dns, http, path, verdict, instances, settings } = found;
  if (app.json) app.result<'lookup'>(found);
  else
    for (const line of wait === undefined ? lookupLines(found, app.style) : waitLines(found, wait, app.style))
      app.out.line(line);
  // A container that keeps restarting is in DNS between its crashes.
  if (verdict?.state === 'down' && !verdict.muted) return EXIT.failed;
  if (dns.verdict?.state === 'failed') return EXIT.failed;
  if (path !== undefined) return path.state === 'ok' ? EXIT.good : EXIT.failed;
  const hasRecords = dns.replies.some(({ answers }) => answers.length > 0);
  const wouldHaveRecords =
    hasDomain(name, settings.domain) && instances.some(({ expectedInDns }) => expectedInDns);
  const answered = hasRecords || wouldHaveRecords || http.answers.length > 0;
  return (wait?.reached ?? answered) ? EXIT.good : EXIT.failed;
}
