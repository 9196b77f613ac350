import { Menu } from '@mantine/core';
import {
  ArrowRightLeft,
  ClipboardPaste,
  Copy,
  CopyPlus,
  Flag,
  Maximize,
  Pencil,
  Plus,
  Trash2,
  Wand2,
} from 'lucide-react';
import { type KeyboardEvent, type ReactNode, useEffect, useRef } from 'react';
import type { Position } from '../../../../shared/ipc/index.js';
import { msg, plural } from '../../../../shared/text/index.js';
import { runCommand } from '../../../commands/commands.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { NodeMenuItems } from '../../../ui/NodeActions.js';
import styles from '../topology.module.css';
import { addItem, makeBootstrap } from './actions.js';
import { nodeRefs } from './commands.js';
import { moveTo } from './drag.js';
import type { FlowNode } from './flow.js';
import type { CardData } from './graph.js';
import { useCanvas } from './state.js';

export interface MenuPosition {
  /** Window coordinates. */
  readonly x: number;
  readonly y: number;
  /** null: the canvas itself. */
  readonly node: FlowNode | null;
  /** Canvas coordinates. */
  readonly at: Position;
}

interface ContextMenuProps {
  readonly place: MenuPosition | null;
  onClose(): void;
}

/** Renders the context menu for the item under the pointer. */
export function ContextMenu({ place, onClose }: ContextMenuProps) {
  if (place === null) return null;
  const data = place.node?.data;
  // Members that are missing from the document cannot be edited.
  if (data?.kind === 'card' && data.ghost) return null;
  return (
    <PointMenu x={place.x} y={place.y} onClose={onClose}>
      {data?.kind === 'card' && <CardItems data={data} />}
      {data?.kind === 'area' && <AreaItems index={data.index} />}
      {data?.kind !== 'card' && <AddItems at={place.at} />}
      {data === undefined && <CanvasItems />}
      {data !== undefined && <RemoveItem kind={data.kind} />}
    </PointMenu>
  );
}

function AreaItems({ index }: { readonly index: number }) {
  const say = useSay();
  return (
    <>
      <Menu.Item
        leftSection={<Pencil size={15} />}
        onClick={() => useUi.getState().goToField(['datacenters', index, 'name'])}
      >
        {say(msg`Edit`)}
      </Menu.Item>
      <Menu.Divider />
    </>
  );
}

const ADD_LABELS = {
  server: msg`Add a server`,
  client: msg`Add a client`,
  datacenter: msg`Add a datacenter`,
};

function AddItems({ at }: { readonly at: Position }) {
  const say = useSay();
  const canPaste = useCanvas((state) => state.clipboard.length > 0);
  return (
    <>
      {(['server', 'client', 'datacenter'] as const).map((item) => (
        <Menu.Item key={item} leftSection={<Plus size={15} />} onClick={() => addItem(item, at)}>
          {say(ADD_LABELS[item])}
        </Menu.Item>
      ))}
      <Menu.Item
        leftSection={<ClipboardPaste size={15} />}
        disabled={!canPaste}
        onClick={() => runCommand('paste')}
      >
        {say(msg`Paste`)}
      </Menu.Item>
    </>
  );
}

function CanvasItems() {
  const say = useSay();
  return (
    <>
      <Menu.Divider />
      <Menu.Item leftSection={<Copy size={15} />} onClick={() => runCommand('select-all')}>
        {say(msg`Select all nodes`)}
      </Menu.Item>
      <Menu.Item leftSection={<Wand2 size={15} />} onClick={() => runCommand('auto-layout')}>
        {say(msg`Arrange automatically`)}
      </Menu.Item>
      <Menu.Item leftSection={<Maximize size={15} />} onClick={() => runCommand('zoom-fit')}>
        {say(msg`Fit to window`)}
      </Menu.Item>
    </>
  );
}

/** Removes the whole selection, which can include more than the item under the pointer. */
function RemoveItem({ kind }: { readonly kind: 'card' | 'area' }) {
  const say = useSay();
  const selection = useUi((state) => state.selection);
  const nodes = selection.filter((item) => item.kind === 'node').length;
  const words =
    selection.length > nodes
      ? say(
          selection.length === 1 || kind === 'area' ? msg`Remove the datacenter` : msg`Remove the selection`,
        )
      : say(plural(nodes, msg`Remove the node`, msg`Remove ${nodes} nodes`));
  return (
    <>
      <Menu.Divider />
      <Menu.Item c="var(--ry-bad)" leftSection={<Trash2 size={15} />} onClick={() => runCommand('delete')}>
        {words}
      </Menu.Item>
    </>
  );
}

/** Actions for a node; where it makes sense, they apply to all selected nodes. */
function CardItems({ data }: { readonly data: CardData }) {
  const say = useSay();
  const datacenters = useDocument((state) => state.shown.draft.datacenters);
  const { datacenter, node } = data.ref;
  const area = datacenters[datacenter];
  return (
    <>
      <NodeMenuItems datacenter={area?.name ?? ''} node={area?.nodes[node]?.name ?? ''} />
      <Menu.Item
        leftSection={<Pencil size={15} />}
        onClick={() => useUi.getState().goToField(['datacenters', datacenter, 'nodes', node, 'name'])}
      >
        {say(msg`Edit`)}
      </Menu.Item>
      {data.role === 'server' && !data.flag && (
        <Menu.Item leftSection={<Flag size={15} />} onClick={() => makeBootstrap(data.ref)}>
          {say(msg`Make this the bootstrap server`)}
        </Menu.Item>
      )}
      {datacenters.map((other, index) =>
        index === datacenter ? null : (
          <Menu.Item
            key={index}
            leftSection={<ArrowRightLeft size={15} />}
            onClick={() => moveTo(nodeRefs(useUi.getState().selection), index)}
          >
            {say(msg`Move to ${other.name ?? ''}`)}
          </Menu.Item>
        ),
      )}
      <Menu.Divider />
      <Menu.Item leftSection={<Copy size={15} />} onClick={() => runCommand('copy')}>
        {say(msg`Copy`)}
      </Menu.Item>
      <Menu.Item leftSection={<CopyPlus size={15} />} onClick={() => runCommand('duplicate')}>
        {say(msg`Duplicate`)}
      </Menu.Item>
    </>
  );
}

/** Opens the context menu of the focused element on Shift+F10, which the browser does not do on macOS. */
export function openMenuByKey(event: KeyboardEvent): void {
  if (event.key !== 'F10' || !event.shiftKey || !(event.target instanceof Element)) return;
  event.preventDefault();
  // A key press outside of a menu closes it.
  event.stopPropagation();
  const { x, y, width, height } = event.target.getBoundingClientRect();
  const at = { clientX: x + width / 2, clientY: y + height / 2 };
  event.target.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true, ...at }));
}

interface PointMenuProps {
  /** Window coordinates. */
  readonly x: number;
  readonly y: number;
  onClose(): void;
  readonly children: ReactNode;
}

/** The menu would take the focus only after its first frame, and a key pressed before that would close it and act on the item behind it. */
const takeFocus = (menu: HTMLElement | null): void => menu?.focus({ preventScroll: true });

/** Renders a menu at the pointer, or at the focused element if opened by keyboard; restores the focus on close. */
export function PointMenu({ x, y, onClose, children }: PointMenuProps) {
  const before = useRef(document.activeElement);
  useEffect(() => {
    const focused = before.current;
    return () => {
      // The selected action may have moved the focus itself.
      const lost = document.activeElement === null || document.activeElement === document.body;
      if (lost && focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    };
  }, []);
  return (
    <Menu
      opened
      onClose={onClose}
      position="bottom-start"
      offset={0}
      width={236}
      withinPortal
      shadow="md"
      classNames={{ dropdown: styles.menu ?? '', item: styles.menuItem ?? '' }}
    >
      <Menu.Target>
        <span style={{ position: 'fixed', left: x, top: y, width: 1, height: 1 }} />
      </Menu.Target>
      <Menu.Dropdown ref={takeFocus}>{children}</Menu.Dropdown>
    </Menu>
  );
}
