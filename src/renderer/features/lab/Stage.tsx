/** The live cluster of an experiment: diagram, timeline, logs and host terminals. */
import { Loader, Tabs, useComputedColorScheme } from '@mantine/core';
import { SquareTerminal } from 'lucide-react';
import { memo, type ReactNode, useEffect, useMemo, useRef, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { readModel } from '../../../shared/topology/index.js';
import { useSay, useTime } from '../../i18n/index.js';
import { levelOf } from '../../lib/log-lines.js';
import { EventText, eventLine } from '../../ui/events.js';
import { Dot, EmptyState, ErrorNote } from '../../ui/parts.js';
import { pictureOf } from '../topology/picture/index.js';
import styles from './lab.module.css';
import { TIMELINE, useLab } from './store.js';
import { HostTerminal } from './Terminal.js';

export function Stage() {
  const say = useSay();
  const setup = useLab((state) => state.setup);
  const error = useLab((state) => state.error);
  const tab = useLab((state) => state.tab);
  // Terminals stay open while the next experiment is set up.
  const [hosts, setHosts] = useState<readonly string[]>([]);
  if (setup !== null && hosts.length === 0) setHosts(setup.agents.map(({ host }) => host).sort());
  return (
    <div className={styles.stage}>
      <div className={styles.picture}>
        {error !== null ? (
          <ErrorNote error={error} />
        ) : setup === null ? (
          <EmptyState
            icon={<Loader size={24} />}
            title={say(msg`Preparing the hosts for this experiment…`)}
          />
        ) : (
          <Picture text={setup.text} />
        )}
      </div>
      <Tabs
        value={tab}
        onChange={(value) => useLab.setState({ tab: value ?? TIMELINE, typing: null })}
        className={styles.tabs}
        keepMountedMode="display-none"
      >
        <Tabs.List>
          <Tabs.Tab value={TIMELINE}>{say(msg`Timeline and logs`)}</Tabs.Tab>
          {hosts.map((host) => (
            <Tabs.Tab key={host} value={host} leftSection={<SquareTerminal size={14} aria-hidden />}>
              {host}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        <Tabs.Panel value={TIMELINE} className={styles.feeds}>
          <Timeline />
          <Logs />
        </Tabs.Panel>
        {hosts.map((host) => (
          <Tabs.Panel key={host} value={host} className={styles.terminal}>
            <HostTerminal host={host} />
          </Tabs.Panel>
        ))}
      </Tabs>
    </div>
  );
}

function Picture({ text }: { readonly text: string }) {
  const say = useSay();
  const liveState = useLab((state) => state.liveState);
  const dark = useComputedColorScheme() === 'dark';
  const model = useMemo(() => readModel(text), [text]);
  const svg = pictureOf(model, {}, liveState, dark);
  const frame = useRef<HTMLElement>(null);
  // As an image it would lack the window's fonts, and its text could not be read aloud.
  useEffect(() => {
    frame.current?.replaceChildren(new DOMParser().parseFromString(svg, 'image/svg+xml').documentElement);
  }, [svg]);
  return <figure ref={frame} aria-label={say(msg`Cluster status`)} data-testid="lab-picture" />;
}

/** An append-only list that scrolls to its end unless the user has scrolled up. */
function Feed({
  title,
  empty,
  children,
}: {
  readonly title: string;
  readonly empty: string;
  readonly children: readonly ReactNode[];
}) {
  return (
    <section className={styles.feed} aria-label={title}>
      <h3>{title}</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard */}
      <div tabIndex={0}>{children.length === 0 ? <p className="muted">{empty}</p> : <ol>{children}</ol>}</div>
    </section>
  );
}

function Timeline() {
  const say = useSay();
  const time = useTime();
  const events = useLab((state) => state.events);
  return (
    <Feed title={say(msg`Timeline`)} empty={say(msg`No events yet.`)}>
      {events.map((event) => (
        <li key={JSON.stringify(event)} className={styles.event}>
          <time dateTime={event.at}>{time(event.at)}</time>
          <Dot tone={eventLine(event).tone} size={8} />
          <span>
            <EventText event={event} />
          </span>
        </li>
      ))}
    </Feed>
  );
}

const Line = memo(function Line({ at, node, text }: Readonly<Record<'at' | 'node' | 'text', string>>) {
  const time = useTime();
  // Consul logs in UTC; convert to local time to match the timeline.
  return (
    <li className={styles.line} data-level={levelOf(text)}>
      <time dateTime={at}>{at && time(at)}</time> <b>{node}</b> {text.replace(/^\s*\d{4}-\S+ /, '')}
    </li>
  );
});

function Logs() {
  const say = useSay();
  const lines = useLab((state) => state.lines);
  return (
    <Feed title={say(msg`Consul logs`)} empty={say(msg`No agent logs yet.`)}>
      {[...lines]
        .sort((a, b) => a.at.localeCompare(b.at))
        .map(({ number, at, node, text }) => (
          <Line key={number} at={at} node={node} text={text} />
        ))}
    </Feed>
  );
}
