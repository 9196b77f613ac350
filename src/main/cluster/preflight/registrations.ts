/** Reads the tokens of an agent's services and checks from its files, because no API reports them. They must never become facts. */
import { z } from 'zod';
import { imageFamily } from '../../../shared/consul/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { ContainerFacts } from '../../../shared/plan/facts.js';
import { msg } from '../../../shared/text/index.js';
import { parseConsulFile } from '../../../shared/topology/agent-config/hcl.js';
import { mergedFiles } from '../../../shared/topology/agent-config/import.js';
import { type ConsulConfig, isMapping } from '../../../shared/topology/agent-config/values.js';
import { runInContainer } from '../../consul/exec-http.js';
import type { HostConnection } from '../../host/types.js';
import { jsonAs } from '../../lib/json.js';

const END = 'end';

/** Arguments: a directory, and patterns of files in it. */
const PRINT = `cd "$1" || exit; for file in $2; do [ ! -f "$file" ] || { cat "$file" || [ ! -e "$file" ] || exit; printf '\\0'; }; done; printf ${END}`;

interface Source {
  readonly connection: HostConnection;
  /** Must be running. */
  readonly container: Pick<ContainerFacts, 'id' | 'image'>;
  readonly signal?: AbortSignal | undefined;
}

async function filesIn(
  { connection, container, signal }: Source,
  directory: string,
  patterns: string,
): Promise<string[]> {
  const argv = ['sh', '-c', PRINT, 'sh', directory, patterns];
  const files = (await runInContainer(connection, container.id, argv, signal)).stdout.split('\0');
  if (files.pop() !== END) throw new RaftyardError('io', msg`cannot read ${directory}`);
  return files;
}

const Token = z.string().default('');
const savedService = z
  .object({ Token, Service: z.object({ ID: z.string(), Service: z.string() }) })
  .transform(({ Token: token, Service }) => ({ token, id: Service.ID, service: Service.Service }));
const savedCheck = z
  .object({ Token, Check: z.object({ CheckID: z.string() }) })
  .transform(({ Token: token, Check }) => ({ token, id: Check.CheckID }));
export type SavedService = z.output<typeof savedService>;

/** Returns what was registered through the API. Like the agent, it ignores damaged files. @throws RaftyardError io, and Docker's errors */
export async function savedRegistrations(source: Source) {
  const files = await filesIn(source, imageFamily(source.container.image).dataDir, 'services/* checks/*');
  return {
    services: files.flatMap((file) => jsonAs(savedService, file) ?? []),
    checks: files.flatMap((file) => jsonAs(savedCheck, file) ?? []),
  };
}

/** Returns the merged files of a configuration directory. @throws RaftyardError io, and Docker's errors */
export async function configIn(source: Source, directory: string): Promise<ConsulConfig> {
  const files = (await filesIn(source, directory, '*.hcl *.json')).map((text) => parseConsulFile(text));
  if (!files.every(isMapping)) throw new RaftyardError('io', msg`cannot read ${directory}`);
  return mergedFiles(files);
}
