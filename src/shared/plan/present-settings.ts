/** Finds the file settings that a datacenter's servers run with, which the document may no longer have. */
import { type FileSettings, fileSettingsOf, withFileSettings } from '../desired/file-settings.js';
import { desiredNodes } from '../desired/index.js';
import { sha256Hex } from '../digest.js';
import type { Topology } from '../topology/types.js';
import { discoveredSettings } from './discovered.js';
import type { Facts, ReachableFacts } from './facts.js';
import { digestAt } from './host/files.js';

/**
 * Returns the settings that hosts without a record are compared with: those of the document, and those that differ in one value. Do not
 * extend this list: a version that writes a new setting also records it.
 */
function candidates(wanted: FileSettings): readonly FileSettings[] {
  const { serverRejoinAgeMax: _age, ...withoutAge } = wanted;
  const toggled = (key: 'disableUpdateCheck' | 'prometheus'): FileSettings => {
    const { [key]: value, ...rest } = wanted;
    return value === true ? rest : { ...rest, [key]: true };
  };
  return [
    wanted,
    withoutAge,
    toggled('disableUpdateCheck'),
    toggled('prometheus'),
    ...[1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((raftMultiplier) => ({ ...wanted, raftMultiplier })),
  ];
}

/** Returns the settings in the configuration file of these servers; undefined if they are unknown. */
export function presentSettings(
  topology: Topology,
  facts: Facts,
  servers: readonly ReachableFacts[],
): FileSettings | undefined {
  const path = `${topology.workdir}/config/raftyard.json`;
  for (const server of servers) {
    const { fileSettings, files = [] } = server.workdir.state ?? {};
    // The record describes another file after a manual edit, and after a run that was interrupted before it wrote the file.
    const isCurrent = files.some((file) => file.path === path && file.sha256 === digestAt(server, path));
    if (fileSettings !== undefined && isCurrent) return fileSettings;
  }
  const digests = new Set(servers.map((server) => digestAt(server, path)));
  const found = discoveredSettings(topology, facts);
  return candidates(fileSettingsOf(topology)).find((settings) =>
    desiredNodes(withFileSettings(topology, settings), found).some(({ files }) =>
      files.some((file) => file.path === path && digests.has(sha256Hex(file.content))),
    ),
  );
}
