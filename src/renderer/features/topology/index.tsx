import { ActionIcon } from '@mantine/core';
import { ReactFlowProvider } from '@xyflow/react';
import { ChevronUp, PanelRight } from 'lucide-react';
import { useDeferredValue } from 'react';
import { useTranslation } from 'react-i18next';
import { useDocument } from '../../stores/document.js';
import { useUi } from '../../stores/ui.js';
import { EmptyState, Stale } from '../../ui/parts.js';
import { Canvas } from './canvas/Canvas.js';
import { CROWD } from './canvas/detail.js';
import { Drawer } from './drawer/index.js';
import { Inspector } from './inspector/index.js';
import { Palette } from './Palette.js';
import { Splitter, useDrawerHeight, useNarrow } from './panels.js';
import styles from './topology.module.css';

/** Renders the main screen: palette, canvas, inspector and drawer. */
export function TopologyView() {
  const { t } = useTranslation();
  const { drawerOpen, inspectorOpen, toggleDrawer, toggleInspector } = useUi();
  const empty = useDocument((state) => state.shown.draft.datacenters.length === 0 && !state.model.readable);
  const [height, setHeight] = useDrawerHeight();
  useNarrow();
  // A large document has taken long enough to read: its cards come first, the lists and forms beside them next.
  const small = useDocument((state) => state.shown.draft.hosts.length <= CROWD);
  const complete = useDeferredValue(true, small);
  return (
    <ReactFlowProvider>
      <div className={styles.view} data-inspector={inspectorOpen}>
        <Palette hosts={complete} />
        <div className={styles.middle}>
          <Stale />
          {empty ? <Unreadable /> : <Canvas />}
          {drawerOpen ? (
            <>
              <Splitter height={height} onHeight={setHeight} />
              <div className={styles.drawer} style={{ height }}>
                <Drawer />
              </div>
            </>
          ) : (
            <button
              type="button"
              className={styles.drawerBar}
              onClick={() => toggleDrawer()}
              data-testid="drawer-open"
            >
              <ChevronUp size={15} aria-hidden /> {t('drawer.show')}
            </button>
          )}
        </div>
        {inspectorOpen && <aside className={styles.inspector}>{complete && <Inspector />}</aside>}
        <ActionIcon
          variant="default"
          size="md"
          className={styles.inspectorToggle}
          aria-label={t(inspectorOpen ? 'inspector.hide' : 'inspector.show')}
          title={t(inspectorOpen ? 'inspector.hide' : 'inspector.show')}
          aria-expanded={inspectorOpen}
          onClick={toggleInspector}
          data-testid="toggle-inspector"
        >
          <PanelRight size={15} />
        </ActionIcon>
      </div>
    </ReactFlowProvider>
  );
}

function Unreadable() {
  const { t } = useTranslation('topology');
  return <EmptyState title={t('unreadable.title')} text={t('unreadable.text')} />;
}
