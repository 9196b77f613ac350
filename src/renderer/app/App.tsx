import { Notification, useMantineColorScheme } from '@mantine/core';
import { FileUp, Layers, ListChecks, PanelsTopLeft, ScrollText, Settings, Share2 } from 'lucide-react';
import { type ReactNode, useEffect } from 'react';
import { useTranslation } from 'react-i18next';
import { labelKind } from '../../shared/values/index.js';
import { dismissToast, useToasts } from '../commands/notify.js';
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
import { Welcome, WelcomeDialogs } from '../features/welcome/index.js';
import { useSay } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import { useApp } from '../stores/app.js';
import { documentLabel, useDocument } from '../stores/document.js';
import { useUi, VIEWS, type View } from '../stores/ui.js';
import styles from './App.module.css';
import { firstScreen } from './start.js';
import { TopBar } from './TopBar.js';

const VIEW: Readonly<Record<View, () => ReactNode>> = {
  topology: TopologyView,
  plan: PlanPage,
  services: ServicesView,
  'consul-ui': ConsulUiView,
  logs: LogsView,
  export: ExportView,
};

/** Renders the window: the welcome screen, or the open document with navigation rail, top bar and selected view. */
export function App() {
  const { t } = useTranslation();
  const theme = useApp((state) => state.info?.settings.theme ?? 'system');
  const { setColorScheme } = useMantineColorScheme();
  const open = useDocument((state) => state.key !== null);
  const label = useDocument(documentLabel);
  const view = useUi((state) => state.view);
  useEffect(() => setColorScheme(theme === 'system' ? 'auto' : theme), [theme, setColorScheme]);
  useEffect(() => void call('app:ready').then(firstScreen), []);
  const View = VIEW[view];
  return (
    <>
      {open ? (
        <div className={styles.shell} data-label={label && labelKind(label)}>
          <TopBar />
          <Rail />
          <main className={styles.main} aria-label={t(`view.${view}`)}>
            <View />
          </main>
        </div>
      ) : (
        <Welcome />
      )}
      <Dialogs />
      <QuestionDialogs />
      <Toasts />
    </>
  );
}

/** Mounts all dialogs of the window. Each one renders only while it is the open dialog in stores/ui. */
function Dialogs() {
  return (
    <>
      <WelcomeDialogs />
      <HostDialogs />
      <DestroyDialog />
      <SettingsDialogs />
    </>
  );
}

const ICONS: Readonly<Record<View, typeof Share2>> = {
  topology: Share2,
  plan: ListChecks,
  services: Layers,
  'consul-ui': PanelsTopLeft,
  logs: ScrollText,
  export: FileUp,
};

/** Renders the navigation between the views of the open cluster. */
function Rail() {
  const { t } = useTranslation();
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
            {t(`view.${name}`)}
          </button>
        );
      })}
      <button
        type="button"
        className={`${styles.railItem} ${styles.railEnd}`}
        onClick={() => openDialog({ kind: 'settings' })}
      >
        <Settings size={20} strokeWidth={1.75} aria-hidden />
        {t('view.settings')}
      </button>
    </nav>
  );
}

function Toasts() {
  const { t } = useTranslation('errors');
  const { t: common } = useTranslation();
  const say = useSay();
  const toasts = useToasts((state) => state.toasts);
  return (
    <div className={styles.toasts} aria-live="polite">
      {toasts.map(({ id, kind, text, error }) => (
        <Notification
          key={id}
          withBorder
          color={kind === 'error' ? 'red' : 'raft'}
          title={error === undefined ? undefined : [t(error.code), error.host].filter(Boolean).join(' · ')}
          onClose={() => dismissToast(id)}
          closeButtonProps={{ 'aria-label': common('close') }}
        >
          {text ?? say(error?.message ?? '')}
          {error?.hint !== undefined && ` ${say(error.hint)}`}
        </Notification>
      ))}
    </div>
  );
}
