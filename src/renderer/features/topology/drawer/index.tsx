import { Tabs } from '@mantine/core';
import { ChevronDown, ChevronUp } from 'lucide-react';
import { lazy, Suspense } from 'react';
import { msg } from '../../../../shared/text/index.js';
import { useSay, useTime } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';
import { isBlank, useProblems } from '../../../stores/problems.js';
import { type DrawerTab, useUi } from '../../../stores/ui.js';
import { IconButton } from '../../../ui/buttons.js';
import { EventText, eventLine, RichText } from '../../../ui/events.js';
import { NotChecked, ProblemList } from '../../../ui/ProblemList.js';
import { Connect, Dot, EmptyState } from '../../../ui/parts.js';
import styles from './drawer.module.css';
import { entriesOf, milestoneMessage, useMilestones } from './events.js';

/** Loaded on demand: the editor is large, and many users never open it. */
const Yaml = lazy(() => import('./Yaml.js'));

const isTab = (value: string | null): value is DrawerTab =>
  value === 'problems' || value === 'events' || value === 'yaml';

/** Renders the drawer below the canvas: problems, events, and the document as text. */
export function Drawer() {
  const say = useSay();
  const drawer = useUi((state) => state.drawer);
  const { openDrawer, toggleDrawer } = useUi.getState();
  const open = useUi((state) => state.drawerOpen);
  const { count, tone } = useProblems();
  return (
    <Tabs
      value={open ? drawer : null}
      onChange={(value) => isTab(value) && openDrawer(value)}
      keepMounted={false}
      classNames={{ root: styles.tabs, list: styles.tabList, tab: styles.tab, panel: styles.panel }}
    >
      <Tabs.List aria-label={say(msg`Problems, events and YAML`)}>
        <Tabs.Tab
          value="problems"
          data-testid="tab-problems"
          rightSection={!open && tone !== 'muted' && <Dot tone={tone} size={7} />}
        >
          {say(msg`Problems ${count}`)}
        </Tabs.Tab>
        <Tabs.Tab value="events" data-testid="tab-events">
          {say(msg`Events`)}
        </Tabs.Tab>
        <Tabs.Tab value="yaml" data-testid="tab-yaml">
          {say(msg`YAML`)}
        </Tabs.Tab>
      </Tabs.List>
      <IconButton
        className={styles.collapse}
        label={open ? msg`Hide panel` : msg`Show panel`}
        onClick={() => toggleDrawer()}
      >
        {open ? <ChevronDown size={16} /> : <ChevronUp size={16} />}
      </IconButton>
      <Tabs.Panel value="problems">
        <Problems />
      </Tabs.Panel>
      <Tabs.Panel value="events">
        <Events />
      </Tabs.Panel>
      <Tabs.Panel value="yaml">
        <Suspense fallback={<p className={styles.waiting}>{say(msg`Loading the editor…`)}</p>}>
          <Yaml />
        </Suspense>
      </Tabs.Panel>
    </Tabs>
  );
}

function Problems() {
  const say = useSay();
  const { count } = useProblems();
  const blank = useDocument(({ model }) => isBlank(model));
  if (count === 0)
    return (
      <EmptyState
        title={say(blank ? msg`No nodes yet` : msg`No problems`)}
        text={say(
          blank
            ? msg`Drag hosts or servers onto the canvas. Three servers tolerate one failure.`
            : msg`The document is valid, and no other problems were found.`,
        )}
      >
        <NotChecked />
      </EmptyState>
    );
  return (
    <div className={styles.list}>
      <ProblemList />
      <NotChecked />
    </div>
  );
}

/** Lists events, newest first. */
function Events() {
  const say = useSay();
  const timeOf = useTime();
  const events = useLive((state) => state.events);
  const watching = useLive((state) => state.watching);
  const milestones = useMilestones((state) => state.list);
  const entries = entriesOf(events, milestones);
  if (entries.length === 0)
    return (
      <EmptyState
        title={say(msg`No events yet`)}
        text={say(
          watching
            ? msg`Watching. Changes are listed here as they happen.`
            : msg`Elections, failures and runs are listed here while the cluster is watched.`,
        )}
      >
        {!watching && <Connect size="compact-sm" variant="default" />}
      </EmptyState>
    );
  return (
    <ol className={styles.list} aria-label={say(msg`Newest first`)} data-testid="events">
      {entries.map((entry) => {
        const line = entry.event === undefined ? entry.milestone : eventLine(entry.event);
        return (
          <li key={entry.id} className={styles.event}>
            <time dateTime={entry.at} className={styles.time}>
              {timeOf(entry.at)}
            </time>
            <Dot tone={line.tone} />
            <span>
              {entry.event === undefined ? (
                <RichText message={milestoneMessage(entry.milestone)} />
              ) : (
                <EventText event={entry.event} />
              )}
            </span>
          </li>
        );
      })}
    </ol>
  );
}
