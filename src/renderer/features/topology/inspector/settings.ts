/** The cluster's settings by section, and which of them differ from their defaults. Pure. */
import {
  DEFAULT_CERTIFICATE_LIFETIME,
  DEFAULT_WORKDIR,
  type DocumentPath,
  writtenAt,
} from '../../../../shared/topology/index.js';
import { fieldKey } from './fields.js';

/** Settings of each section, in the order in which they are shown. */
export const SECTIONS = {
  image: ['image', 'pull'],
  start: ['bootstrap', 'raftMultiplier', 'workdir', 'agentOptions'],
  network: ['api', 'firewall'],
  security: ['secure', 'certificateLifetime'],
  dns: ['dns'],
  containers: ['registerContainers'],
  config: ['config', 'serverConfig', 'clientConfig', 'logLimit'],
  data: ['data', 'dailySnapshots', 'snapshotDays', 'snapshotToken'],
  autopilot: ['autopilot'],
  upkeep: ['clientsAtOnce', 'serverRejoinAgeMax', 'disableUpdateCheck', 'prometheus'],
} as const;

export type SectionName = keyof typeof SECTIONS;

/** What applies while nothing is written; for settings that are not here: nothing, or off. */
const DEFAULTS: Readonly<Record<string, unknown>> = {
  bootstrap: 'robust',
  raftMultiplier: 1,
  workdir: DEFAULT_WORKDIR,
  api: 'loopback',
  firewall: 'open',
  certificateLifetime: DEFAULT_CERTIFICATE_LIFETIME,
  data: 'volume',
  dailySnapshots: 0,
  snapshotDays: 0,
};

const OPTIONAL: ReadonlySet<unknown> = new Set(
  Object.values(SECTIONS)
    .flat()
    .filter((key) => key !== 'image'),
);

/** Returns whether a setting of the cluster has a default, and the document says something else. */
export function isChanged(document: unknown, path: DocumentPath): boolean {
  // A registry's password belongs to its user.
  if (!OPTIONAL.has(path[0]) || fieldKey(path) === 'pull.password') return false;
  const written = writtenAt(document, path);
  // Without a value, these stay as Consul has them.
  if (path[0] === 'autopilot') return written !== undefined;
  return written !== undefined && written !== false && written !== DEFAULTS[fieldKey(path)];
}
