/** Tells which services an application is known to use. Only then does the absence of a service prove harm. */
import { visibleIn } from '../../reading.js';
import { DNS_PORT } from '../paths/network.js';
import type { Case } from '../rules/case.js';

/** Returns whether an ID is a service's name, or has it between separators, as `web-1` has `web`. Logs name only the ID. */
export function isIdOf(id: string, service: string): boolean {
  const words = (text: string): string =>
    `-${text.toLowerCase().replace(/[^a-z]+/g, '-')}-`.replaceAll('--', '-');
  return id.toLowerCase().includes(service.toLowerCase()) && words(id).includes(words(service));
}

/** Returns whether a name is that of a monitoring target, or one that Registrator makes for each port that an image exposes. */
export const isIncidental = (service: string): boolean =>
  /exporter|metrics|cadvisor|telegraf|-(?:22|53|80|\d{3,5})$/i.test(service);

/** Returns whether applications seem to find services through DNS, and none is known to use the API. */
export function usesOnlyDns({ evidence: { paths, catalog }, agents }: Case): boolean {
  if (catalog?.hosts.some(({ apiClients }) => apiClients && visibleIn(apiClients)?.length)) return false;
  return paths
    ? paths.trips.some(({ dns }) => dns === 'named' || dns === 'configured')
    : agents.some(({ settings }) => settings?.dns?.hasRecursors || settings?.dns?.port === DNS_PORT);
}

/** Returns whether an application uses the name of one of these services or instances, and finds no instance under it. */
export function isMissed({ evidence: { paths } }: Case, ids: readonly string[]): boolean {
  const used = new Set(paths?.trips.flatMap(({ dns, name }) => (dns === 'named' ? name : [])));
  return (paths?.targets ?? []).some(
    ({ name, service, instances }) =>
      used.has(name) &&
      service !== undefined &&
      ids.some((id) => isIdOf(id, service)) &&
      visibleIn(instances)?.every(({ state }) => state !== 'passing' && state !== 'warning'),
  );
}
