/** Document views and dialogs, loaded after the first screen. */
import {
  FileUp,
  KeyRound,
  Layers,
  ListChecks,
  PanelsTopLeft,
  ScrollText,
  Settings,
  Share2,
} from 'lucide-react';
import type { ReactNode } from 'react';
import { msg } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { AccessView } from '../features/access/index.js';
import { ConsulUiView } from '../features/consul-ui/index.js';
import { ExportView } from '../features/export/index.js';
import { HostDialogs } from '../features/hosts/index.js';
import { QuestionDialogs } from '../features/hosts/QuestionDialogs.js';
import { LogsView } from '../features/logs/index.js';
import { DestroyDialog } from '../features/plan/DestroyDialog.js';
import { PlanPage } from '../features/plan/index.js';
import { ServicesView } from '../features/services/index.js';
import { SettingsDialogs } from '../features/settings/index.js';
import { TopologyView } from '../features/topology/index.js';
import { WelcomeDialogs } from '../features/welcome/index.js';
import { useSay } from '../i18n/index.js';
import { documentLabel, useDocument } from '../stores/document.js';
import { useUi, VIEWS, type View } from '../stores/ui.js';
import { NodeActionDialog } from '../ui/NodeActionDialog.js';
import { UpgradeDialog } from '../ui/UpgradeDialog.js';
import styles from './App.module.css';
import { TopBar } from './TopBar.js';

const VIEW: Readonly<Record<View, () => ReactNode>> = {
  overview: TopologyView,
  topology: TopologyView,
  kv: ServicesView,
  backups: TopologyView,
  metrics: ServicesView,
  plan: PlanPage,
  services: ServicesView,
  access: AccessView,
  'consul-ui': ConsulUiView,
  logs: LogsView,
  export: ExportView,
};

const VIEW_LABELS = {
  overview: msg`Overview`,
  topology: msg`Topology`,
  kv: msg`Key/value`,
  backups: msg`Backups`,
  metrics: msg`Metrics`,
  plan: msg`Plan`,
  services: msg`Services`,
  'consul-ui': msg`Consul UI`,
  logs: msg`Logs`,
  export: msg`Export`,
  access: msg`Access`,
};

/** Renders the open document with navigation rail, top bar and selected view. */
export function Workspace() {
  const say = useSay();
  const label = useDocument(documentLabel);
  const view = useUi((state) => state.view);
  const View = VIEW[view];
  return (
    <div className={styles.shell} data-label={label && labelKind(label)}>
      <TopBar />
      <Rail />
      <main className={styles.main} aria-label={say(VIEW_LABELS[view])}>
        <View />
      </main>
    </div>
  );
}

/** Mounts all dialogs of the window. Each one renders only while it is the open dialog in stores/ui. */
export function Dialogs() {
  return (
    <>
      <WelcomeDialogs />
      <HostDialogs />
      <DestroyDialog />
      <SettingsDialogs />
      <NodeActionDialog />
      <UpgradeDialog />
      <QuestionDialogs />
    </>
  );
}

const ICONS: Readonly<Record<(typeof VIEWS)[number], typeof Share2>> = {
  topology: Share2,
  plan: ListChecks,
  services: Layers,
  access: KeyRound,
  'consul-ui': PanelsTopLeft,
  logs: ScrollText,
  export: FileUp,
};

/** Renders the navigation between the views of the open cluster. */
function Rail() {
  const say = useSay();
  const { view, show, openDialog } = useUi();
  return (
    <nav className={styles.rail} aria-label="Raftyard">
      {VIEWS.map((name) => {
        const Icon = ICONS[name];
        return (
          <button
            key={name}
            type="button"
            className={styles.railItem}
            aria-current={view === name ? 'page' : undefined}
            onClick={() => show(name)}
          >
            <Icon size={20} strokeWidth={1.75} aria-hidden />
            {say(VIEW_LABELS[name])}
          </button>
        );
      })}
      <button
        type="button"
        className={`${styles.railItem} ${styles.railEnd}`}
        onClick={() => openDialog({ kind: 'settings' })}
      >
        <Settings size={20} strokeWidth={1.75} aria-hidden />
        {say(msg`Settings`)}
      </button>
    </nav>
  );
}
