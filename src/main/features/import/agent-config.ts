/** Reads the configuration of a running agent from its container, for import. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { hasOfficialEntrypoint, imageFamily } from '../../../shared/consul/index.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { parseConsulFile } from '../../../shared/topology/agent-config/hcl.js';
import { type CarriedConfig, carriedConfig } from '../../../shared/topology/agent-config/import.js';
import { isMapping } from '../../../shared/topology/agent-config/values.js';
import { show } from '../../../shared/topology/text.js';
import { dockerStatus } from '../../host/docker/errors.js';
import type { AgentContainer } from './containers.js';

/** Docker sends a folder with everything below it, which may be a data directory. */
const MAX_BYTES = 16 * 1024 * 1024;
const TIMEOUT_MS = 20_000;
/** Files whose settings are derived from other document keys. */
const RAFTYARDS = /\/(raftyard|secret|services)\.json$/;

interface Source {
  readonly name: string;
  /** Absent if it cannot be read. */
  readonly text?: string;
}

export interface ImportedConfig extends CarriedConfig {
  /** Files and folders that could not be read. */
  readonly unread: readonly string[];
}

/** Returns a file, or the configuration files of a folder in Consul's order. A link counts as unreadable. */
async function sourcesAt(docker: Docker, id: string, path: string): Promise<Source[]> {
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
      if (type === 'directory' || !/^[^/]+$|^[^/]+\/[^/]+\.(json|hcl)$/.test(name)) continue;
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
function imageFolder({ image, info }: AgentContainer): string[] {
  if (hasOfficialEntrypoint([info.Config.Entrypoint ?? []].flat())) return ['/consul/config'];
  const { configDir } = imageFamily(image);
  return (info.Mounts ?? []).flatMap(({ Destination }) => (Destination === configDir ? Destination : []));
}

/**
 * Returns the part of an agent's files, CONSUL_LOCAL_CONFIG and `-hcl` options that a document can represent. Secrets never leave this
 * function.
 */
export async function importConfig(docker: Docker, container: AgentContainer): Promise<ImportedConfig> {
  const { id, info, options, localConfig } = container;
  const valuesOf = (...names: string[]): string[] =>
    options.flatMap(({ name, value }) => (names.includes(name) ? (value ?? []) : []));
  const paths = [...imageFolder(container), ...valuesOf('config-dir', 'config-file')].map((path) =>
    posix.resolve('/', info.Config.WorkingDir ?? '', path),
  );
  const files = (await Promise.all([...new Set(paths)].map((path) => sourcesAt(docker, id, path)))).flat();
  const ours = info.Config.Labels?.[CLUSTER_LABEL] !== undefined;
  // The entrypoint writes the variable into local.json.
  const written = files.some(({ name }) => name.endsWith('/local.json'));
  const parsed = [
    ...(written ? [] : [{ name: 'CONSUL_LOCAL_CONFIG', text: JSON.stringify(localConfig) }]),
    ...files.filter(({ name }) => !(ours && RAFTYARDS.test(name))),
    ...(ours ? [] : valuesOf('hcl')).map((text) => ({ name: '-hcl', text })),
  ].map(({ name, text }) => ({ name, value: text === undefined ? undefined : parseConsulFile(text) }));
  return {
    ...carriedConfig(parsed.map(({ value }) => value).filter(isMapping)),
    unread: parsed.flatMap(({ name, value }) => (isMapping(value) ? [] : show(name))),
  };
}
