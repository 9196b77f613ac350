import { type LucideIcon, Settings } from 'lucide-react';
import { useEffect, useRef } from 'react';
import { type Message, msg } from '../../shared/text/index.js';
import { labelKind } from '../../shared/values/index.js';
import { useSay } from '../i18n/index.js';
import { focusPage } from '../lib/focus.js';
import { useAllOffers, useAwaitsAddress } from '../stores/connection.js';
import { documentLabel, useDocument } from '../stores/document.js';
import { EXPLANATION, isUsable, pageGroups, tabsOf } from '../stores/navigation.js';
import { useUi, type View } from '../stores/ui.js';
import { NotManaged } from '../ui/NotManaged.js';
import { TabbedPage } from '../ui/PageBar.js';
import { NotWatching } from '../ui/parts.js';
import { MANAGE, VIEW_NAMES } from '../ui/views.js';
import styles from './App.module.css';
import { DescribeCluster } from './DescribeCluster.js';
import { DocumentNotices } from './DocumentNotices.js';
import { useParts } from './loaded-parts.js';
import { TopBar } from './TopBar.js';

/** Renders the open document with navigation rail, top bar and selected view. */
export function Workspace() {
  const say = useSay();
  const label = useDocument(documentLabel);
  const view = useUi((state) => state.view);
  const document = useDocument((state) => state.key);
  const name = isUsable(view, useAllOffers()) ? VIEW_NAMES[view] : MANAGE;
  const ContainerLog = useParts((parts) => parts['container-log']);
  const shown = useRef(view);
  useEffect(() => {
    if (shown.current !== view) focusPage();
    shown.current = view;
  }, [view]);
  return (
    <div className={styles.shell} data-label={label && labelKind(label)}>
      <DescribeCluster />
      <TopBar />
      <Rail />
      <DocumentNotices />
      <main className={styles.main} aria-label={say(name.label)}>
        <Page key={document} view={view} />
      </main>
      {ContainerLog && <ContainerLog />}
    </div>
  );
}

/** Pages that have something to show without the cluster. */
const OFFLINE: ReadonlySet<View> = new Set(['overview', 'topology', 'backups', 'history', 'access']);

/** Renders a view with the tabs of its page. */
function Page({ view }: { readonly view: View }) {
  const Content = useParts((parts) => parts[view]);
  const offers = useAllOffers();
  const waiting = useAwaitsAddress();
  if (!isUsable(view, offers) && view !== EXPLANATION) return <NotManaged />;
  const content = waiting && !OFFLINE.has(view) ? <NotWatching /> : Content && <Content />;
  const tabs = tabsOf(view, offers);
  if (tabs.length < 2) return content;
  return (
    <TabbedPage tabs={tabs} view={view}>
      {content}
    </TabbedPage>
  );
}

/** Renders the navigation between the pages that the open cluster can use. One entry explains the others. */
function Rail() {
  const view = useUi((state) => state.view);
  const offers = useAllOffers();
  const current = isUsable(view, offers) ? tabsOf(view, offers)[0] : undefined;
  const { show, openDialog } = useUi.getState();
  return (
    <nav className={styles.rail} aria-label="Raftyard">
      {pageGroups(offers).map((group) => (
        <div key={group[0]} className={styles.railGroup}>
          {group.includes('consul-ui') && <h2>Consul</h2>}
          {group.map((name) => (
            <RailItem key={name} {...VIEW_NAMES[name]} current={current === name} run={() => show(name)} />
          ))}
        </div>
      ))}
      {!isUsable(EXPLANATION, offers) && (
        <div className={styles.railGroup}>
          <RailItem {...MANAGE} current={current === undefined} run={() => show(EXPLANATION)} />
        </div>
      )}
      <RailItem label={msg`Settings`} icon={Settings} atEnd run={() => openDialog({ kind: 'settings' })} />
    </nav>
  );
}

interface RailItemProps {
  readonly label: Message;
  readonly icon: LucideIcon;
  readonly current?: boolean;
  readonly atEnd?: boolean;
  run(): void;
}

function RailItem({ label, icon: Icon, current = false, atEnd = false, run }: RailItemProps) {
  const say = useSay();
  return (
    <button
      type="button"
      className={atEnd ? `${styles.railItem} ${styles.railEnd}` : styles.railItem}
      aria-current={current ? 'page' : undefined}
      onClick={run}
    >
      <Icon size={19} strokeWidth={1.75} aria-hidden />
      {say(label)}
    </button>
  );
}
