import { Button } from '@mantine/core';
import { Play, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { startableId, startContainer } from '../../commands/start-container.js';
import { useSay } from '../../i18n/index.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useHostContainers } from '../../stores/host-containers.js';
import { type ShownLog, usePages } from '../../stores/pages.js';
import { useNodeWorkloads } from '../../stores/workloads.js';
import { IconButton } from '../../ui/buttons.js';
import { LogPane, MAX_LOGS } from './LogPane.js';
import styles from './logs.module.css';

/** Shows the logs of a container or a service in a drawer at the bottom of the page. */
export function ContainerLog() {
  const log = usePages((state) => state.logContainer);
  return log && <Drawer key={`${log.containers[0]?.host}/${log.name}`} {...log} />;
}

/** Returns what is known about a container. Only its own host is read. */
function useWorkload(host: string, name: string) {
  const topology = useDocument(validTopology);
  const place = topology && allNodes(topology).find((one) => one.host.name === host);
  const listing = useHostContainers(host, true);
  const seen = listing === 'failed' ? undefined : listing;
  const workloads = useNodeWorkloads(place?.datacenter.name ?? '', place?.node.name ?? '', seen);
  return workloads.find(({ container }) => container === name);
}

function Drawer({ name, containers }: ShownLog) {
  const say = useSay();
  const drawer = useRef<HTMLElement>(null);
  const [opener] = useState(() => document.activeElement);
  useEffect(() => drawer.current?.focus(), []);
  const host = containers[0]?.host ?? '';
  const first = useWorkload(host, name);
  const workload = containers.length === 1 ? first : undefined;
  const id = workload && startableId(workload);
  const canStart = id !== undefined;
  const title = containers.length === 1 ? msg`Log of ${name} on ${host}` : msg`Logs of ${name}`;
  const sources = containers.slice(0, MAX_LOGS).map((one) => ({ within: one.host, name: one.name }));
  const close = (): void => {
    usePages.setState({ logContainer: null });
    if (opener instanceof HTMLElement) opener.focus();
  };
  return (
    <section
      ref={drawer}
      className={styles.drawer}
      tabIndex={-1}
      aria-label={say(msg`Logs of ${name}`)}
      onKeyDown={({ key }) => key === 'Escape' && close()}
      data-testid="container-log"
    >
      <header>
        <strong className="truncate">{say(title)}</strong>
        <span className="mono muted truncate">
          {sources.length < containers.length
            ? say(msg`First ${MAX_LOGS} of ${containers.length} containers`)
            : workload?.listed?.image}
        </span>
        {canStart && (
          <Button
            size="compact-xs"
            leftSection={<Play size={12} aria-hidden />}
            aria-label={say(msg`Start ${name}`)}
            onClick={() => void startContainer({ host, id, name })}
            data-testid="log-start"
          >
            {say(msg`Start`)}
          </Button>
        )}
        <IconButton label={msg`Close`} onClick={close} data-testid="close-log">
          <X size={16} />
        </IconButton>
      </header>
      {/* The stream ends with the container, so a start needs a new one. */}
      <LogPane key={String(canStart)} kind="container" {...{ sources, title, name }} />
    </section>
  );
}
