import { ActionIcon, Tooltip } from '@mantine/core';
import {
  Background,
  BackgroundVariant,
  BaseEdge,
  EdgeLabelRenderer,
  type EdgeProps,
  type InternalNode,
  MiniMap,
  type NodeProps,
  ReactFlow,
  useInternalNode,
  useReactFlow,
} from '@xyflow/react';
import {
  Ban,
  ChevronDown,
  ChevronRight,
  Lock,
  Maximize,
  Minus,
  Plus,
  Search as SearchIcon,
  TriangleAlert,
  Wand2,
} from 'lucide-react';
import {
  type CSSProperties,
  type DragEvent,
  type KeyboardEvent,
  type MouseEvent,
  memo,
  useMemo,
  useRef,
  useState,
} from 'react';
import { msg, plural } from '../../../../shared/text/index.js';
import { runCommand } from '../../../commands/commands.js';
import { useSay } from '../../../i18n/index.js';
import { useOffers } from '../../../stores/connection.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { isNarrow } from '../panels.js';
import styles from '../topology.module.css';
import { drop, selectWithDetails } from './actions.js';
import { ContextMenu, type MenuPosition, openMenuByKey } from './ContextMenu.js';
import { areaSummary, servicesSummary } from './card/card-text.js';
import { NodeCard } from './card/NodeCard.js';
import { useCanvasCommands } from './commands.js';
import { areaTarget, draggedBy, endDrag, targetOf } from './drag.js';
import { hasMinimap, leastZoom, MINIMAP, READABLE } from './fit.js';
import type { AreaNode, FlowNode, LinkEdge as LinkEdgeType } from './flow.js';
import { useRequestedItem } from './focus.js';
import { type Box, GRID } from './geometry.js';
import { Legend, LINK_TERMS } from './Legend.js';
import { type Direction, labelOf, lineOf } from './links.js';
import { PaintedCards, Painting } from './Painting.js';
import { Announcer, useAriaLabels } from './screen-reader.js';
import { currentAreas, doc, useCanvas, useFollowDocument } from './state.js';
import { useDetail } from './useDetail.js';
import { editNode, selectedBy, useFlowNodes, useGraph } from './useFlow.js';
import { useTunnel } from './useTunnel.js';
import { rememberViewport, useCanvasView, viewportOf } from './viewport.js';

// Defined outside of the component: new objects would make React Flow re-render everything.
const NODE_TYPES = { card: NodeCard, area: memo(Area) };
const EDGE_TYPES = { link: memo(LinkEdge) };
const SNAP: [number, number] = [GRID, GRID];
const MULTI = ['Shift', 'Meta', 'Control'];
const FIT = { padding: 0.1, maxZoom: 1 };
/** A large topology opens at this zoom, so that its first tiles are painted only once. */
const FIRST = { x: 0, y: 0, zoom: READABLE };
const OVERVIEW = { width: MINIMAP.width, height: MINIMAP.height };
const colourOf = (node: FlowNode): string => (node.type === 'area' ? 'var(--ry-area)' : 'var(--ry-raised)');
const strokeOf = (node: FlowNode): string =>
  node.selected === true ? 'var(--ry-accent)' : 'var(--ry-line-strong)';

type Pointer = MouseEvent | globalThis.MouseEvent | TouchEvent;

/** The inspector starts closed in a narrow window and for a deployed cluster. A click on a card opens it, and keeps the card in view. */
function showDetails({ shiftKey, ctrlKey, metaKey, target }: MouseEvent, node: FlowNode): void {
  const { id, data } = node;
  const selectsMore = shiftKey || ctrlKey || metaKey;
  const isOnButton = target instanceof Element && target.closest('button') !== null;
  const isGhost = data.kind === 'card' && data.ghost;
  if (selectsMore || isOnButton || isGhost) return;
  useUi.getState().inspect(selectedBy([{ ...node, selected: true }]));
  if (data.kind === 'card' && isNarrow()) useCanvas.getState().show(id);
}

/** Renders the cluster as a diagram, editable if the document lists its nodes; with `tools`, also its buttons and the minimap. */
export function Canvas({ tools }: { readonly tools: boolean }) {
  const say = useSay();
  const graph = useGraph();
  const { nodes, onNodesChange } = useFlowNodes(graph.nodes);
  const edges = useMemo(() => [...graph.edges], [graph.edges]);
  // The first click of a double click can open the inspector, which moves the card from under the pointer.
  const firstClicked = useRef<FlowNode | null>(null);
  const { crowded, elements, painted, handlers } = useDetail(nodes, graph.edges);
  const [menu, setMenu] = useState<MenuPosition | null>(null);
  const flow = useReactFlow<FlowNode>();
  const key = useDocument((state) => state.key);
  const before = viewportOf(key);
  const readOnly = !useOffers('hosts');
  const spoken = useAriaLabels(readOnly);
  useCanvasCommands();
  useCanvasView(graph.current);
  useRequestedItem();
  useFollowDocument();
  const { select } = useUi.getState();
  const { setTarget } = useCanvas.getState();
  const placeOf = (event: { clientX: number; clientY: number }) =>
    flow.screenToFlowPosition({ x: event.clientX, y: event.clientY }, { snapToGrid: false });
  const onDragOver = (event: DragEvent): void => {
    const dragged = draggedBy(event.dataTransfer);
    if (dragged === null || readOnly) return;
    event.preventDefault();
    setTarget(targetOf(doc().model.draft, currentAreas(), dragged, placeOf(event)));
  };
  const onDrop = (event: DragEvent): void => {
    const dragged = draggedBy(event.dataTransfer);
    endDrag();
    if (dragged === null || readOnly) return;
    event.preventDefault();
    drop(dragged, placeOf(event));
  };
  const onDragOfNodes = (event: Pointer, dragged: readonly FlowNode[]): void => {
    const owns = dragged.flatMap(({ data }) => (data.kind === 'card' ? [data.ref.datacenter] : []));
    const at = 'clientX' in event ? event : event.touches[0];
    if (owns.length > 0 && at !== undefined) setTarget(areaTarget(currentAreas(), owns, placeOf(at)));
  };
  const openMenu = (event: MouseEvent | globalThis.MouseEvent, node: FlowNode | null): void => {
    event.preventDefault();
    if (node !== null && node.selected !== true) select(selectedBy([{ ...node, selected: true }]));
    if (!readOnly) setMenu({ x: event.clientX, y: event.clientY, node, at: placeOf(event) });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // React also bubbles key events from the menus' portals; those are handled by the menus.
    if (!event.currentTarget.contains(event.target as Node)) return;
    const isOnItem = event.target instanceof Element && event.target.matches('.react-flow__node');
    if (event.key === 'Escape') select([]);
    else if (event.key === ' ' && isOnItem) selectWithDetails(useUi.getState().selection);
    else openMenuByKey(event);
  };
  return (
    <section
      className={styles.canvas}
      aria-label={say(msg`Topology`)}
      tabIndex={-1}
      onDrop={onDrop}
      onDragOver={onDragOver}
      onDragLeave={() => setTarget(null)}
      onKeyDown={onKeyDown}
      onClickCapture={({ detail }) => {
        if (detail === 1) firstClicked.current = null;
      }}
      onDoubleClick={() => firstClicked.current && editNode(firstClicked.current)}
      {...handlers}
      data-testid="canvas"
    >
      <PaintedCards value={painted}>
        <ReactFlow<FlowNode>
          nodes={elements}
          edges={edges}
          nodeTypes={NODE_TYPES}
          edgeTypes={EDGE_TYPES}
          onNodesChange={onNodesChange}
          onNodeDrag={(event, _, dragged) => onDragOfNodes(event, dragged)}
          onNodeDragStop={() => setTarget(null)}
          onSelectionDrag={onDragOfNodes}
          onSelectionDragStop={() => setTarget(null)}
          onNodeClick={(event, node) => {
            if (event.detail === 1) firstClicked.current = node;
            showDetails(event, node);
          }}
          onNodeContextMenu={openMenu}
          onSelectionContextMenu={(event, selected) => openMenu(event, selected[0] ?? null)}
          onPaneContextMenu={(event) => openMenu(event, null)}
          onPaneClick={() => select([])}
          onMove={(event) => {
            if (event !== null && !useCanvas.getState().moved) useCanvas.setState({ moved: true });
          }}
          onMoveEnd={(_, viewport) => rememberViewport(key, viewport)}
          fitView={before === null && !crowded}
          fitViewOptions={FIT}
          defaultViewport={before ?? FIRST}
          nodesDraggable={!readOnly}
          snapToGrid
          snapGrid={SNAP}
          nodeDragThreshold={2}
          minZoom={leastZoom(graph.areas)}
          maxZoom={2}
          deleteKeyCode={null}
          multiSelectionKeyCode={MULTI}
          selectionKeyCode="Shift"
          edgesFocusable={false}
          // Otherwise a selected card raises its links above their labels.
          zIndexMode="manual"
          ariaLabelConfig={spoken}
        >
          {/* The background dots are redrawn every frame, and areas cover most of them. */}
          {!crowded && (
            <Background variant={BackgroundVariant.Dots} gap={24} size={1.4} color="var(--ry-dots)" />
          )}
          {tools && hasMinimap(nodes) && (
            <MiniMap<FlowNode>
              pannable
              zoomable
              className={styles.minimap}
              style={OVERVIEW}
              nodeColor={colourOf}
              nodeStrokeColor={strokeOf}
              nodeStrokeWidth={0.75}
              maskColor="transparent"
              maskStrokeColor="var(--ry-accent)"
              maskStrokeWidth={2}
              bgColor="var(--ry-panel)"
            />
          )}
        </ReactFlow>
      </PaintedCards>
      {tools && <CanvasControls />}
      {tools && <Legend edges={edges} />}
      <Announcer />
      <ContextMenu place={menu} onClose={() => setMenu(null)} />
    </section>
  );
}

const TOOLS = [
  ['find', SearchIcon, msg`Find a node or host`],
  ['zoom-in', Plus, msg`Zoom in`],
  ['zoom-out', Minus, msg`Zoom out`],
  ['zoom-fit', Maximize, msg`Fit to window`],
  ['auto-layout', Wand2, msg`Arrange automatically`],
] as const;

/** Buttons for zoom, arrange and find; the menu and the keyboard run the same commands. */
const CanvasControls = memo(function CanvasControls() {
  const readOnly = !useOffers('hosts');
  const say = useSay();
  return (
    <div
      className={styles.controls}
      role="toolbar"
      aria-orientation="vertical"
      aria-label={say(msg`Canvas tools`)}
    >
      {TOOLS.filter(([command]) => !readOnly || command !== 'auto-layout').map(([command, Icon, label]) => (
        <Tooltip key={command} label={say(label)} position="right">
          <ActionIcon
            variant="subtle"
            color="gray"
            aria-label={say(label)}
            onClick={() => runCommand(command)}
            data-testid={`tool-${command}`}
          >
            <Icon size={16} strokeWidth={1.9} />
          </ActionIcon>
        </Tooltip>
      ))}
    </div>
  );
});

/** Renders a datacenter; its outline also represents the gossip pool. */
function Area({ id, data, selected, positionAbsoluteX, positionAbsoluteY }: NodeProps<AreaNode>) {
  const say = useSay();
  const toggle = useCanvas((state) => state.toggle);
  const target = useCanvas((state) => state.target === id);
  const hidden = data.hiddenClients > 0;
  const [services, down] = data.services === undefined ? [] : servicesSummary(data.services);
  const Chevron = hidden ? ChevronRight : ChevronDown;
  return (
    <div
      className={styles.area}
      style={{ height: data.outline }}
      data-selected={selected}
      data-pooled={data.pooled}
      data-target={target}
      data-testid={`datacenter-${data.name}`}
    >
      <div className={styles.areaHead}>
        <strong title={data.name}>{data.name === '' ? say(msg`no name`) : data.name}</strong>
        {data.leaderless ? (
          <span className={styles.leaderless}>
            <TriangleAlert size={14} aria-hidden /> {say(msg`no leader, writes have stopped`)}
          </span>
        ) : (
          <span className={styles.areaSummary}>{areaSummary(data, say).join(' · ')}</span>
        )}
        {data.collapsible && (
          <button
            type="button"
            className={`${styles.collapse} nodrag`}
            aria-expanded={!hidden}
            onClick={() => toggle(id)}
            // Prevents two quick clicks from counting as a double click on the datacenter.
            onDoubleClick={(event) => event.stopPropagation()}
            data-testid={`collapse-${data.name}`}
          >
            <Chevron size={14} aria-hidden />
            {hidden
              ? say(plural(data.hiddenClients, msg`show 1 client`, msg`show ${data.hiddenClients} clients`))
              : say(msg`hide clients`)}
          </button>
        )}
        {services !== undefined && (
          <span className={styles.areaServices} data-testid={`services-in-${data.name}`}>
            {say(services)}
            {down !== undefined && <strong> · {say(down)}</strong>}
          </span>
        )}
      </div>
      <Painting area={id} x={positionAbsoluteX} y={positionAbsoluteY} />
      {data.servers + data.clients === 0 && (
        <p className={styles.areaEmpty}>
          {say(data.observed ? msg`No nodes are visible.` : msg`Drop a server or a host here.`)}
        </p>
      )}
      {data.pooled && (
        <p className={styles.areaNote}>
          {say(msg`The outline marks the LAN gossip pool of all ${data.servers} servers`)}
        </p>
      )}
    </div>
  );
}

function boxOf(node: InternalNode | undefined): Box | null {
  if (node === undefined) return null;
  const { x, y } = node.internals.positionAbsolute;
  const width = node.measured.width ?? node.width;
  const height = node.measured.height ?? node.height;
  return width === undefined || height === undefined ? null : { x, y, width, height };
}

/** Draws a link: LAN gossip thin, WAN gossip thick and dashed, client RPC dotted; the label shows the round-trip time. */
function LinkEdge({ id, source, target, data }: EdgeProps<LinkEdgeType>) {
  const say = useSay();
  const a = boxOf(useInternalNode(source));
  const b = boxOf(useInternalNode(target));
  const isEncrypted = useTunnel();
  if (a === null || b === null || data === undefined) return null;
  const { link } = data;
  const { path, label } = lineOf(link, a, b);
  const text = labelOf(link);
  const style = { transform: `translate(-50%, -50%) translate(${label.x}px, ${label.y}px)` };
  if (link.blocked !== undefined)
    return (
      <>
        <BaseEdge id={id} path={path} className={styles.blocked ?? ''} />
        <EdgeLabelRenderer>
          <BlockedMark directions={link.blocked} style={style} />
        </EdgeLabelRenderer>
      </>
    );
  return (
    <>
      <g className={styles.named}>
        <title>{say(LINK_TERMS[link.kind].title)}</title>
        <BaseEdge
          id={id}
          interactionWidth={8}
          path={path}
          className={`${styles.link} ${styles[link.kind]} ${link.broken ? styles.broken : ''}`}
        />
      </g>
      {(text !== '' || isEncrypted) && (
        <EdgeLabelRenderer>
          <span
            className={styles.linkLabel}
            data-kind={link.kind}
            data-broken={link.broken || undefined}
            style={style}
          >
            {isEncrypted && <Lock size={10} aria-hidden />}
            {text}
          </span>
        </EdgeLabelRenderer>
      )}
    </>
  );
}

interface BlockedMarkProps {
  readonly directions: readonly Direction[];
  readonly style: CSSProperties;
}

function BlockedMark({ directions, style }: BlockedMarkProps) {
  const say = useSay();
  const words = directions.map(({ from, to }) => say(msg`Blocked from ${from} to ${to}`)).join('\n');
  return (
    <span
      className={styles.blockedMark}
      role="img"
      aria-label={words}
      title={words}
      style={style}
      data-testid="blocked-link"
    >
      <Ban size={14} strokeWidth={2.6} aria-hidden />
    </span>
  );
}
