/** Finds what the loss of a single host would take down. Pure. */
import { groupBy } from '../../../group-by.js';
import { isUnreadPlace, rowKeyOf, type TableColumn } from './table-columns.js';
import { isFailure, type Workload } from './workloads.js';

const mayServe = ({ state }: Workload): boolean =>
  state !== 'stopped' && state !== 'planned' && (!isFailure(state) || state === 'unregistered');

/** Returns each host with the services and containers that run nowhere else. A cluster of one host needs no such list. */
export function soleHosts(columns: readonly TableColumn[]): { host: string; names: string[] }[] {
  const places = columns
    .flatMap((column) => column.places)
    .filter(({ reading }) => reading !== 'not-deployed');
  if (places.length < 2) return [];
  const reachable = places.filter(({ state }) => state !== 'unreachable');
  // The catalog has the services of an unread host, but not its other containers.
  const knowsContainers = !reachable.some(isUnreadPlace);
  const serving = reachable.flatMap(({ host, workloads }) =>
    workloads
      .filter((workload) => mayServe(workload) && (workload.isService || knowsContainers))
      .map((workload) => ({ host, name: workload.name, key: rowKeyOf(workload) })),
  );
  const sole = [...groupBy(serving, ({ key }) => key).values()]
    .filter(([first, ...others]) => others.every(({ host }) => host === first.host))
    .map(([first]) => first);
  return [...groupBy(sole, ({ host }) => host)].map(([host, own]) => ({
    host,
    names: [...new Set(own.map(({ name }) => name))],
  }));
}
