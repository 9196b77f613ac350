import { useMemo } from 'react';
import { firstService } from '../../../shared/capabilities/registrar/labels/first-service.js';
import { likeliestWebContainer } from '../../../shared/capabilities/registrar/live/web-container.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { lacksDiscovery, SET_UP_DISCOVERY, setUpDiscovery } from '../../commands/discovery.js';
import { useSay } from '../../i18n/index.js';
import { useContainersOf } from '../../stores/host-containers.js';
import { useLive } from '../../stores/live.js';
import { useRun } from '../../stores/run.js';
import { useVisit } from '../../stores/visit.js';
import { CommandSteps } from '../../ui/Code.js';
import { useAppliedTopology } from './applied.js';
import { Action } from './Card.js';
import { OwnLabels } from './OwnLabels.js';
import styles from './overview.module.css';

/** Returns the user's running containers on all hosts; undefined until each host has answered or failed. */
function useOwnContainers(topology: Topology | undefined) {
  const hosts = useMemo(
    () => (topology?.registerContainers ? allNodes(topology).map(({ host }) => host.name) : []),
    [topology],
  );
  const listings = useContainersOf(hosts);
  if (listings.size < hosts.length) return undefined;
  return [...listings]
    .flatMap(([host, listing]) =>
      listing === 'failed' ? [] : listing.containers.map((one) => ({ ...one, host })),
    )
    .filter(({ own, state }) => !own && state === 'running');
}

/** Says that there are no services, and how a container becomes the first one. @param guided false: Raftyard cannot set that up now */
export function FirstService({ guided }: { readonly guided: boolean }) {
  const say = useSay();
  const hidden = useVisit((visit) => visit.nextStepsHidden);
  const applied = useAppliedTopology();
  const topology = guided && !hidden ? applied : undefined;
  const optInHosts = useLive(({ liveState }) => liveState?.optInHosts);
  const port = useRun(({ view }) => view?.examplePort);
  const containers = useOwnContainers(topology);
  const commands = topology === undefined ? [] : firstService(topology, optInHosts ?? [], port);
  const canRegister = commands.length > 0;
  const canSetUp = lacksDiscovery(topology);
  const hasContainers = containers !== undefined && containers.length > 0;
  const web = likeliestWebContainer(containers ?? []);
  const none =
    hasContainers && canRegister
      ? msg`None of these containers has a name in Consul yet. Choose one to see the labels that register it.`
      : msg`No services are registered yet.`;
  return (
    <>
      <div className={styles.none}>
        <span className={styles.grows}>
          {say(
            canSetUp
              ? msg`No services are registered yet. With service discovery, containers register themselves and find each other by name.`
              : none,
          )}
        </span>
        {canSetUp && <Action variant="filled" label={SET_UP_DISCOVERY} run={setUpDiscovery} />}
        {(canSetUp || canRegister) && (
          <Action
            variant="subtle"
            label={msg`Hide`}
            run={() => useVisit.setState({ nextStepsHidden: true })}
          />
        )}
      </div>
      {canRegister && topology && web && (
        <div className={styles.commands} data-testid="own-labels">
          <OwnLabels container={web} topology={topology} />
        </div>
      )}
      {canRegister && containers?.length === 0 && (
        <div className={styles.commands}>
          <CommandSteps steps={commands} testId="next-command" />
        </div>
      )}
    </>
  );
}
