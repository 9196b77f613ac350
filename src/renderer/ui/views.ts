/** Names and icons of the pages of a cluster. */
import {
  Activity,
  DatabaseBackup,
  FileUp,
  FolderTree,
  History,
  KeyRound,
  Layers,
  LayoutDashboard,
  ListChecks,
  type LucideIcon,
  PanelsTopLeft,
  ScrollText,
  Share2,
  Wrench,
} from 'lucide-react';
import { type Message, msg } from '../../shared/text/index.js';
import type { View } from '../stores/ui.js';

export const VIEW_NAMES: Readonly<Record<View, { readonly label: Message; readonly icon: LucideIcon }>> = {
  overview: { label: msg`Overview`, icon: LayoutDashboard },
  topology: { label: msg`Topology`, icon: Share2 },
  plan: { label: msg`Plan`, icon: ListChecks },
  services: { label: msg`Services`, icon: Layers },
  kv: { label: msg`Key/value`, icon: FolderTree },
  access: { label: msg`Access`, icon: KeyRound },
  backups: { label: msg`Snapshots`, icon: DatabaseBackup },
  metrics: { label: msg`Metrics`, icon: Activity },
  logs: { label: msg`Logs`, icon: ScrollText },
  history: { label: msg`History`, icon: History },
  'consul-ui': { label: msg`Consul UI`, icon: PanelsTopLeft },
  export: { label: msg`Export`, icon: FileUp },
};

/** The entry that stands for the pages that a cluster cannot use. */
export const MANAGE = { label: msg`Manage`, icon: Wrench };
