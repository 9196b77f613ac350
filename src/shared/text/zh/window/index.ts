/** Chinese for the messages of the window and its menus. */
import type { Sentences } from '../types.js';
import { cluster } from './cluster.js';
import { common } from './common.js';
import { events } from './events.js';
import { glossary } from './glossary.js';
import { hosts } from './hosts.js';
import { inspector } from './inspector.js';
import { menu } from './menu.js';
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
];
