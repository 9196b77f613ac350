import { has } from '../../../src/shared/versions/index.js';
import { consulVersion } from './range.js';

/** Returns what `ls` prints for an only server without services or settings. A later Consul gets a setting that lets it start at any age. */
export const plainConfigFiles = (): string =>
  [
    'raftyard-node.json',
    ...(has(consulVersion(), 'key', 'server_rejoin_age_max') ? ['raftyard-settings.json'] : []),
    'raftyard.json',
  ].join('\n');
