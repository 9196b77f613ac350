/** What the user can do to a container, or to all containers of a service. */
import { Group } from '@mantine/core';
import { Play, RotateCw, Square } from 'lucide-react';
import type { Replica } from '../../../shared/capabilities/registrar/live/table-rows.js';
import type { Workload } from '../../../shared/capabilities/registrar/live/workloads.js';
import { msg } from '../../../shared/text/index.js';
import { showContainerLog, showServiceLog } from '../../commands/pages.js';
import { changeContainers, restartAll, startableId, startContainer } from '../../commands/start-container.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../buttons.js';
import { CrashButtons } from '../CrashButtons.js';

/** Shows Logs, with Restart and Stop, or with Start for a container that does not run. Start stands out only after a crash. */
export function ContainerButtons({ host, workload }: { readonly host: string; readonly workload: Workload }) {
  const say = useSay();
  const { crash, listed } = workload;
  if (crash !== undefined) return <CrashButtons host={host} container={crash} />;
  if (listed === undefined) return null;
  const { id, name } = listed;
  const targets = [{ host, id, name }] as const;
  return (
    <Group gap={6} wrap="nowrap">
      <LogsButton host={host} name={name} />
      {startableId(workload) !== undefined && (
        <ActionButton
          label={msg`Start`}
          size="compact-xs"
          leftSection={<Play size={12} aria-hidden />}
          aria-label={say(msg`Start ${name}`)}
          onClick={() => void startContainer({ host, id, name })}
          data-testid="stopped-start"
        />
      )}
      {listed.state === 'running' && (
        <>
          <ActionButton
            label={msg`Restart`}
            size="compact-xs"
            leftSection={<RotateCw size={12} aria-hidden />}
            aria-label={say(msg`Restart ${name}`)}
            onClick={() => void changeContainers({ change: 'restart', targets })}
            data-testid="container-restart"
          />
          <ActionButton
            label={msg`Stop`}
            size="compact-xs"
            leftSection={<Square size={12} aria-hidden />}
            aria-label={say(msg`Stop ${name}`)}
            onClick={() => void changeContainers({ change: 'stop', targets })}
            data-testid="container-stop"
          />
        </>
      )}
    </Group>
  );
}

/** Shows nothing for a single container, whose own buttons do the same. */
export function ServiceButtons({
  name,
  replicas,
}: {
  readonly name: string;
  readonly replicas: readonly Replica[];
}) {
  const containers = replicas.flatMap(({ listed, place }) => (listed ? { ...listed, host: place.host } : []));
  if (containers.length < 2) return null;
  const restart = restartAll(containers);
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
