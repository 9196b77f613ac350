/** Chinese for the messages of the window and its menus. */
import type { Sentences } from '../types.js';
import { backups } from './backups.js';
import { cluster } from './cluster.js';
import { common } from './common.js';
import { desktop } from './desktop.js';
import { events } from './events.js';
import { glossary } from './glossary.js';
import { hosts } from './hosts.js';
import { inspector } from './inspector.js';
import { menu } from './menu.js';
import { newCluster } from './new-cluster.js';
import { nodes } from './nodes.js';
import { overview } from './overview.js';
import { plan } from './plan.js';
import { services } from './services.js';
import { topology } from './topology.js';
import { welcome } from './welcome.js';

export const windowTexts: Sentences = [
  ...cluster,
  ...common,
  ...events,
  ...glossary,
  ...hosts,
  ...inspector,
  ...menu,
  ...plan,
  ...services,
  ...topology,
  ...welcome,
  ...overview,
  ...backups,
  ...nodes,
  ...newCluster,
  ...desktop,
];
