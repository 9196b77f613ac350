/** Finds changes to the files that an agent read before its adoption. */

import { parseAgentCommand } from '../../../shared/consul/index.js';
import { parent, secretDirectory, tlsPaths } from '../../../shared/desired/index.js';
import {
  entriesInDocument,
  type IgnoredChange,
  ignoredChanges,
} from '../../../shared/plan/adopted/old-files.js';
import type { Origin } from '../../../shared/plan/adopted/types.js';
import { complete, type Reading, unavailable } from '../../../shared/reading.js';
import { msg } from '../../../shared/text/index.js';
import type { Node, Topology } from '../../../shared/topology/types.js';
import { orNull } from '../../host/docker/errors.js';
import { type Sections, sections } from '../../host/script-sections.js';
import type { HostConnection } from '../../host/types.js';
import { agentOptionsOf } from '../../probes/agent/options.js';
import { unitCommand } from '../../probes/agent/unit-command.js';
import { configPlaces } from '../../probes/container/mounts.js';
import { decoded } from '../../probes/host-files.js';
import { readFiles } from '../../probes/old-files.js';
import { scriptRunner } from '../../probes/unprompted.js';
import { directoryOf, stored } from '../state/adoption-record.js';

const RECORD = `[ -d "$1" ] || exit 0
cd -- "$1" 2>/dev/null || { echo file=unreadable; exit 0; }
for name in record.json cmdline cwd; do [ ! -f $name ] || echo "$name=$(base64 <$name | tr -d '\\n')"; done
echo "since=$(stat -c %Y record.json)"
for name in seen-*; do echo "seen=$1/$name"; done`;

/** Returns the configuration paths of an agent whose record, from an earlier release, does not list them. */
async function placesOfOrigin(
  connection: HostConnection,
  origin: Origin,
  saved: Sections,
): Promise<string[]> {
  const ofCommand = (argv: readonly string[], cwd: string) =>
    configPlaces(parseAgentCommand(argv.slice(1)), cwd);
  if (origin.form === 'process')
    return ofCommand(decoded(saved.get('cmdline')?.[0]).split('\0'), decoded(saved.get('cwd')?.[0]).trim());
  if (origin.form === 'container') {
    const info = await orNull((await connection.docker()).getContainer(origin.id).inspect());
    return info === null ? [] : configPlaces(agentOptionsOf(info), info.Config.WorkingDir, info);
  }
  const { stdout } = await connection.exec([
    'systemctl',
    'show',
    '-p',
    'ExecStart,WorkingDirectory',
    '--',
    origin.unit,
  ]);
  const line = /argv\[\]=(.*?) ; /.exec(stdout)?.[1] ?? '';
  if (line.includes('$')) {
    // This adds no password prompt: reading the record took root too.
    const command = await unitCommand(connection, origin.unit);
    if (command !== undefined) return ofCommand(command.argv, command.cwd);
  }
  return ofCommand(line.split(' '), /^WorkingDirectory=(\/.*)$/m.exec(stdout)?.[1] ?? '/');
}

/**
 * Returns no changes for a node that was not adopted.
 * @param run runs a script; by default, without asking for a password
 * @throws RaftyardError command-failed, and errors of the connection
 */
export async function readIgnoredChanges(
  connection: HostConnection,
  topology: Topology,
  node: Node,
  run = scriptRunner(connection),
): Promise<Reading<readonly IgnoredChange[]>> {
  const home = directoryOf(topology.id);
  const saved = sections(await run(RECORD, [home]));
  if (saved.has('file'))
    return unavailable({
      cause: 'no-access',
      reason: msg`reading them needs root, or sudo without a password`,
    });
  const text = saved.get('record.json')?.[0];
  if (text === undefined) return complete([]);
  const { stage, record } = stored.parse(JSON.parse(decoded(text)));
  if (stage !== 'adopted') return complete([]);
  const { oldFiles, origin } = record.agent;
  const config = oldFiles?.config ?? (await placesOfOrigin(connection, origin, saved));
  const stillRead: unknown[] = Object.values(connection.host.runtime?.tls ?? {});
  const certificates = (oldFiles?.certificates ?? []).filter((path) => !stillRead.includes(path));
  const replacement = `${topology.workdir}/config`;
  const own = tlsPaths(secretDirectory(topology.workdir));
  const { existing, files } = await readFiles(run, {
    config: [...config, replacement],
    certificates: [...certificates, own.ca, own.certificate],
  });
  const isNew = ({ path }: { path: string }): boolean => [replacement, parent(own.ca)].includes(parent(path));
  const since = Number(saved.get('since')?.[0]);
  const old = files.filter((file) => !isNew(file) && (oldFiles !== undefined || file.changed > since));
  const now = Object.fromEntries(old.map(({ path, entries }) => [path, entries]));
  // Removing the whole configuration is a clean-up, and says nothing about its services.
  const isCleanedUp = !config.some((path) => existing.includes(path));
  const before = Object.entries(oldFiles?.digests ?? {}).filter(([path]) => !isCleanedUp || path in now);
  return complete(
    ignoredChanges({
      node: node.name,
      before: Object.fromEntries(before),
      now,
      carried: [...entriesInDocument(topology, node), ...files.filter(isNew).map(({ entries }) => entries)],
      replacement,
      home,
      seen: saved.get('seen') ?? [],
    }),
  );
}
