/** What the user can do to a container, or to all containers of a service. */
import { Group } from '@mantine/core';
import { Play, RotateCw, Square } from 'lucide-react';
import type { Replica } from '../../../shared/capabilities/registrar/live/table-rows.js';
import { msg } from '../../../shared/text/index.js';
import { showContainerLog, showServiceLog } from '../../commands/pages.js';
import {
  changeContainers,
  changesOf,
  type PlacedWorkload,
  restartAll,
  startContainer,
} from '../../commands/start-container.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../buttons.js';
import { CrashButtons } from '../CrashButtons.js';

/** Shows Logs, and what the container's state allows. Start stands out only after a crash. */
export function ContainerButtons({
  host,
  workload,
}: {
  readonly host: string;
  readonly workload: PlacedWorkload;
}) {
  const say = useSay();
  const { crash, listed } = workload;
  const changes = changesOf(workload);
  if (crash !== undefined && changes.includes('start')) return <CrashButtons host={host} container={crash} />;
  const container = crash ?? listed;
  if (container === undefined) return null;
  const { id, name } = container;
  const targets = [{ host, id, name }] as const;
  return (
    <Group gap={6} wrap="nowrap">
      <LogsButton host={host} name={name} />
      {changes.includes('start') && (
        <ActionButton
          label={msg`Start`}
          size="compact-xs"
          leftSection={<Play size={12} aria-hidden />}
          aria-label={say(msg`Start ${name}`)}
          onClick={() => void startContainer({ host, id, name })}
          data-testid="stopped-start"
        />
      )}
      {changes.includes('restart') && (
        <ActionButton
          label={msg`Restart`}
          size="compact-xs"
          leftSection={<RotateCw size={12} aria-hidden />}
          aria-label={say(msg`Restart ${name}`)}
          onClick={() => void changeContainers({ change: 'restart', targets })}
          data-testid="container-restart"
        />
      )}
      {changes.includes('stop') && (
        <ActionButton
          label={msg`Stop`}
          size="compact-xs"
          leftSection={<Square size={12} aria-hidden />}
          aria-label={say(msg`Stop ${name}`)}
          onClick={() => void changeContainers({ change: 'stop', targets })}
          data-testid="container-stop"
        />
      )}
    </Group>
  );
}

const containersOf = (replicas: readonly Replica[]) =>
  replicas.flatMap(({ listed, place }) => (listed ? { ...listed, host: place.host } : []));

/** Shows nothing for a single container, whose own buttons do the same. */
export function ServiceButtons({
  name,
  replicas,
}: {
  readonly name: string;
  readonly replicas: readonly Replica[];
}) {
  const containers = containersOf(replicas);
  if (containers.length < 2) return null;
  const restart = restartAll(containersOf(replicas.filter((one) => changesOf(one).includes('restart'))));
  return (
    <Group gap={6}>
      <ActionButton
        label={msg`All logs`}
        size="compact-xs"
        onClick={() => showServiceLog(name, containers)}
        data-testid="service-logs"
      />
      {restart && (
        <ActionButton
          label={msg`Restart all`}
          size="compact-xs"
          leftSection={<RotateCw size={12} aria-hidden />}
          onClick={restart}
          data-testid="service-restart"
        />
      )}
    </Group>
  );
}

export function LogsButton({ host, name }: { readonly host: string; readonly name: string }) {
  const say = useSay();
  return (
    <ActionButton
      label={msg`Logs`}
      size="compact-xs"
      aria-label={say(msg`Logs of ${name}`)}
      onClick={() => showContainerLog(host, name)}
      data-testid="container-logs"
    />
  );
}
