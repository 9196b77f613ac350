/** Finds Compose projects, such as staging and production, whose containers have become one service. Pure. */
import { cleanField } from '../../../clean.js';
import { groupBy } from '../../../group-by.js';
import { firstOf, msg } from '../../../text/index.js';
import type { HostContainers, ListedContainer } from './containers.js';

/** The catalog ignores case. */
const serviceNames = ({ services }: ListedContainer): string[] => [
  ...new Set(services.map(({ name }) => name.toLowerCase())),
];

/** Adds a remark to each container whose service another project in its datacenter provides too. */
export function withProjectRemarks(hosts: readonly HostContainers[]): HostContainers[] {
  const claims = hosts.flatMap(({ datacenter, containers }) =>
    containers.flatMap((one) =>
      serviceNames(one).map((name) => ({ key: `${datacenter} ${name}`, project: one.project })),
    ),
  );
  const projects = new Map(
    [...groupBy(claims, ({ key }) => key)].map(([key, same]) => [
      key,
      [...new Set(same.flatMap(({ project }) => project ?? []))],
    ]),
  );
  const remarked = (container: ListedContainer, datacenter: string): ListedContainer => {
    const remarks = serviceNames(container).flatMap((name) => {
      const sharing = projects.get(`${datacenter} ${name}`) ?? [];
      return container.project === undefined || sharing.length < 2
        ? []
        : msg`The Compose projects ${firstOf(
            sharing.map((one) => cleanField(one, 60)),
            5,
          )} share the service name ${name}, so a request can reach any of them.`;
    });
    return remarks.length === 0
      ? container
      : { ...container, remarks: [...remarks, ...(container.remarks ?? [])] };
  };
  return hosts.map((host) => ({
    ...host,
    containers: host.containers.map((one) => remarked(one, host.datacenter)),
  }));
}
