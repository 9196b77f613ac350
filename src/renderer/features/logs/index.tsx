import { Menu, MultiSelect, Select, Switch } from '@mantine/core';
import { ChevronDown, Eraser, Pause, Play, ScrollText } from 'lucide-react';
import { useMemo, useState } from 'react';
import { clusterPresence } from '../../../shared/live/index.js';
import { msg, nameList, numberText, plural } from '../../../shared/text/index.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { openServicesTab, showLog } from '../../commands/pages.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import type { Level } from '../../lib/log-lines.js';
import { matching } from '../../lib/search.js';
import { useCan, useOffers, useUnavailable } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { machineOf } from '../../stores/machines.js';
import { usePages } from '../../stores/pages.js';
import { ActionButton } from '../../ui/buttons.js';
import { InvalidDocument } from '../../ui/InvalidDocument.js';
import { NodeActions } from '../../ui/NodeActions.js';
import { PageBar } from '../../ui/PageBar.js';
import { ErrorNote, NotWatching } from '../../ui/parts.js';
import { SearchInput } from '../../ui/SearchInput.js';
import { UnavailablePage } from '../../ui/Unavailable.js';
import { LogLines } from './LogLines.js';
import styles from './logs.module.css';
import { atLeast } from './merge.js';
import { TAIL, useLogs } from './useLogs.js';

/** Each log is a stream over SSH. */
const MAX_NODES = 16;
const TAILS = [TAIL, 10_000];
const LEVELS = [
  ['debug', msg`All levels`],
  ['info', msg`Info and above`],
  ['warn', msg`Warnings and errors`],
  ['error', msg`Errors only`],
] as const;
/** An address has one log, whichever node is asked for. */
const AT_ADDRESS = [{ datacenter: 'any', node: 'agent' }];

/** Shows the logs of one or more agents, or of a container, live, with a level filter, search and pause. */
export function LogsView() {
  const topology = useDocument(validTopology);
  const watched = useLive((state) => state.liveState !== null && clusterPresence(state) !== 'absent');
  const unavailable = useUnavailable('logs');
  if (unavailable !== undefined) return <UnavailablePage reason={unavailable} />;
  if (topology === undefined)
    return (
      <InvalidDocument
        icon={<ScrollText size={26} />}
        text={msg`Logs appear here once the document is valid and has a node.`}
      />
    );
  return watched ? <Logs topology={topology} /> : <NotWatching />;
}

function Logs({ topology }: { readonly topology: Topology }) {
  const say = useSay();
  const language = useLanguage();
  const all = useMemo(
    () =>
      allNodes(topology)
        .map(({ node: { name, role }, datacenter }) => ({ node: name, role, datacenter: datacenter.name }))
        .sort((a, b) => Number(a.role === 'client') - Number(b.role === 'client')),
    [topology],
  );
  const logNodes = usePages((state) => state.logNodes);
  const chosen = all.filter(({ node }) => logNodes.includes(node));
  const address = topology.connection?.address;
  const byNode = useCan('logs NODE');
  const agent = useLive(({ liveState }) => liveState?.connection?.agent);
  const inContainers = useOffers('agents');
  const followed = !byNode ? AT_ADDRESS : chosen.length > 0 ? chosen : all.slice(0, MAX_NODES);
  const container = usePages((state) => state.logContainer);
  const names = container ? [container.name] : followed.map(({ node }) => node);
  const title = container ? msg`Log of ${container.name} on ${container.host}` : msg`Agent log`;
  const [only] = followed.length === 1 && byNode && !container ? followed : [];
  const [query, setQuery] = useState('');
  const [level, setLevel] = useState<Level>('debug');
  const [wrap, setWrap] = useState(true);
  const { lines, paused, held, ended, pause, clear, reload } = useLogs(
    container
      ? [`${container.host}/${container.name}`]
      : followed.map(({ datacenter, node }) => `${datacenter}/${node}`),
    container ? 'container' : 'agent',
  );
  const shown = useMemo(
    () => matching(atLeast(lines, level), query, ({ text }) => text),
    [lines, level, query],
  );
  const filtered = query !== '' || level !== 'debug';
  const failed = [...ended].flatMap(([node, error]) => (error === undefined ? [] : [{ node, error }]));
  const stopped = [...ended].flatMap(([node, error]) => (error === undefined ? node : []));
  const listed = (some: readonly string[]) => nameList(container ? some : some.map(machineOf));
  const reconnect = <ActionButton label={msg`Reconnect`} size="compact-sm" onClick={() => reload()} />;
  return (
    <div className="view">
      <PageBar
        title={msg`Logs`}
        actions={
          container ? (
            <>
              <ActionButton label={msg`Show containers`} onClick={() => openServicesTab('containers')} />
              <ActionButton label={msg`Show agent logs`} onClick={() => showLog()} />
            </>
          ) : (
            only && (
              <>
                <span className="muted">{say(msg`Agent on ${machineOf(only.node)}`)}</span>
                <NodeActions
                  datacenter={only.datacenter}
                  node={only.node}
                  only={['start', 'restart', 'stop']}
                />
              </>
            )
          )
        }
      >
        {container ? (
          <strong className="truncate">{say(title)}</strong>
        ) : !byNode ? (
          <span className="muted">
            {say(
              msg`New lines from ${agent ?? address ?? ''}. Earlier lines and other agents need SSH access.`,
            )}
          </span>
        ) : (
          <MultiSelect
            clearable
            miw={260}
            maw={520}
            maxValues={MAX_NODES}
            aria-label={say(msg`Nodes`)}
            placeholder={say(
              chosen.length > 0
                ? msg`Add a node`
                : all.length > MAX_NODES
                  ? msg`First ${MAX_NODES} of ${all.length} nodes`
                  : msg`All nodes`,
            )}
            data={all.map(({ node }) => ({ value: node, label: machineOf(node) }))}
            value={chosen.map(({ node }) => node)}
            onChange={(nodes) => usePages.setState({ logNodes: nodes })}
            data-testid="log-nodes"
          />
        )}
      </PageBar>
      <div className={styles.bar}>
        {/* The levels are those of Consul's format. */}
        {!container && (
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
        {byNode && (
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
              {byNode && say(msg`Logs that cannot be read: ${listed(failed.map(({ node }) => node))}.`)}{' '}
              {reconnect}
            </p>
          </ErrorNote>
        </div>
      )}
      {stopped.length > 0 && (
        <p className={styles.ended}>
          {say(
            !inContainers
              ? msg`The log of ${address ?? nameList(stopped)} has ended.`
              : msg`The log of ${listed(stopped)} has ended: the container was stopped or recreated.`,
          )}
          {reconnect}
        </p>
      )}
      <LogLines
        lines={shown}
        nodes={names}
        label={say(title)}
        query={query}
        wrap={wrap}
        follow={!paused}
        empty={
          filtered && lines.length > 0
            ? say(msg`No line matches the level and the search.`)
            : ended.size === names.length
              ? ''
              : say(msg`Waiting for log lines…`)
        }
      />
    </div>
  );
}
