import { Button, Select, Switch, TextInput } from '@mantine/core';
import { Eraser, Pause, Play, ScrollText, Search } from 'lucide-react';
import { memo, useEffect, useRef, useState } from 'react';
import { clusterPresence } from '../../../shared/live/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { levelOf, type NumberedLine } from '../../lib/log-lines.js';
import { matching } from '../../lib/search.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useUi } from '../../stores/ui.js';
import { NodeActions } from '../../ui/NodeActions.js';
import { EmptyState, ErrorNote, NotWatching } from '../../ui/parts.js';
import styles from './logs.module.css';
import { useLogs } from './useLogs.js';

/** Shows an agent's log live, with pause and search. */
export function LogsView() {
  const say = useSay();
  const topology = useDocument((state) => state.model.topology);
  const nodes =
    topology?.datacenters.flatMap((dc) => dc.nodes.map((node) => `${dc.name}/${node.name}`)) ?? [];
  const [chosen, setChosen] = useState(selectedNode);
  const [query, setQuery] = useState('');
  const [wrap, setWrap] = useState(true);
  const node = chosen !== null && nodes.includes(chosen) ? chosen : (nodes[0] ?? null);
  const watched = useLive((state) => state.liveState !== null && clusterPresence(state) !== 'absent');
  const { lines, paused, held, ended, error, pause, clear, again } = useLogs(watched ? node : null);
  if (node === null)
    return (
      <EmptyState
        icon={<ScrollText size={26} />}
        title={say(msg`No agent`)}
        text={say(msg`Logs appear here once the document is valid and has a node.`)}
      />
    );
  if (!watched) return <NotWatching />;
  const [datacenter = '', name = ''] = node.split('/');
  const shown = matching(lines, query, ({ text }) => text);
  return (
    <div className="view">
      <div className={styles.bar}>
        <Select
          aria-label={say(msg`Node`)}
          className={styles.node}
          value={node}
          onChange={setChosen}
          data={nodes}
          allowDeselect={false}
        />
        <TextInput
          aria-label={say(msg`Search the log`)}
          placeholder={say(msg`Search the log`)}
          leftSection={<Search size={14} />}
          className={styles.search}
          value={query}
          onChange={(event) => setQuery(event.currentTarget.value)}
        />
        <span className="muted">
          {query === '' ? '' : say(plural(shown.length, msg`1 line`, msg`${shown.length} lines`))}
        </span>
        <Switch
          label={say(msg`Wrap`)}
          checked={wrap}
          onChange={(event) => setWrap(event.currentTarget.checked)}
        />
        <Button
          variant="default"
          leftSection={paused ? <Play size={14} /> : <Pause size={14} />}
          onClick={() => pause(!paused)}
          data-testid="pause-logs"
        >
          {paused ? say(msg`Resume · ${held} new`) : say(msg`Pause`)}
        </Button>
        <Button variant="default" leftSection={<Eraser size={14} />} onClick={clear}>
          {say(msg`Clear`)}
        </Button>
        <NodeActions datacenter={datacenter} node={name} />
      </div>
      {error !== null && (
        <div className={styles.error}>
          <ErrorNote error={error}>
            <Button mt="xs" size="compact-sm" variant="default" onClick={again}>
              {say(msg`Reconnect`)}
            </Button>
          </ErrorNote>
        </div>
      )}
      {ended && error === null && (
        <p className={styles.ended}>
          {say(msg`The log has ended: the container was stopped or recreated.`)}
          <Button size="compact-sm" variant="default" onClick={again}>
            {say(msg`Reconnect`)}
          </Button>
        </p>
      )}
      {(error === null || lines.length > 0) && (
        <LogLines
          lines={shown}
          query={query}
          wrap={wrap}
          follow={!paused}
          empty={
            query !== ''
              ? say(msg`No line contains all of these words.`)
              : ended
                ? ''
                : say(msg`Waiting for log lines…`)
          }
        />
      )}
    </div>
  );
}

/** Returns the node that is selected on the canvas: the default choice for the log. */
function selectedNode(): string | null {
  const first = useUi.getState().selection[0];
  if (first?.kind !== 'node') return null;
  const dc = useDocument.getState().shown.draft.datacenters[first.datacenter];
  return dc === undefined ? null : `${dc.name}/${dc.nodes[first.node]?.name}`;
}

interface LogLinesProps {
  readonly lines: readonly NumberedLine[];
  readonly query: string;
  readonly wrap: boolean;
  readonly follow: boolean;
  readonly empty: string;
}

/** Maximum number of lines rendered: few enough to re-render for every new line. */
const SHOWN = 1500;
const NEAR_END_PX = 40;

/** Shows the newest lines and follows the end until the user scrolls up. */
function LogLines({ lines, query, wrap, follow, empty }: LogLinesProps) {
  const say = useSay();
  const box = useRef<HTMLElement>(null);
  const [atEnd, setAtEnd] = useState(true);
  const last = lines.at(-1)?.number;
  useEffect(() => {
    if (follow && atEnd && last !== undefined) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [last, follow, atEnd]);
  return (
    <section
      ref={box}
      className={styles.lines}
      data-wrap={wrap}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
      tabIndex={0}
      aria-label={say(msg`Agent log`)}
      data-testid="log-lines"
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) =>
        setAtEnd(scrollHeight - scrollTop - clientHeight < NEAR_END_PX)
      }
    >
      {lines.length === 0 && <p className="muted">{empty}</p>}
      {lines.slice(-SHOWN).map((line) => (
        <Line key={line.number} text={line.text} query={query} />
      ))}
    </section>
  );
}

interface LineProps {
  readonly text: string;
  readonly query: string;
}

/** Memoized: lines arrive many times a second, and earlier lines do not change. */
const Line = memo(function Line({ text, query }: LineProps) {
  return (
    <div className={styles.line} data-level={levelOf(text)}>
      <Marked text={text} query={query} />
    </div>
  );
});

/** Renders a text with the search terms highlighted. */
function Marked({ text, query }: LineProps) {
  const wanted = query.split(/\s+/).filter((word) => word !== '');
  if (wanted.length === 0) return text;
  const pattern = new RegExp(
    `(${wanted.map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('|')})`,
    'gi',
  );
  let at = 0;
  return text.split(pattern).map((part, index) => {
    const start = at;
    at += part.length;
    return index % 2 === 1 ? <mark key={start}>{part}</mark> : part;
  });
}
