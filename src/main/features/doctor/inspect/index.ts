/** Takes the readings that only `doctor` needs. All throw only when canceled. */
import { groupBy } from '../../../../shared/group-by.js';
import { AGENT_DOWN, type Evidence, NO_LOGIN, PENDING } from '../../../../shared/live/evidence.js';
import type { InspectedAgent, Inspection } from '../../../../shared/live/inspection.js';
import { complete, mapReading, type Reading, unavailable, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import { text } from '../../../../shared/topology/lenient.js';
import { defined } from '../../../../shared/values/defined.js';
import { consulApi } from '../../../consul/client.js';
import { attempt } from '../../../consul/reading.js';
import type { NodeLocation } from '../../../engine/agents/servers.js';
import type { HostConnection } from '../../../host/types.js';
import { settingOf } from '../../../probes/agent/agent-config.js';
import { settingsOf } from '../../../probes/agent/settings.js';
import { certificateReader } from '../../../probes/certificates/describe.js';
import { unmanagedOf } from '../../import/routes.js';
import { type ApiOf, readAccess, readAgentView, readMoves } from './api.js';
import { inspectDatacenter } from './datacenter.js';
import { readFiles } from './files.js';
import { listenToLog, readLog } from './log.js';
import type { FoundAgent, Machine } from './machine.js';
import { testPorts } from './ports.js';

type Readings = Pick<Inspection, 'agents' | 'ports' | 'datacenters'>;

/** A node on a machine that was read. */
export interface Site {
  readonly node: NodeLocation;
  readonly machine: Machine;
  /** The machine's name. */
  readonly host: string;
  /** Reaches the node's agent. */
  readonly connection: HostConnection;
  readonly found: FoundAgent | undefined;
}

const NOT_FOUND = unavailable({ cause: 'failed', reason: msg`the agent was not found on its host` }, 0);

async function readSite({ node, machine, connection, found }: Site, signal: AbortSignal, timeoutMs: number) {
  const apiOf: ApiOf = (options) =>
    consulApi(connection, { container: node.container, signal, timeoutMs, ...options });
  const [asked, files, stored] = await Promise.all([
    readAgentView(apiOf),
    found ? attempt(readFiles(machine, found, settingsOf(found), signal)) : NOT_FOUND,
    found
      ? readLog(
          machine,
          found,
          { ...defined({ unit: found.unit?.['Id'] }), ...unmanagedOf(found), ...connection.host.unmanaged },
          signal,
        )
      : NOT_FOUND,
  ]);
  const { reported, ...views } = asked;
  const isKnown = reported.state === 'complete' || found?.unread.length === 0;
  const settings = settingsOf(found, visibleIn(reported));
  const isSick = !visibleIn(views.leader) && reported.state === 'complete';
  const log = stored.state === 'unavailable' && isSick ? await listenToLog(connection, signal) : stored;
  const configuredKey = (found && text(settingOf(found, 'encrypt'))) || undefined;
  const keyring = visibleIn(files)?.data?.keyring ?? [];
  return {
    apiOf,
    files,
    configuredKey,
    keyring,
    // Anything but silence shows that it listens.
    responds: [reported, views.members, views.leader].some(({ state }) => state !== 'unavailable'),
    views: {
      ...views,
      log,
      settings: isKnown
        ? complete(settings)
        : unavailable({ cause: 'failed', reason: msg`its configuration cannot be read` }),
    },
  };
}

/** Inspects agents on their hosts. */
export async function inspectSites(
  sites: readonly Site[],
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Readings> {
  const read = await Promise.all(
    sites.map(async (site) => ({ ...site, ...(await readSite(site, signal, timeoutMs)) })),
  );
  const keys = [...new Set(read.flatMap(({ keyring, configuredKey }) => [...keyring, configuredKey]))];
  const holders = read.map(({ node, files }) => ({
    ca: '',
    certificate: '',
    ...visibleIn(files),
    node: node.name,
  }));
  const certificatesOf = certificateReader(holders);
  const agents = read.map(async (one): Promise<InspectedAgent> => {
    const { node, host, found, apiOf, files, views, configuredKey, keyring, responds } = one;
    const settings = visibleIn(views.settings);
    const [moved, access] = await Promise.all([
      responds ? readMoves(apiOf(), views.log, signal) : AGENT_DOWN,
      visibleIn(views.leader)
        ? readAccess(
            apiOf,
            views.log,
            settings?.nodeName ?? node.name,
            found && { found, files: visibleIn(files) },
          )
        : undefined,
    ]);
    const { data, ca = '', certificate = '' } = visibleIn(files) ?? {};
    const unread = [ca === '' && settings?.tls.caFile, certificate === '' && settings?.tls.certFile].flatMap(
      (path) => path || [],
    );
    const isInMemory = found !== undefined && found.dataDir === undefined && found.unread.length === 0;
    return {
      node: node.name,
      datacenter: node.datacenter,
      host,
      ...views,
      runtime: mapReading(files, ({ runtime }) => runtime),
      moved,
      access,
      data:
        data || isInMemory
          ? complete({
              nodeId: (found && text(settingOf(found, 'node_id'))) || data?.nodeId,
              gossipKeys: keyring.map((key) => keys.indexOf(key)),
              configuredKey: configuredKey === undefined ? undefined : keys.indexOf(configuredKey),
              raftStores: isInMemory ? [] : data?.raftStores,
              readOnly: data?.readOnly ?? false,
              free: data?.free,
              freeInodes: data?.freeInodes,
            })
          : unavailable({ cause: 'no-access', reason: msg`the data directory cannot be read` }),
      certificates:
        unread.length > 0
          ? unavailable({ cause: 'failed', reason: msg`cannot read ${unread}` })
          : mapReading(files, (own) => certificatesOf({ ...own, node: node.name })),
    };
  });
  const peers = read.flatMap(({ node, machine, found, views, responds, keyring, configuredKey, apiOf }) => {
    const settings = visibleIn(views.settings);
    if (!responds || settings === undefined) return [];
    const key = keyring[0] ?? configuredKey ?? (settings.encrypted ? null : undefined);
    const ask = () => apiOf().agentChecks();
    return { node: node.name, machine, settings, containerAddress: found?.container?.address, key, ask };
  });
  const led = read
    .filter(({ views }) => visibleIn(views.leader))
    .sort((a, b) => Number(b.node.role === 'server') - Number(a.node.role === 'server'));
  const datacenters = [...groupBy(led, ({ node }) => node.datacenter)].map(([name, [{ apiOf }]]) =>
    inspectDatacenter(name, apiOf()),
  );
  const [ports, inspected, ofDatacenters] = await Promise.all([
    testPorts(peers),
    Promise.all(agents),
    Promise.all(datacenters),
  ]);
  return { agents: inspected, ports, datacenters: ofDatacenters };
}

/**
 * Inspects the agent at an address.
 * @param observed what `status` reads meanwhile; resolves to whether that shows a problem, for which the agent's log is listened to
 */
export async function inspectAddress(
  connection: HostConnection,
  observed: Promise<{ readonly evidence: Evidence; readonly isSick: boolean }>,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Readings> {
  const apiOf: ApiOf = (options) => consulApi(connection, { signal, timeoutMs, ...options });
  const [{ reported, ...views }, { evidence, isSick }] = await Promise.all([readAgentView(apiOf), observed]);
  const settings = mapReading(reported, (config) => settingsOf(undefined, config));
  const node = visibleIn(settings)?.nodeName ?? evidence.survey.agents[0]?.node ?? connection.host.name;
  const unheard: Reading<never> = visibleIn(reported) ? NO_LOGIN : PENDING;
  const [log, ...datacenters] = await Promise.all([
    isSick && visibleIn(reported) ? listenToLog(connection, signal) : unheard,
    ...evidence.datacenters.flatMap(({ name, forwarded, checks }) =>
      visibleIn(checks) ? inspectDatacenter(name, apiOf(forwarded ? { datacenter: name } : {})) : [],
    ),
  ]);
  const agent: InspectedAgent = {
    node,
    datacenter: evidence.datacenters[0]?.name ?? '',
    host: evidence.address?.url ?? connection.host.name,
    ...views,
    settings,
    log,
    moved:
      views.failing.state === 'unavailable'
        ? unavailable(views.failing.gap)
        : await readMoves(apiOf(), log, signal),
    access: await readAccess(apiOf, log, node),
    runtime: NO_LOGIN,
    data: NO_LOGIN,
    certificates: NO_LOGIN,
  };
  return { agents: [agent], ports: NO_LOGIN, datacenters };
}
