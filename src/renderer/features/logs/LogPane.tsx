import { Menu, Select, Switch } from '@mantine/core';
import { ChevronDown, Download, Eraser, Pause, Play, ScrollText } from 'lucide-react';
import { useMemo, useState } from 'react';
import { type Message, msg, nameList, numberText, plural } from '../../../shared/text/index.js';
import { notify, notifyError } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import type { Level } from '../../lib/log-lines.js';
import { atLeast } from '../../lib/merge-logs.js';
import { matching } from '../../lib/search.js';
import { TAIL, useLogs } from '../../lib/use-logs.js';
import { useCan, useOffers } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { machineOf } from '../../stores/machines.js';
import { ActionButton } from '../../ui/buttons.js';
import { ErrorNote } from '../../ui/parts.js';
import { SearchInput } from '../../ui/SearchInput.js';
import { LogLines } from './LogLines.js';
import styles from './logs.module.css';

/** Each log is a stream over SSH. */
export const MAX_LOGS = 16;
const TAILS = [TAIL, 10_000];
const LEVELS = [
  ['debug', msg`All levels`],
  ['info', msg`Info and above`],
  ['warn', msg`Warnings and errors`],
  ['error', msg`Errors only`],
] as const;

interface LogPaneProps {
  readonly kind: 'agent' | 'container';
  /** Each node with its datacenter, or a container with its host. */
  readonly sources: readonly { readonly within: string; readonly name: string }[];
  readonly title: Message;
  /** The name that is suggested for a saved file. */
  readonly name: string;
}

/** Returns the name of each log by its place: the host, and for replicas on one host also the container. */
function namesOf({ kind, sources }: Pick<LogPaneProps, 'kind' | 'sources'>): Map<string, string> {
  const nameOf = ({ within, name }: LogPaneProps['sources'][number]): string => {
    if (kind === 'agent') return machineOf(name);
    if (sources.length === 1) return name;
    const sharesHost = sources.some((other) => other.within === within && other.name !== name);
    return sharesHost ? `${within} ${name}` : within;
  };
  return new Map(sources.map((source) => [`${source.within}/${source.name}`, nameOf(source)]));
}

/** Shows logs live, with a level filter, search and pause. It saves the lines that match. */
export function LogPane({ kind, sources, title, name }: LogPaneProps) {
  const say = useSay();
  const language = useLanguage();
  const address = useDocument(validTopology)?.connection?.address;
  const hasHistory = useCan('logs NODE');
  const isContainer = kind === 'container';
  const inContainers = useOffers('agents') || isContainer;
  const names = namesOf({ kind, sources });
  const [query, setQuery] = useState('');
  const [level, setLevel] = useState<Level>('debug');
  const [wrap, setWrap] = useState(true);
  const { lines, paused, held, ended, pause, clear, reload } = useLogs([...names.keys()], kind);
  const shown = useMemo(
    () => matching(atLeast(lines, level), query, ({ text }) => text),
    [lines, level, query],
  );
  const filtered = query !== '' || level !== 'debug';
  const failed = [...ended].flatMap(([node, error]) => (error === undefined ? [] : [{ node, error }]));
  const stopped = [...ended].flatMap(([node, error]) => (error === undefined ? node : []));
  const listed = (some: readonly string[]) => nameList(some.map((place) => names.get(place) ?? place));
  const save = async (): Promise<void> => {
    const text = shown.map((line) => `${line.at} ${names.get(line.node)} ${line.text}\n`).join('');
    const saved = await call('logs:save', { name, text });
    if (saved !== null) notify(msg`Saved the log to ${saved.path}.`);
  };
  const reconnect = <ActionButton label={msg`Reconnect`} size="compact-sm" onClick={() => reload()} />;
  return (
    <>
      <div className={styles.bar}>
        {/* The levels are those of Consul's format. */}
        {!isContainer && (
          <Select
            size="xs"
            w={170}
            aria-label={say(msg`Log level`)}
            data={LEVELS.map(([value, label]) => ({ value, label: say(label) }))}
            value={level}
            onChange={(value) => setLevel(value as Level)}
          />
        )}
        <SearchInput
          size="xs"
          label={msg`Search the log`}
          className={styles.search}
          value={query}
          onChange={setQuery}
        />
        <span className="muted">
          {filtered && say(plural(shown.length, msg`1 line`, msg`${shown.length} lines`))}
        </span>
        <Switch
          label={say(msg`Wrap`)}
          checked={wrap}
          onChange={(event) => setWrap(event.currentTarget.checked)}
        />
        <ActionButton
          label={paused ? msg`Resume · ${held} new` : msg`Pause`}
          size="xs"
          leftSection={paused ? <Play size={14} /> : <Pause size={14} />}
          onClick={() => pause(!paused)}
          data-testid="pause-logs"
        />
        <ActionButton label={msg`Clear`} size="xs" leftSection={<Eraser size={14} />} onClick={clear} />
        <ActionButton
          label={msg`Save…`}
          size="xs"
          leftSection={<Download size={14} />}
          disabled={shown.length === 0}
          onClick={() => void save().catch(notifyError)}
          data-testid="save-log"
        />
        {hasHistory && (
          <Menu position="bottom-end">
            <Menu.Target>
              <ActionButton
                label={msg`Reload log`}
                size="xs"
                leftSection={<ScrollText size={14} />}
                rightSection={<ChevronDown size={13} />}
              />
            </Menu.Target>
            <Menu.Dropdown>
              {TAILS.map((tail) => (
                <Menu.Item key={tail} onClick={() => reload(tail)}>
                  {say(msg`Last ${numberText(tail, language)} lines`)}
                </Menu.Item>
              ))}
            </Menu.Dropdown>
          </Menu>
        )}
      </div>
      {failed[0] !== undefined && (
        <div className={styles.error}>
          <ErrorNote error={failed[0].error}>
            <p>
              {hasHistory && say(msg`Logs that cannot be read: ${listed(failed.map(({ node }) => node))}.`)}{' '}
              {reconnect}
            </p>
          </ErrorNote>
        </div>
      )}
      {stopped.length > 0 && (
        <p className={styles.ended}>
          {say(
            !inContainers
              ? msg`The log of ${address ?? listed(stopped)} has ended.`
              : msg`The log of ${listed(stopped)} has ended: the container was stopped or recreated.`,
          )}
          {reconnect}
        </p>
      )}
      <LogLines
        lines={shown}
        names={names}
        label={say(title)}
        query={query}
        wrap={wrap}
        follow={!paused}
        empty={
          filtered && lines.length > 0
            ? say(msg`No line matches the level and the search.`)
            : ended.size === names.size
              ? ''
              : say(msg`Waiting for log lines…`)
        }
      />
    </>
  );
}
