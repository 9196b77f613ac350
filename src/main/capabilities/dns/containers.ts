/** Reads which DNS settings a host's containers get. It inspects all of them only if some may differ from Docker's files. */

import type Docker from 'dockerode';
import type { ContainerDns } from '../../../shared/live/survey.js';
import { complete, gapOf, partial, type Reading, unavailable, visibleIn } from '../../../shared/reading.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { sameAddress } from '../../../shared/values/index.js';
import { attempt } from '../../consul/reading.js';
import { nameOf } from '../../host/docker/name.js';
import type { HostConnection } from '../../host/types.js';
import { bypassesHost } from '../../probes/container/busy.js';
import { parseResolver } from '../../probes/resolv-conf.js';
import type { RunScript } from '../../probes/unprompted.js';
import { readWorkloads } from '../../probes/workloads.js';
import { networksOn } from './docker-bridge.js';
import { isOwn } from './engine-servers.js';
import { readOutage } from './outage.js';
import { type DnsSettings, FILES_SCRIPT, isOfConsul, readAll, readDnsSettings } from './settings.js';

type Inspected = Docker.ContainerInspectInfo;

/** Finds what is left of Docker's earlier settings. Only a container's resolv.conf shows what it got when it started. */
async function readEarlierSettings(running: readonly Inspected[], settings: DnsSettings, run: RunScript) {
  const containers = running.filter(
    ({ ResolvConfPath, HostConfig }) => ResolvConfPath?.startsWith('/') && HostConfig.NetworkMode !== 'none',
  );
  const all = await readAll(
    run,
    FILES_SCRIPT,
    containers.map((info) => info.ResolvConfPath),
  );
  const inherited = containers.map((info, index) => {
    const { nameservers, search } = parseResolver(all.get(`file-${index}`) ?? []);
    // Containers that share a network namespace also share this file, and with it the options of one of them.
    const options = containers.flatMap((one) =>
      one.ResolvConfPath === info.ResolvConfPath ? one.HostConfig : [],
    );
    return {
      info,
      asks: options.every(({ Dns }) => !Dns?.length) && nameservers.some((one) => one === settings.address),
      searches:
        options.every(({ DnsSearch }) => !DnsSearch?.length) &&
        search.some((one) => isOfConsul(one) && !settings.hostSearch.includes(one)),
    };
  });
  const ofEngine = inherited.filter(
    ({ info }) => settings.isChanged && Date.parse(info.State.StartedAt) >= settings.engineStart,
  );
  return {
    isDefault: ofEngine.some(({ asks }) => asks),
    engineSearches: ofEngine.some(({ searches }) => searches),
    searching: inherited
      .filter(({ info, searches }) => searches && !isOwn(info))
      .map(({ info }) => nameOf(info)),
  };
}

/** @throws RaftyardError command-failed, Docker's errors, and those of the connection */
export async function readContainerDns(
  topology: Topology,
  connection: HostConnection,
  run: RunScript,
  listContainers: (connection: HostConnection) => Promise<readonly Docker.ContainerInfo[]>,
): Promise<Reading<ContainerDns>> {
  const hasResolver = topology.dns?.resolver === true;
  const [settings, networks, containers] = await Promise.all([
    readDnsSettings(topology, run, hasResolver),
    hasResolver ? networksOn(connection) : [],
    hasResolver ? listContainers(connection) : [],
  ]);
  const mayBeCutOff = networks.some(bypassesHost);
  const tried = await attempt(readOutage({ topology, connection, run, settings, networks, containers }));
  const outage = tried.state === 'complete' ? tried.value : unavailable(tried.gap);
  const { address, optIn, shortNames } = settings;
  const mayDiffer = !shortNames && (settings.isChanged || settings.hasLiveRestore);
  const workloads = mayDiffer || mayBeCutOff ? await readWorkloads(connection) : undefined;
  const running = (workloads && visibleIn(workloads.containers)) ?? [];
  const reading = mayDiffer ? await attempt(readEarlierSettings(running, settings, run)) : undefined;
  const earlier = reading && visibleIn(reading);
  const asksOnlyResolver = ({ HostConfig: { Dns } }: Inspected): boolean =>
    Dns?.length ? Dns.every((one) => one === address) : settings.isDefault || earlier?.isDefault === true;
  const found: ContainerDns = {
    optIn,
    shortNames,
    engineSearches: earlier?.engineSearches ?? false,
    searching: earlier?.searching ?? [],
    cutOff: running
      .filter(asksOnlyResolver)
      .map(nameOf)
      .filter((name) => workloads?.cutOff.includes(name)),
    upstream: settings.upstream.filter((one) => !sameAddress(one, connection.host.advertise)),
    ...(settings.upstreamTest.fails && { failingUpstream: settings.forwardsTo }),
    ...defined({ outage: visibleIn(outage) }),
  };
  const [gap = settings.upstreamTest.gap] = [
    outage,
    workloads?.containers,
    workloads?.bridges,
    reading,
  ].flatMap((one) => (one && gapOf(one)) ?? []);
  return gap === undefined ? complete(found) : partial(found, gap);
}
