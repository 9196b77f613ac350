import { Button } from '@mantine/core';
import { ReactFlowProvider } from '@xyflow/react';
import { PanelRight } from 'lucide-react';
import { useDeferredValue } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useAwaitsAddress, useOffers } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useUi } from '../../stores/ui.js';
import { EmptyState, NotWatching, Stale } from '../../ui/parts.js';
import { Canvas } from './canvas/Canvas.js';
import { RemovalDialog } from './canvas/RemovalDialog.js';
import { Drawer } from './drawer/index.js';
import { Inspector } from './inspector/index.js';
import { Palette } from './Palette.js';
import { Splitter, useDrawerHeight, useFoldedSettings, useNarrow } from './panels.js';
import styles from './topology.module.css';

/** Renders the main screen: palette, canvas, inspector and drawer. */
export function TopologyView() {
  const drawerOpen = useUi((state) => state.drawerOpen);
  const inspectorOpen = useUi((state) => state.inspectorOpen);
  const empty = useDocument((state) => state.shown.draft.datacenters.length === 0 && !state.model.readable);
  const [height, setHeight] = useDrawerHeight();
  const hasHosts = useOffers('hosts');
  const waiting = useAwaitsAddress();
  useNarrow();
  useFoldedSettings();
  // Render the cards first, and defer the lists, forms and tools.
  const complete = useDeferredValue(true, false);
  return (
    <ReactFlowProvider zIndexMode="manual">
      <div className={styles.view} data-inspector={inspectorOpen} data-palette={hasHosts}>
        <RemovalDialog />
        {hasHosts && <Palette hosts={complete} />}
        <div className={styles.middle}>
          <Stale />
          {waiting ? <NotWatching /> : empty && hasHosts ? <Unreadable /> : <Canvas tools={complete} />}
          {drawerOpen && <Splitter height={height} onHeight={setHeight} />}
          <div className={styles.drawer} data-open={drawerOpen} style={drawerOpen ? { height } : undefined}>
            {complete && <Drawer />}
          </div>
        </div>
        {inspectorOpen && <aside className={styles.inspector}>{complete && <Inspector />}</aside>}
        <InspectorToggle />
      </div>
    </ReactFlowProvider>
  );
}

/** Opens and closes the inspector. While the cluster's settings are folded, it names them, because nothing else leads there. */
function InspectorToggle() {
  const say = useSay();
  const isOpen = useUi((state) => state.inspectorOpen);
  const hasSelection = useUi((state) => state.selection.length > 0);
  const hidesSettings = useOffers('hosts') && !isOpen && !hasSelection;
  const label = hidesSettings ? msg`Cluster settings` : isOpen ? msg`Hide details` : msg`Show details`;
  return (
    <Button
      variant="default"
      size="compact-sm"
      px={6}
      className={styles.inspectorToggle}
      title={say(label)}
      aria-label={say(label)}
      aria-expanded={isOpen}
      onClick={useUi.getState().toggleInspector}
      data-testid="toggle-inspector"
    >
      <PanelRight size={15} aria-hidden />
      {hidesSettings && <span className={styles.toggleText}>{say(label)}</span>}
    </Button>
  );
}

function Unreadable() {
  const say = useSay();
  return (
    <EmptyState
      title={say(msg`This file cannot be displayed`)}
      text={say(
        msg`It is not a valid topology document. See the problems in the panel below, or the text under YAML.`,
      )}
    />
  );
}
