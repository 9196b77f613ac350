/** Finds the containers of all hosts, by their names, services and images. */
import { Container } from 'lucide-react';
import { useMemo } from 'react';
import type { ListedContainer } from '../../../shared/capabilities/registrar/live/containers.js';
import { allNodes } from '../../../shared/topology/index.js';
import { showContainerLog } from '../../commands/pages.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useContainersOf } from '../../stores/host-containers.js';
import { type Entry, indexOf, search } from './search.js';

function containerEntry(host: string, { name, image, services, composeService }: ListedContainer): Entry {
  return {
    group: 'container',
    icon: Container,
    title: name,
    detail: `${host} · ${image}`,
    aliases: [...services.map((service) => service.name), composeService ?? name],
    run: () => showContainerLog(host, name),
  };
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
    const entries = [...listings].flatMap(([host, listing]) =>
      listing === 'failed'
        ? []
        : listing.containers.flatMap((container) => (container.own ? [] : containerEntry(host, container))),
    );
    return indexOf(entries);
  }, [listings]);
  return useMemo(() => search(index, query), [index, query]);
}
