/** Finds the containers of all hosts, by their names, services and images, and what can be done to them. */
import { Container, RotateCw, ScrollText, Square } from 'lucide-react';
import { useMemo } from 'react';
import type { ListedContainer } from '../../../shared/capabilities/registrar/live/containers.js';
import { groupBy } from '../../../shared/group-by.js';
import { titleOf } from '../../../shared/operations/start-container/types.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import { groupName } from '../../../shared/values/group-name.js';
import { showContainerLog, showServiceLog } from '../../commands/pages.js';
import { changeContainers, changesOfListed, restartAll } from '../../commands/start-container.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useContainersOf } from '../../stores/host-containers.js';
import { type Entry, indexOf, search } from './search.js';

type Placed = ListedContainer & { readonly host: string };

function containerEntry({ host, name, image, services, composeService }: Placed): Entry {
  return {
    group: 'container',
    icon: Container,
    title: name,
    detail: `${host} · ${image}`,
    aliases: [...services.map((service) => service.name), composeService ?? name],
    run: () => showContainerLog(host, name),
  };
}

function containerActions(container: Placed): Entry[] {
  const { host, id, name, services } = container;
  return changesOfListed(container).map((change) => {
    const request = { change, targets: [{ host, id, name }] } as const;
    return {
      group: 'container',
      icon: change === 'stop' ? Square : RotateCw,
      title: titleOf(request),
      synonyms: services.map((service) => service.name).join(' '),
      run: () => void changeContainers(request),
    };
  });
}

function serviceActions([name, containers]: [string, Placed[]]): Entry[] {
  if (containers.length < 2) return [];
  const restart = restartAll(containers.filter((one) => changesOfListed(one).includes('restart')));
  const logs = { icon: ScrollText, title: msg`Logs of ${name}`, run: () => showServiceLog(name, containers) };
  const restarts = restart
    ? [
        {
          icon: RotateCw,
          title: msg`Restart all containers of ${name}`,
          aliases: [msg`Restart ${name}`],
          run: restart,
        },
      ]
    : [];
  return [logs, ...restarts].map((entry) => ({ group: 'container', ...entry }));
}

/** Returns the containers that match a query. The hosts are read once something is typed. */
export function useContainerMatches(query: string): readonly Entry[] {
  const topology = useDocument(validTopology);
  const isWanted = query.trim() !== '' && topology !== undefined;
  const hosts = useMemo(
    () => (isWanted ? allNodes(topology).map(({ host }) => host.name) : []),
    [isWanted, topology],
  );
  const listings = useContainersOf(hosts);
  const index = useMemo(() => {
    const all = [...listings].flatMap(([host, listing]) =>
      listing === 'failed' ? [] : listing.containers.flatMap((one) => (one.own ? [] : { ...one, host })),
    );
    const services = groupBy(all, (one) => (one.services[0] ?? one.defines?.[0])?.name ?? groupName(one));
    return indexOf([
      ...all.map(containerEntry),
      ...[...services].flatMap(serviceActions),
      ...all.flatMap(containerActions),
    ]);
  }, [listings]);
  return useMemo(() => search(index, query), [index, query]);
}
