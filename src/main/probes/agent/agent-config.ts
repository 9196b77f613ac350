/** Reads the configuration of a running agent from its files and options. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { type AgentOption, hasOfficialEntrypoint, imageFamily } from '../../../shared/consul/index.js';
import { settingsOf } from '../../../shared/consul/option-keys.js';
import { parseConsulFile } from '../../../shared/topology/agent-config/hcl.js';
import { mergedFiles } from '../../../shared/topology/agent-config/import.js';
import {
  type ConfigValue,
  type ConsulConfig,
  isMapping,
} from '../../../shared/topology/agent-config/values.js';
import { show } from '../../../shared/topology/text.js';
import { dockerStatus } from '../../host/docker/errors.js';
import type { HostConnection } from '../../host/types.js';
import type { AgentContainer } from './containers.js';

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

/** Returns a file, or the configuration files of a folder in Consul's order. A link counts as unreadable. */
async function sourcesAt(docker: Docker, id: string, path: string, anyName: boolean): Promise<Source[]> {
  const enough = new AbortController();
  const abortSignal = AbortSignal.any([enough.signal, AbortSignal.timeout(TIMEOUT_MS)]);
  const sources: Source[] = [];
  try {
    const archive = await docker.getContainer(id).getArchive({ path, abortSignal });
    const reader = extract();
    archive.on('error', (error: Error) => reader.destroy(error));
    archive.pipe(reader);
    let bytes = 0;
    for await (const entry of reader) {
      const { name, type, size = 0 } = entry.header;
      bytes += size + 512;
      if (bytes > MAX_BYTES) return [{ name: path }];
      const parts: Buffer[] = [];
      for await (const part of entry) parts.push(part as Buffer);
      if (type === 'directory' || name.split('/').length > 2) continue;
      if (name.includes('/') && !anyName && !/\.(json|hcl)$/.test(name)) continue;
      const text = type === 'file' ? { text: Buffer.concat(parts).toString('utf8') } : {};
      sources.push({ name: posix.join(posix.dirname(path), name), ...text });
    }
    return sources.sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (error) {
    return dockerStatus(error) === 404 ? [] : [{ name: path }];
  } finally {
    enough.abort();
  }
}

/** Returns the folder that the image's entrypoint passes to the agent; that of progrium/consul only if it is the user's. */
export function imageFolder({ image, info }: AgentContainer): string[] {
  if (hasOfficialEntrypoint([info.Config.Entrypoint ?? []].flat())) return ['/consul/config'];
  const { configDir } = imageFamily(image);
  return (info.Mounts ?? []).flatMap(({ Destination }) => (Destination === configDir ? Destination : []));
}

const valuesOf = (options: readonly AgentOption[], ...names: string[]): string[] =>
  options.flatMap(({ name, value }) => (names.includes(name) ? (value ?? []) : []));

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
  const paths = [...imageFolder(container), ...valuesOf(options, 'config-dir', 'config-file')].map((path) =>
    posix.resolve('/', cwd, path),
  );
  const read = (path: string) => sourcesAt(docker, container.id, path, readsAnyName(options));
  const files = (await Promise.all([...new Set(paths)].map(read))).flat();
  // The entrypoint writes the variable into local.json.
  const written = files.some(({ name }) => name.endsWith('/local.json'));
  const variable = { name: 'CONSUL_LOCAL_CONFIG', text: JSON.stringify(container.localConfig) };
  return configurationOf([...(written ? [] : [variable]), ...files], options);
}

/** $1 a file or folder, $2 `any` to ignore extensions. Prints each file's name and content in base64; `-` for what cannot be read. */
const READ = `encoded() { base64 | tr -d '\\n'; }
one() {
  printf '%s ' "$(printf %s "$1" | encoded)"
  if [ -f "$1" ] && [ -r "$1" ]; then encoded < "$1"; echo; else echo -; fi
}
if [ ! -d "$1" ] || [ ! -r "$1" ] || [ ! -x "$1" ]; then one "$1"; exit 0; fi
for file in "$1"/* "$1"/.[!.]*; do
  [ -e "$file" ] || [ -L "$file" ] || continue
  case $2:$file in any:* | *.json | *.hcl) [ -d "$file" ] || one "$file" ;; esac
done`;

async function sourcesOnHost(connection: HostConnection, path: string, anyName: boolean): Promise<Source[]> {
  const { code, stdout, truncated } = await connection.script(READ, [path, anyName ? 'any' : 'known'], {
    root: 'if-possible',
    maxBytes: MAX_BYTES,
  });
  if (code !== 0 || truncated) return [{ name: path }];
  const decoded = (text: string): string => Buffer.from(text, 'base64').toString('utf8');
  return [...stdout.matchAll(/^(\S+) (\S*)$/gm)]
    .map(([, name = '', text = '']) => ({
      name: decoded(name),
      ...(text === '-' ? {} : { text: decoded(text) }),
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the configuration of an agent that runs directly on the host. */
export async function configOfProcess(
  connection: HostConnection,
  options: readonly AgentOption[],
  cwd: string,
): Promise<AgentConfiguration> {
  const paths = valuesOf(options, 'config-dir', 'config-file').map((path) => posix.resolve('/', cwd, path));
  const read = (path: string) => sourcesOnHost(connection, path, readsAnyName(options));
  const files = (await Promise.all(paths.map(read))).flat();
  // A file that is also in a given folder is read twice, and its last place counts.
  const once = files.filter(({ name }, at) => files.findLastIndex((other) => other.name === name) === at);
  return configurationOf(once, options);
}
