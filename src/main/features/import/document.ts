/** Creates a cluster's document from its agents' descriptions. */

import { groupBy } from '../../../shared/group-by.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { sharedConfigs } from '../../../shared/topology/agent-config/import.js';
import { configOf } from '../../../shared/topology/agent-config/keys.js';
import { foundTopology, SETTINGS, serialiseTopology } from '../../../shared/topology/index.js';
import type { Datacenter, Node, Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import { settingOf } from '../../probes/agent/agent-config.js';
import { clusterSettings } from './cluster-settings.js';
import type { Described } from './describe.js';
import { imageOf } from './settings.js';

/** Consul's packages keep their data in /opt/consul, the default `workdir`. */
const SEPARATE_WORKDIR = '/opt/raftyard';

export const USUAL_WORKDIRS = [String(SETTINGS.workdir.default), SEPARATE_WORKDIR];

/** Returns the values in order, each once. */
export const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)];

/** Returns the server with the bootstrap flag: the one that expects others, else the first. */
const flaggedIn = (agents: readonly Described[]): Described | undefined =>
  agents.find(({ server, expect }) => server && expect > 0) ?? agents.find(({ server }) => server);

function datacenterOf(
  name: string,
  agents: readonly Described[],
  common: ReadonlySet<string>,
  own: (agent: Described) => Pick<Node, 'config'>,
): Datacenter {
  const flagged = flaggedIn(agents);
  return {
    name,
    nodes: agents.map((entry): Node => {
      const { running, host, settings } = entry.found;
      return {
        name: entry.name,
        host: host.name,
        role: entry.server ? 'server' : 'client',
        bootstrap: entry === flagged,
        container: running.container?.name ?? `consul-${entry.name}`,
        agentOptions: settings.agentOptions.filter((option) => !common.has(option)),
        ...own(entry),
        services: settings.services,
      };
    }),
  };
}

/** Returns whether only one of a datacenter's servers expects the others, as in the tutorial. */
function isClassic(agents: readonly Described[]): boolean {
  const servers = agents.filter(({ server }) => server);
  return servers.length > 1 && servers.filter(({ expect }) => expect > 0).length <= 1;
}

/** Returns the narrowest `api` that covers every agent. */
function apiOf(agents: readonly Described[]): Topology['api'] {
  const outward = agents.filter(({ exposed }) => exposed);
  if (outward.length === 0) return 'loopback';
  return outward.every(({ found }) => found.onBridge === true) ? 'containers' : 'exposed';
}

/** Returns whether the document gets the classic style, which has neither `config` nor `services`. */
export const hasClassicStyle = (agents: readonly Described[]): boolean =>
  agents.every(({ unmanaged, found }) => unmanaged === undefined && found.settings.services.length === 0) &&
  [...groupBy(agents, ({ datacenter }) => datacenter).values()].some(isClassic);

const imagesOf = (agents: readonly Described[]): string[] =>
  distinct(agents.map(({ found }) => imageOf(found.running)));

/** Returns the document. @param connected the document that it replaces */
export function documentOf(agents: readonly Described[], connected?: Topology): string {
  const primaries = agents.map(({ found }) =>
    settingOf(found.running, 'primary_datacenter', 'acl_datacenter'),
  );
  const names = distinct(agents.map(({ datacenter }) => datacenter)).sort(
    (a, b) => Number(primaries.includes(b)) - Number(primaries.includes(a)),
  );
  const groups = names.map((name) => agents.filter(({ datacenter }) => datacenter === name));
  const options = agents.map(({ found }) => found.settings.agentOptions);
  const common = new Set(options[0]?.filter((option) => options.every((other) => other.includes(option))));
  const classic = hasClassicStyle(agents);
  const configured = ({ server, found }: Described) => ({
    server,
    config: classic ? {} : found.settings.config,
  });
  const { settings, ownOf } = sharedConfigs(agents.map(configured));
  const base: Topology = foundTopology({
    name: connected?.name ?? 'imported',
    image: imagesOf(agents)[0] ?? '',
    bootstrap: classic ? 'classic' : 'robust',
    api: apiOf(agents),
    // The first plan must not change a running system: keep the owner's firewall.
    firewall: 'leave',
    disableUpdateCheck: false,
    data: agents.every(({ dataIn, found }) => dataIn !== undefined || found.running.form !== 'container')
      ? 'volume'
      : 'anonymous',
    hosts: agents.map(({ found: { host }, advertise, advertiseWan, httpApi, unmanaged }) => ({
      name: host.name,
      address: host.address,
      ssh: host.ssh,
      ...defined({ token: host.token, advertise, advertiseWan, httpApi }),
      unmanaged,
    })),
  });
  return serialiseTopology({
    ...base,
    ...defined({
      id: connected?.id,
      label: connected?.label,
      expect: connected?.expect,
      mute: connected?.mute,
    }),
    ...clusterSettings(agents).settings,
    ...(agents.some(({ unmanaged }) => unmanaged !== undefined) ? { workdir: SEPARATE_WORKDIR } : {}),
    ...(agents.some(({ found }) => found.undone)
      ? { workdir: `${SEPARATE_WORKDIR}-${base.id.slice(0, 8)}` }
      : {}),
    // Enable it if any agent has it, so that no recreated agent loses its metrics.
    ...(agents.some(({ prometheus }) => prometheus) ? { prometheus: true } : {}),
    agentOptions: [...common],
    ...settings,
    datacenters: groups.map((group, index) =>
      datacenterOf(names[index] ?? '', group, common, (agent) => configOf(ownOf(configured(agent)))),
    ),
  });
}

/** Returns a note if the hosts run different images: the document has one. */
export function imageNote(agents: readonly Described[]): readonly Text[] {
  const [image = '', ...others] = imagesOf(agents);
  return others.length === 0
    ? []
    : [msg`the hosts run different images (${[image, ...others]}); the document uses ${image}`];
}
