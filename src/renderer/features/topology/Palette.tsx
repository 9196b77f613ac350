import { Menu } from '@mantine/core';
import { Crosshair, Flag, Pencil, Plus, Search, SquareDashed, Trash2 } from 'lucide-react';
import {
  type DragEvent,
  type KeyboardEvent,
  type MouseEvent,
  memo,
  useDeferredValue,
  useMemo,
  useState,
} from 'react';
import { type HostReach, hostReach } from '../../../shared/live/index.js';
import type { HostCheck } from '../../../shared/plan/checks/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import type { DraftHost } from '../../../shared/topology/index.js';
import { runCommand } from '../../commands/commands.js';
import { useSay } from '../../i18n/index.js';
import { matching } from '../../lib/search.js';
import { useDocument } from '../../stores/document.js';
import { useHostChecks } from '../../stores/host-problems.js';
import { useLive } from '../../stores/live.js';
import { useUi } from '../../stores/ui.js';
import { Dot, type Tone } from '../../ui/parts.js';
import { SearchInput } from '../../ui/SearchInput.js';
import { choose, goTo, nodeOnHost, placeHost } from './canvas/actions.js';
import { openMenuByKey, PointMenu } from './canvas/ContextMenu.js';
import { RoleMark, ShortName } from './canvas/card/NodeCard.js';
import { beginDrag, endDrag, PALETTE, type PaletteItem } from './canvas/drag.js';
import styles from './topology.module.css';

const PALETTE_HELP = {
  bootstrap: msg`Marks the server through which the agents first meet. Drop it on a server, or select a server and click here`,
  server: msg`Stores the cluster’s state and votes in Raft`,
  client: msg`Runs next to services and forwards requests to the servers`,
  datacenter: msg`A network with its own servers and leader`,
};

const ITEM_LABELS = {
  bootstrap: msg`Bootstrap`,
  server: msg`Server`,
  client: msg`Client`,
  datacenter: msg`Datacenter`,
};

/** Lists what can be dragged onto the canvas: roles, and the hosts of the inventory. A click or Enter adds an item too. */
export function Palette({ hosts }: { readonly hosts: boolean }) {
  const say = useSay();
  return (
    <aside className={styles.palette} aria-label={say(msg`Palette and hosts`)}>
      <h2>{say(msg`Drag to canvas`)}</h2>
      {PALETTE.map((item) => (
        <button
          key={item}
          type="button"
          className={styles.paletteItem}
          draggable
          onDragStart={(event: DragEvent) => beginDrag(event.dataTransfer, { kind: 'palette', item })}
          onDragEnd={endDrag}
          onClick={() => choose(item)}
          title={say(PALETTE_HELP[item])}
          data-testid={`palette-${item}`}
        >
          <Mark item={item} />
          {say(ITEM_LABELS[item])}
        </button>
      ))}
      {hosts && <Inventory />}
    </aside>
  );
}

function Mark({ item }: { readonly item: PaletteItem }) {
  if (item === 'datacenter') return <SquareDashed size={18} strokeWidth={1.6} aria-hidden />;
  if (item === 'bootstrap') return <Flag size={16} fill="currentColor" aria-hidden />;
  return (
    <span className={styles.smallMark}>
      <RoleMark role={item} />
    </span>
  );
}

/** Number of hosts from which the filter field is shown. */
const FILTER_FROM = 13;

/** Lists the hosts of the document: they can be dragged onto the canvas, and opened in the inspector. */
function Inventory() {
  const say = useSay();
  const draft = useDeferredValue(useDocument((state) => state.shown.draft));
  const openDialog = useUi((state) => state.openDialog);
  const [filter, setFilter] = useState('');
  const [menu, setMenu] = useState<HostMenuPosition | null>(null);
  const used = useMemo(
    () => new Map(draft.datacenters.flatMap((dc) => dc.nodes.map((node) => [node.host, node.name]))),
    [draft],
  );
  const many = draft.hosts.length >= FILTER_FROM;
  const { shown, more } = useMemo(() => visibleHosts(draft.hosts, many ? filter : ''), [draft, many, filter]);
  return (
    <>
      <h2>{say(msg`Hosts`)}</h2>
      {many && (
        <SearchInput
          size="xs"
          label={msg`Filter hosts`}
          leftSection={<Search size={13} />}
          value={filter}
          onChange={setFilter}
        />
      )}
      {shown.map(({ host, index }) => (
        <HostItem
          key={index}
          name={host.name ?? ''}
          written={host.address ?? ''}
          index={index}
          node={used.get(host.name)}
          free={!used.has(host.name)}
          onMenu={setMenu}
        />
      ))}
      {more > 0 && (
        <p className={styles.more}>
          {say(plural(more, msg`1 more host: type to find it`, msg`${more} more hosts: type to find them`))}
        </p>
      )}
      {draft.hosts.length === 0 && <p className={styles.more}>{say(msg`No hosts yet.`)}</p>}
      <div className={styles.hostLinks}>
        <button type="button" onClick={() => openDialog({ kind: 'add-hosts' })} data-testid="add-host">
          {say(msg`+ Add hosts`)}
        </button>
        <button type="button" onClick={() => openDialog({ kind: 'add-hosts', tab: 'ssh-config' })}>
          {say(msg`From SSH config`)}
        </button>
      </div>
      {menu !== null && <HostMenu place={menu} onClose={() => setMenu(null)} />}
    </>
  );
}

interface HostItemProps {
  readonly name: string;
  /** The address in the document; empty if there is none. */
  readonly written: string;
  readonly index: number;
  /** The name of its node. */
  readonly node: string | undefined;
  /** Whether the host has no node. */
  readonly free: boolean;
  onMenu(place: HostMenuPosition): void;
}

function reached(checks: readonly HostCheck[], name: string): HostReach | undefined {
  const login = checks.find(({ host, check }) => host === name && check === 'reachable');
  return login === undefined ? undefined : login.severity === 'ok' ? 'reachable' : 'unreachable';
}

const TONE: Readonly<Record<HostReach, Tone>> = { reachable: 'good', unreachable: 'bad', noDocker: 'warn' };

const REACH_LABELS = {
  reachable: msg`reachable`,
  unreachable: msg`unreachable`,
  noDocker: msg`Docker is not responding`,
  unknownHost: msg`not checked yet`,
};

/** Renders a host of the inventory. Its dot shows reachability from the live view, or else from the last check, plan or connection test. */
const HostItem = memo(function HostItem({ name, written, index, node, free, onMenu }: HostItemProps) {
  const say = useSay();
  const checked = useHostChecks((state) => reached(state.checks, name));
  const reach =
    useLive(({ watching, liveState }) =>
      watching && liveState !== null ? hostReach(liveState, name, node) : undefined,
    ) ?? checked;
  const selected = useUi((state) =>
    state.selection.some((item) => item.kind === 'host' && item.host === index),
  );
  const state = say(REACH_LABELS[reach ?? 'unknownHost']);
  const address = written === '' ? say(msg`no address yet`) : written;
  const title = say(
    free
      ? msg`${address} · ${state} · unassigned: drag it onto a datacenter, or press Enter`
      : msg`${address} · ${state}`,
  );
  const label = name === '' ? say(msg`no name`) : name;
  const openMenu = (event: MouseEvent): void => {
    event.preventDefault();
    onMenu({ x: event.clientX, y: event.clientY, index, name, free });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter' && free && name !== '') {
      event.preventDefault();
      placeHost(name);
    } else openMenuByKey(event);
  };
  return (
    <button
      type="button"
      id={`host-${index}`}
      className={styles.paletteItem}
      // The name is rendered in two parts, which screen readers would read as two words.
      aria-label={free ? say(msg`${label}, unassigned`) : label}
      aria-pressed={selected}
      draggable
      onDragStart={(event: DragEvent) => beginDrag(event.dataTransfer, { kind: 'host', host: name })}
      onDragEnd={endDrag}
      onClick={() => useUi.getState().inspect([{ kind: 'host', host: index }])}
      onDoubleClick={() => placeHost(name)}
      onContextMenu={openMenu}
      onKeyDown={onKeyDown}
      title={title}
      data-free={free}
      data-testid={`host-${name}`}
    >
      <Dot tone={reach === undefined ? 'muted' : TONE[reach]} />
      <ShortName
        className={styles.hostName}
        name={label}
        title={name === '' ? title : `${name} · ${title}`}
      />
    </button>
  );
});

interface HostMenuPosition {
  readonly x: number;
  readonly y: number;
  readonly index: number;
  readonly name: string;
  /** Whether the host has no node. */
  readonly free: boolean;
}

interface HostMenuProps {
  readonly place: HostMenuPosition;
  onClose(): void;
}

const PLACE_AS_LABELS = {
  server: msg`Add to the canvas as a server`,
  client: msg`Add to the canvas as a client`,
};

/** Renders the context menu of a host in the inventory. */
function HostMenu({ place, onClose }: HostMenuProps) {
  const say = useSay();
  const { x, y, index, name, free } = place;
  const show = (): void => {
    const ref = nodeOnHost(name);
    if (ref !== undefined) goTo(ref);
  };
  const remove = (): void => {
    useUi.getState().select([{ kind: 'host', host: index }]);
    runCommand('delete');
  };
  return (
    <PointMenu x={x} y={y} onClose={onClose}>
      <Menu.Item
        leftSection={<Pencil size={15} />}
        onClick={() => useUi.getState().goToField(['hosts', index, 'name'])}
      >
        {say(msg`Edit`)}
      </Menu.Item>
      {free ? (
        (['server', 'client'] as const).map((role) => (
          <Menu.Item
            key={role}
            leftSection={<Plus size={15} />}
            onClick={() => placeHost(name, undefined, role)}
          >
            {say(PLACE_AS_LABELS[role])}
          </Menu.Item>
        ))
      ) : (
        <Menu.Item leftSection={<Crosshair size={15} />} onClick={show}>
          {say(msg`Show its node`)}
        </Menu.Item>
      )}
      <Menu.Divider />
      <Menu.Item c="var(--ry-bad)" leftSection={<Trash2 size={15} />} onClick={remove}>
        {say(free ? msg`Remove the host` : msg`Remove the host and its node`)}
      </Menu.Item>
    </PointMenu>
  );
}

/** Maximum number of hosts listed; longer lists are searched with the filter. */
const MAX = 100;

interface Visible {
  readonly shown: readonly { readonly host: DraftHost; readonly index: number }[];
  /** Number of matches that are not shown. */
  readonly more: number;
}

function visibleHosts(hosts: readonly DraftHost[], filter: string): Visible {
  const found = matching(
    hosts.map((host, index) => ({ host, index })),
    filter,
    ({ host }) => `${host.name ?? ''} ${host.address ?? ''}`,
  );
  return { shown: found.slice(0, MAX), more: Math.max(0, found.length - MAX) };
}
