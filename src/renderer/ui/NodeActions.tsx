import { ActionIcon, Button, Group, Modal, TextInput, Tooltip } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { Play, RotateCw, Square, Wrench } from 'lucide-react';
import { useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import { maintenanceEffect, quorumAfterLosing } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { notify, notifyError } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import { call, newTask } from '../lib/ipc.js';
import { queryClient } from '../lib/queries.js';
import { useLive } from '../stores/live.js';
import { ErrorNote } from './parts.js';
import styles from './parts.module.css';

type Operation = 'start' | 'stop' | 'restart';
const ICON = { start: Play, stop: Square, restart: RotateCw };

interface NodeActionsProps {
  readonly datacenter: string;
  readonly node: string;
}

const doneLabels = (node: string) => ({
  start: msg`${node} was started.`,
  stop: msg`${node} was stopped.`,
  restart: msg`${node} was restarted.`,
});

const costLabels = (alive: number, voters: number) => ({
  safe: msg`${alive} of ${voters} voters remain. Writes continue, even if one more fails.`,
  'at-risk': msg`${alive} of ${voters} voters remain: losing one more stops writes.`,
  stopped: msg`${alive} of ${voters} voters remain: there is no quorum, and writes stop until it is running again.`,
});

const operationLabels = (node: string) => ({
  start: msg`Start ${node}`,
  stop: msg`Stop ${node}`,
  restart: msg`Restart ${node}`,
});

const VERB_LABELS = {
  start: msg`Start`,
  stop: msg`Stop`,
  restart: msg`Restart`,
};

const ANYWAY_LABELS = {
  start: msg`Start anyway`,
  stop: msg`Stop anyway`,
  restart: msg`Restart anyway`,
};

/**
 * Starts, stops and restarts a node's container, and shows the consequences before a stop. If the other servers report that they need this
 * server for quorum, stopping it requires a second confirmation.
 */
export function NodeActions({ datacenter, node }: NodeActionsProps) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const [asking, setAsking] = useState<Operation | null>(null);
  const [refusal, setRefusal] = useState<ErrorEnvelope | null>(null);
  const ask = (operation: Operation | null, why: ErrorEnvelope | null = null): void => {
    setAsking(operation);
    setRefusal(why);
  };
  const { mutate, isPending, variables } = useMutation(
    {
      onMutate: () => ask(null),
      mutationFn: (request: { operation: Operation; anyway: boolean }) =>
        call('live:operate', { task: newTask('operate'), datacenter, node, ...request }),
      onSuccess: (_, { operation }) => notify(say(doneLabels(node)[operation])),
      onError: (error, { operation, anyway }) => {
        const envelope = toEnvelope(error);
        if (envelope.code === 'blocked' && !anyway) ask(operation, envelope);
        else notifyError(error);
      },
    },
    queryClient,
  );
  const operate = (operation: Operation, anyway = false): void => mutate({ operation, anyway });
  const found = liveState?.datacenters
    .find((dc) => dc.name === datacenter)
    ?.nodes.find((entry) => entry.name === node);
  if (found === undefined || found.container === null || found.container === 'missing') return null;
  const running = found.container === 'running' || found.container === 'restarting';
  const possible: readonly Operation[] = running ? ['restart', 'stop'] : ['start'];
  const outlook = liveState === null ? null : quorumAfterLosing(liveState, datacenter, [node]);
  const cost =
    outlook === null || found.role === 'client'
      ? say(msg`Its services and checks are unavailable while it is down. The servers are not affected.`)
      : say(costLabels(outlook.aliveAfter, outlook.voters)[outlook.writes]);
  return (
    <Group gap={6}>
      {possible.map((operation) => {
        const Icon = ICON[operation];
        return (
          <Tooltip key={operation} label={say(operationLabels(node)[operation])}>
            <ActionIcon
              variant="default"
              size="md"
              loading={isPending && variables.operation === operation}
              disabled={isPending}
              aria-label={say(operationLabels(node)[operation])}
              onClick={() => (operation === 'start' ? operate(operation) : ask(operation))}
              data-testid={`${operation}-${node}`}
            >
              <Icon size={15} />
            </ActionIcon>
          </Tooltip>
        );
      })}
      {found.status === 'alive' && (
        <Maintenance datacenter={datacenter} node={node} reason={found.maintenance} />
      )}
      <Modal
        opened={asking !== null}
        onClose={() => ask(null)}
        title={<strong>{asking === null ? '' : say(operationLabels(node)[asking])}</strong>}
      >
        {refusal === null ? (
          <p className={styles.cost} data-writes={outlook?.writes}>
            {cost}
          </p>
        ) : (
          <ErrorNote error={refusal} testId="not-spared" />
        )}
        <Group justify="flex-end" mt="md">
          <Button variant="default" onClick={() => ask(null)} data-autofocus>
            {say(msg`Cancel`)}
          </Button>
          <Button
            color={
              refusal === null && (outlook?.writes === 'safe' || found.role === 'client') ? 'raft' : 'red'
            }
            onClick={() => asking !== null && operate(asking, refusal !== null)}
            data-testid={refusal === null ? 'confirm-operation' : 'anyway-operation'}
          >
            {asking === null ? '' : say(refusal === null ? VERB_LABELS[asking] : ANYWAY_LABELS[asking])}
          </Button>
        </Group>
      </Modal>
    </Group>
  );
}

interface MaintenanceProps {
  readonly datacenter: string;
  readonly node: string;
  /** Id of one service of the node; undefined: the node itself. */
  readonly service?: string;
  /** Reason for the current maintenance mode; undefined if it is off. */
  readonly reason: string | undefined;
}

const MAX = 400;

/** Switches maintenance mode of a node or a service instance, which excludes it from query results; shows the consequences first. */
export function Maintenance({ datacenter, node, service, reason: now }: MaintenanceProps) {
  const say = useSay();
  const liveState = useLive((state) => state.liveState);
  const [asking, setAsking] = useState(false);
  const [reason, setReason] = useState('');
  const what = service === undefined ? node : say(msg`${service} on ${node}`);
  const on = now === undefined;
  const { mutate: go, isPending: busy } = useMutation(
    {
      onMutate: () => setAsking(false),
      mutationFn: async () => {
        const of = service === undefined ? {} : { service };
        const text = reason.trim();
        await call('live:maintenance', {
          task: newTask('maintenance'),
          node,
          ...of,
          on,
          reason: on ? text : '',
        });
        notify(say(on ? msg`${what} is in maintenance.` : msg`${what} is out of maintenance.`));
      },
      onError: notifyError,
    },
    queryClient,
  );
  const outlook = liveState === null ? null : maintenanceEffect(liveState, datacenter, node, service);
  const label = say(on ? msg`Put ${what} into maintenance` : msg`Take ${what} out of maintenance`);
  const id = service === undefined ? node : `${node}-${service}`;
  return (
    <>
      <Tooltip label={label}>
        <ActionIcon
          variant={on ? 'default' : 'light'}
          color={on ? 'gray' : 'orange'}
          size="md"
          loading={busy}
          aria-label={label}
          aria-pressed={!on}
          onClick={() => (on ? setAsking(true) : go())}
          data-testid={`maintenance-${id}`}
        >
          <Wrench size={15} />
        </ActionIcon>
      </Tooltip>
      <Modal opened={asking} onClose={() => setAsking(false)} title={<strong>{label}</strong>}>
        <form
          onSubmit={(event) => {
            event.preventDefault();
            go();
          }}
        >
          <p className={styles.cost}>
            {say(
              service === undefined
                ? msg`DNS and health queries exclude all its services until you end maintenance. The agent keeps running, and a server keeps its vote.`
                : msg`DNS and health queries exclude it until you end maintenance.`,
            )}
          </p>
          {outlook !== null && (
            <p
              className={styles.cost}
              data-writes={outlook.emptied.length > 0 ? 'stopped' : 'safe'}
              data-testid="maintenance-cost"
            >
              {outlook.emptied.length > 0
                ? say(msg`No other instance is available for ${outlook.emptied.join(', ')}.`)
                : outlook.instances.length > 0
                  ? say(msg`Other instances of its services remain available.`)
                  : say(msg`None of its services currently appears in any response.`)}
            </p>
          )}
          <TextInput
            mt="sm"
            label={say(msg`Reason`)}
            description={say(msg`Optional; shown to others.`)}
            maxLength={MAX}
            value={reason}
            onChange={(event) => setReason(event.currentTarget.value)}
            data-autofocus
          />
          <Group justify="flex-end" mt="md">
            <Button variant="default" onClick={() => setAsking(false)}>
              {say(msg`Cancel`)}
            </Button>
            <Button
              type="submit"
              color={outlook !== null && outlook.emptied.length > 0 ? 'red' : 'raft'}
              data-testid="confirm-maintenance"
            >
              {say(msg`Start maintenance`)}
            </Button>
          </Group>
        </form>
      </Modal>
    </>
  );
}
