/** Reads the configuration of a running agent from its files and options. */

import { posix } from 'node:path';
import type Docker from 'dockerode';
import { type AgentOption, hasOfficialEntrypoint, imageFamily } from '../../../shared/consul/index.js';
import { settingsOf } from '../../../shared/consul/option-keys.js';
import { parseConsulFile } from '../../../shared/topology/agent-config/hcl.js';
import { mergedFiles } from '../../../shared/topology/agent-config/import.js';
import {
  type ConfigValue,
  type ConsulConfig,
  isMapping,
} from '../../../shared/topology/agent-config/values.js';
import { writtenAt } from '../../../shared/topology/lenient.js';
import { show } from '../../../shared/topology/text.js';
import type { HostConnection } from '../../host/types.js';
import { entriesIn } from '../container/file-in.js';
import { IMAGE_CONFIG } from '../container/mounts.js';
import { readHostFiles } from '../host-files.js';
import type { AgentContainer } from './containers.js';
import { configPaths, valuesOf } from './options.js';

/** Docker sends a folder with everything below it, which may be a data directory. */
const MAX_BYTES = 16 * 1024 * 1024;
const TIMEOUT_MS = 20_000;

interface Source {
  readonly name: string;
  /** Absent if it cannot be read. */
  readonly text?: string;
}

export interface AgentConfiguration {
  /** In the order in which the agent reads them, by absolute path; also `-hcl` and `CONSUL_LOCAL_CONFIG`. As they are now, not at its start. */
  readonly files: readonly { readonly name: string; readonly config: ConsulConfig }[];
  /** Files and options, merged as in Consul. Every `service` is in `services`, and every `check` in `checks`. */
  readonly config: ConsulConfig;
  /** Files and folders that could not be read. */
  readonly unread: readonly string[];
}

/** Returns the value of the first of these dotted keys that is set. */
export const settingOf = ({ config }: Pick<AgentConfiguration, 'config'>, ...keys: string[]): unknown =>
  keys.map((key) => writtenAt(config, key.split('.'))).find((value) => value !== undefined);

const byName = (a: Source, b: Source): number => (a.name < b.name ? -1 : 1);

/** Returns a file, or the configuration files of a folder in Consul's order. A link counts as unreadable. */
async function sourcesAt(docker: Docker, id: string, path: string, anyName: boolean): Promise<Source[]> {
  const sources: Source[] = [];
  let bytes = 0;
  try {
    for await (const { name, type, size, head } of entriesIn(docker, { id, path, timeoutMs: TIMEOUT_MS })) {
      bytes += size + 512;
      if (bytes > MAX_BYTES) return [{ name: path }];
      if (type === 'directory' || name.split('/').length > 2) continue;
      if (name.includes('/') && !anyName && !/\.(json|hcl)$/.test(name)) continue;
      const text = type === 'file' ? { text: (await head(size)).toString('utf8') } : {};
      sources.push({ name: posix.join(posix.dirname(path), name), ...text });
    }
    return sources.sort(byName);
  } catch {
    return [{ name: path }];
  }
}

/** Returns the folder that the image's entrypoint passes to the agent; that of progrium/consul only if it is the user's. */
export function imageFolder({ image, info }: AgentContainer): string[] {
  if (hasOfficialEntrypoint([info.Config.Entrypoint ?? []].flat())) return [IMAGE_CONFIG];
  const { configDir } = imageFamily(image);
  return (info.Mounts ?? []).flatMap(({ Destination }) => (Destination === configDir ? Destination : []));
}

/** With `-config-format`, Consul reads every file, whatever its extension. */
const readsAnyName = (options: readonly AgentOption[]): boolean =>
  valuesOf(options, 'config-format').length > 0;

/** Consul reads options with lists first, then files, the other options, and `-hcl`. Source: Consul's agent/config/builder.go */
export function configurationOf(
  sources: readonly Source[],
  options: readonly AgentOption[],
): AgentConfiguration {
  const parserOf = (name: string) =>
    (valuesOf(options, 'config-format').at(-1) ?? name).endsWith('hcl') ? 'hcl' : 'json';
  const parsed = [...sources, ...valuesOf(options, 'hcl').map((text) => ({ name: '-hcl', text }))].map(
    ({ name, text }) => ({
      name,
      config: text === undefined ? undefined : parseConsulFile(text, parserOf(name)),
    }),
  );
  const files = parsed.flatMap(({ name, config }) => (isMapping(config) ? [{ name, config }] : []));
  const ofOptions = (lists: boolean): ConsulConfig[] =>
    settingsOf(options)
      .settings.filter(({ value }) => Array.isArray(value) === lists)
      .map(({ path, value }) => path.reduceRight<ConfigValue>((inner, key) => ({ [key]: inner }), value))
      .filter(isMapping);
  const ofFiles = (inline: boolean): ConsulConfig[] =>
    files.filter(({ name }) => (name === '-hcl') === inline).map(({ config }) => config);
  return {
    files,
    config: mergedFiles([
      ...ofOptions(true),
      ...ofFiles(false),
      ...ofOptions(false),
      ...valuesOf(options, 'encrypt').map((encrypt) => ({ encrypt })),
      ...ofFiles(true),
    ]),
    unread: parsed.flatMap(({ name, config }) => (isMapping(config) ? [] : show(name))),
  };
}

/** Returns the configuration of an agent in a container. */
export async function configOfContainer(
  docker: Docker,
  container: AgentContainer,
  options: readonly AgentOption[],
  cwd: string,
): Promise<AgentConfiguration> {
  const paths = [...imageFolder(container), ...configPaths(options)].map((path) =>
    posix.resolve('/', cwd, path),
  );
  const read = (path: string) => sourcesAt(docker, container.id, path, readsAnyName(options));
  const files = (await Promise.all([...new Set(paths)].map(read))).flat();
  // The entrypoint writes the variable into local.json.
  const written = files.some(({ name }) => name.endsWith('/local.json'));
  const variable = { name: 'CONSUL_LOCAL_CONFIG', text: JSON.stringify(container.localConfig) };
  return configurationOf([...(written ? [] : [variable]), ...files], options);
}

async function sourcesOnHost(connection: HostConnection, path: string, anyName: boolean): Promise<Source[]> {
  const found = await readHostFiles(
    async (script, args) =>
      (await connection.script(script, args, { root: 'if-possible', maxBytes: MAX_BYTES })).stdout,
    anyName ? { anyName: [path] } : { config: [path] },
  );
  return found?.files.toSorted(byName) ?? [{ name: path }];
}

/** Returns the configuration of an agent that runs directly on the host. */
export async function configOfProcess(
  connection: HostConnection,
  options: readonly AgentOption[],
  cwd: string,
): Promise<AgentConfiguration> {
  const paths = configPaths(options).map((path) => posix.resolve('/', cwd, path));
  const read = (path: string) => sourcesOnHost(connection, path, readsAnyName(options));
  const files = (await Promise.all(paths.map(read))).flat();
  // A file that is also in a given folder is read twice, and its last place counts.
  const once = files.filter(({ name }, at) => files.findLastIndex((other) => other.name === name) === at);
  return configurationOf(once, options);
}
