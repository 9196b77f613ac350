/** The palette's entries for the things in a cluster: nodes, hosts, services, keys and settings. */
import { Box, FileKey, HardDrive, KeyRound, Layers, Server, SlidersHorizontal } from 'lucide-react';
import { type Message, msg } from '../../../shared/text/index.js';
import { isRetired } from '../../../shared/topology/defaults.js';
import type { SectionName } from '../../../shared/topology/setting-kinds.js';
import { NAMED_SETTINGS } from '../../../shared/topology/setting-labels.js';
import { openApplication, openKey, openService } from '../../commands/pages.js';
import { offers } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { drawnDraft } from '../../stores/members.js';
import { useUi } from '../../stores/ui.js';
import { action } from './action.js';
import type { Entry } from './search.js';

const ui = () => useUi.getState();

const SECTION_SYNONYMS: Readonly<Record<SectionName, Message>> = {
  image: msg`Docker image registry version pin{#synonyms}`,
  start: msg`bootstrap start{#synonyms}`,
  network: msg`network ports firewall{#synonyms}`,
  security: msg`security encryption{#synonyms}`,
  dns: msg`DNS resolver{#synonyms}`,
  containers: msg`registrar labels{#synonyms}`,
  config: msg`configuration{#synonyms}`,
  data: msg`data storage backup{#synonyms}`,
  autopilot: msg`autopilot{#synonyms}`,
  upkeep: msg`upgrades maintenance{#synonyms}`,
};

export const settingEntries = (): readonly Entry[] =>
  NAMED_SETTINGS.filter(
    ({ path: [key = ''] }) =>
      !['applications', 'expect', 'mute'].includes(key) && !isRetired(key) && offers().hosts,
  ).map(({ path, label, section }) => ({
    group: 'setting',
    icon: SlidersHorizontal,
    title: label,
    detail: path.join('.'),
    ...(section && { synonyms: SECTION_SYNONYMS[section] }),
    run: () => {
      // The section opens even if another setting hides the field.
      if (section !== undefined) ui().openSection(section, true);
      ui().goToField(path);
    },
  }));

const NODE_SETTINGS = {
  role: msg`Role`,
  bootstrap: msg`Bootstrap server`,
  container: msg`Container name`,
  agentOptions: msg`Extra agent options`,
  config: msg`Configuration`,
};

const HOST_SETTINGS = {
  address: msg`Address`,
  advertise: msg`Advertise address`,
  advertiseWan: msg`WAN address`,
  'ssh.user': msg`User`,
  'ssh.port': msg`Port`,
  'ssh.identity': msg`Private key`,
  'ssh.agent': msg`Use the SSH agent`,
  'ssh.passphrase': msg`Key passphrase`,
  'ssh.password': msg`Password`,
  'ssh.sudoPassword': msg`sudo password`,
  'ssh.jump': msg`Jump hosts`,
  'ssh.client': msg`Client{#ssh}`,
  'ssh.hostKeys': msg`Pinned host keys`,
};

/** Returns the settings of one node and one host: those that the query names, else the selected ones, else the first. */
export function ownSettingEntries(query: string): readonly Entry[] {
  const { datacenters, hosts } = useDocument.getState().shown.draft;
  const nodes = datacenters.flatMap((datacenter) => datacenter.nodes);
  const words: readonly string[] = query.toLowerCase().match(/[\w.-]+/g) ?? [];
  const isNamed = ({ name = '' }: { readonly name?: string | undefined }) =>
    words.includes(name.toLowerCase());
  const [selected] = ui().selection;
  const node =
    nodes.find(isNamed) ??
    (selected?.kind === 'node' ? datacenters[selected.datacenter]?.nodes[selected.node] : undefined) ??
    nodes[0];
  const host =
    hosts.find(isNamed) ??
    (selected?.kind === 'host' ? hosts[selected.host] : hosts.find(({ name }) => name === node?.host)) ??
    hosts[0];
  const entries = (
    of: typeof node | typeof host,
    labels: Record<string, Message>,
    synonyms: Message,
  ): Entry[] =>
    of === undefined
      ? []
      : Object.entries(labels).map(([key, title]) => ({
          group: 'setting',
          icon: SlidersHorizontal,
          title,
          detail: `${of.name ?? ''}: ${key}`,
          synonyms,
          run: () => ui().goToField([...of.path, ...key.split('.')]),
        }));
  return [
    ...entries(node, NODE_SETTINGS, msg`node setting{#synonyms}`),
    ...entries(host, HOST_SETTINGS, msg`host SSH setting{#synonyms}`),
  ];
}

/** Returns the datacenters, nodes and hosts of the document. */
export function topologyEntries(): readonly Entry[] {
  const { datacenters, hosts } = drawnDraft();
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const nodes = datacenters.flatMap((dc, datacenter): Entry[] => [
    {
      group: 'node',
      icon: Box,
      title: dc.name ?? '',
      detail: msg`Datacenter`,
      run: () => ui().goTo({ kind: 'datacenter', datacenter }),
    },
    ...dc.nodes.map(({ name = '', host = '' }, node): Entry => {
      const { address = '', advertise = address } = byName.get(host) ?? {};
      return {
        group: 'node',
        icon: Server,
        title: name,
        detail: [host, advertise].filter(Boolean).join(' · ') || (dc.name ?? ''),
        synonyms: address,
        run: () => ui().goTo({ kind: 'node', datacenter, node }),
      };
    }),
  ]);
  return [
    ...nodes,
    ...hosts.map(
      ({ name = '', address = '', advertise = '' }, host): Entry => ({
        group: 'host',
        icon: HardDrive,
        title: name,
        detail: address,
        synonyms: advertise,
        run: () => ui().goTo({ kind: 'host', host }),
      }),
    ),
  ];
}

/** Returns the services in the catalog, those that only the document has, and the applications. */
export function serviceEntries(): readonly Entry[] {
  const { shown, model } = useDocument.getState();
  const registered = useLive.getState().liveState?.services ?? [];
  const names = new Set(registered.map(({ name }) => name));
  const entry = { group: 'service', icon: Layers } as const;
  return [
    ...registered.map(({ name, datacenter }) => ({
      ...entry,
      title: name,
      detail: datacenter,
      run: () => openService(name, datacenter),
    })),
    ...shown.draft.datacenters.flatMap(({ nodes }) =>
      nodes.flatMap(({ name: node = '', services }) =>
        services.flatMap(({ name, path }) =>
          name === undefined || names.has(name)
            ? []
            : { ...entry, title: name, detail: node, run: () => ui().goToField([...path, 'name']) },
        ),
      ),
    ),
    ...(model.topology?.applications ?? []).map(({ name }) => ({
      ...entry,
      icon: KeyRound,
      title: name,
      detail: msg`Application`,
      run: () => openApplication(name),
    })),
  ];
}

export function redeployEntries(): readonly Entry[] {
  const explain = (): void => ui().openDialog({ kind: 'redeploy' });
  const synonyms = msg`ship release update image rolling deploy zero downtime{#synonyms}`;
  return offers().agents ? [action(msg`Redeploy a service…`, explain, synonyms)] : [];
}

export const keyEntry = (key: string, datacenter: string): Entry => ({
  group: 'key',
  icon: FileKey,
  title: key,
  detail: datacenter,
  run: () => openKey(key, datacenter),
});
