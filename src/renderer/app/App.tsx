import { Notification, useMantineColorScheme } from '@mantine/core';
import { lazy, type ReactNode, Suspense, useEffect } from 'react';
import { dismissToast, useToasts } from '../commands/notify.js';
import { Welcome } from '../features/welcome/Welcome.js';
import { useSay } from '../i18n/index.js';
import { keepFocus } from '../lib/focus.js';
import { useApp } from '../stores/app.js';
import { useDocument } from '../stores/document.js';
import { useIsShown } from '../stores/tabs.js';
import { useUi } from '../stores/ui.js';
import { FallbackRuntime } from '../ui/FallbackRuntime.js';
import { HintButtons } from '../ui/HintButtons.js';
import { ERROR_TITLES } from '../ui/labels.js';
import { withCode } from '../ui/with-code.js';
import styles from './App.module.css';
import { ClusterStrip } from './ClusterStrip.js';
import { DescribeTab } from './DescribeTab.js';
import { useParts } from './loaded-parts.js';
import { afterFirstScreen } from './start.js';

const LabView = lazy(() => import('../features/lab/index.js'));

/** Renders a tab: the strip, and the welcome screen, the lab, or the open document. */
export function App() {
  const theme = useApp((state) => state.info?.settings.theme ?? 'system');
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const scheme = theme === 'system' ? 'auto' : theme;
  const open = useDocument((state) => state.key !== null);
  const lab = useUi((state) => state.lab);
  const Workspace = useParts((parts) => parts.workspace);
  const Dialogs = useParts((parts) => parts.dialogs);
  useEffect(afterFirstScreen, []);
  useEffect(keepFocus, []);
  // Setting the scheme restyles the whole page, even if it is unchanged.
  useEffect(() => {
    if (colorScheme !== scheme) setColorScheme(scheme);
  }, [colorScheme, scheme, setColorScheme]);
  return (
    <>
      <ClusterStrip />
      <Screen>
        {open && Workspace ? (
          <Workspace />
        ) : lab ? (
          <Suspense>
            <LabView />
          </Suspense>
        ) : (
          <Welcome />
        )}
      </Screen>
      {!open && <DescribeTab kind={lab ? 'lab' : 'start'} />}
      {Dialogs && <Dialogs />}
      <Toasts />
    </>
  );
}

/** A component of its own, so that a switch does not render its content again. */
function Screen({ children }: { readonly children: ReactNode }) {
  return (
    <div className={styles.screen} data-shown={useIsShown()}>
      {children}
    </div>
  );
}

function Toasts() {
  const say = useSay();
  const openDocument = useDocument((state) => state.key);
  const toasts = useToasts((state) => state.toasts);
  const info = useApp((state) => state.info);
  return (
    <div className={styles.toasts} aria-live="polite">
      {info?.fallbackRuntime === true && <FallbackRuntime version={info.electron} />}
      {toasts.map(({ id, kind, text, error, document }) => (
        <Notification
          key={id}
          color={{ done: 'raft', warning: 'yellow', error: 'red' }[kind]}
          title={
            error === undefined
              ? undefined
              : [say(ERROR_TITLES[error.code]), error.host].filter(Boolean).join(' · ')
          }
          onClose={() => dismissToast(id)}
        >
          {withCode(text ?? say(error?.message ?? ''))}
          {error?.hint !== undefined && <div>{withCode(say(error.hint))}</div>}
          {error !== undefined && document === openDocument && <HintButtons of={error} />}
        </Notification>
      ))}
    </div>
  );
}
