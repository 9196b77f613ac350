import { Button, Group, Loader, Menu, Tooltip } from '@mantine/core';
import { Crown, Ellipsis, Play, RotateCw, ScrollText, Square, Wrench } from 'lucide-react';
import { useState } from 'react';
import { msg } from '../../shared/text/index.js';
import {
  liveNode,
  maintenanceTitle,
  type NodeAction,
  type NodeName,
  nodeActions,
  setMaintenance,
  usePendingOperation,
} from '../commands/nodes.js';
import { useSay } from '../i18n/index.js';
import { useAction } from '../lib/tasks.js';
import { useCan } from '../stores/connection.js';
import { useLive } from '../stores/live.js';
import { machineOf } from '../stores/machines.js';
import { IconButton } from './buttons.js';
import { Dialog } from './dialogs.js';
import { MaintenanceForm } from './MaintenanceForm.js';

const ICONS = { start: Play, stop: Square, restart: RotateCw, transfer: Crown, logs: ScrollText };

interface NodeActionsProps extends NodeName {
  /** Limits the buttons to these actions. By default, all are shown. */
  readonly only?: readonly (NodeAction | 'maintenance')[];
}

/** Renders a button for each action that is currently possible on a node. */
export function NodeActions({ only, ...name }: NodeActionsProps) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const pending = usePendingOperation(name.node);
  const found = liveNode(liveState, name);
  const actions = nodeActions(liveState, name).filter(({ action }) => only?.includes(action) ?? true);
  if (actions.length === 0) return null;
  return (
    <Group gap={6}>
      {actions.map(({ action, label, title, run }) => {
        const Icon = ICONS[action];
        return (
          <Button
            key={action}
            variant={action === 'start' ? 'filled' : 'default'}
            size="compact-sm"
            h={28}
            leftSection={<Icon size={14} />}
            loading={pending === action}
            disabled={pending !== undefined && action !== 'logs'}
            aria-label={say(title)}
            onClick={run}
            data-testid={`${action}-${name.node}`}
          >
            {say(label)}
          </Button>
        );
      })}
      {found?.status === 'alive' && (only?.includes('maintenance') ?? true) && (
        <Maintenance {...name} reason={found.maintenance} />
      )}
    </Group>
  );
}

/** Renders a node's actions as menu items. They name Consul, because the host and its containers keep running. */
export function NodeMenuItems({ isLast = false, ...name }: NodeName & { readonly isLast?: boolean }) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const pending = usePendingOperation(name.node);
  const items = nodeActions(liveState, name).map(({ action, title, run }) => {
    const Icon = ICONS[action];
    return (
      <Menu.Item
        key={action}
        leftSection={<Icon size={15} />}
        disabled={pending !== undefined && action !== 'logs'}
        onClick={run}
        data-testid={`${action}-${name.node}`}
      >
        {say(title)}
      </Menu.Item>
    );
  });
  return (
    <>
      {items}
      {items.length > 0 && !isLast && <Menu.Divider />}
    </>
  );
}

/** Renders the button that opens a node's actions; nothing if none is possible. */
export function AgentMenu(name: NodeName) {
  const hasActions = useLive(({ liveState }) => nodeActions(liveState, name).length > 0);
  const isBusy = usePendingOperation(name.node) !== undefined;
  if (!hasActions) return null;
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <IconButton
          label={msg`Consul on ${machineOf(name.node)}`}
          display="flex"
          data-testid={`agent-menu-${name.node}`}
        >
          {isBusy ? <Loader size={14} /> : <Ellipsis size={16} />}
        </IconButton>
      </Menu.Target>
      <Menu.Dropdown>
        <NodeMenuItems {...name} isLast />
      </Menu.Dropdown>
    </Menu>
  );
}

interface MaintenanceProps extends NodeName {
  /** Reason for the current maintenance mode; undefined if it is off. */
  readonly reason: string | undefined;
}

/** Switches maintenance mode of a node, which excludes its services from query results; shows the consequences first. */
export function Maintenance(props: MaintenanceProps) {
  return useCan('maintenance') && <MaintenanceSwitch {...props} />;
}

function MaintenanceSwitch({ reason: now, ...target }: MaintenanceProps) {
  const { node } = target;
  const say = useSay();
  const [asking, setAsking] = useState(false);
  const on = now === undefined;
  const [go, busy] = useAction((reason: string | null) => {
    setAsking(false);
    return setMaintenance(node, undefined, reason);
  });
  const label = say(maintenanceTitle(target, on));
  const button = {
    variant: on ? 'default' : 'light',
    color: on ? 'gray' : 'orange',
    loading: busy,
    'aria-label': label,
    'aria-pressed': !on,
    onClick: () => (on ? setAsking(true) : go(null)),
    'data-testid': `maintenance-${node}`,
  };
  return (
    <>
      <Tooltip label={label}>
        <Button {...button} size="compact-sm" h={28} leftSection={<Wrench size={14} />}>
          {say(on ? msg`Maintenance` : msg`End maintenance`)}
        </Button>
      </Tooltip>
      <Dialog opened={asking} onClose={() => setAsking(false)} title={label}>
        <MaintenanceForm {...target} onStart={go} onCancel={() => setAsking(false)} />
      </Dialog>
    </>
  );
}
