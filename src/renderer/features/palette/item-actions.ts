/** The palette's actions on single nodes, hosts, services, applications and snapshots. */
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import {
  addDatacenter,
  addNode,
  moveNodes,
  type NodeRef,
  type Role,
} from '../../../shared/topology/index.js';
import { runOnCanvas, showPlan } from '../../commands/commands.js';
import { supplyCertificate } from '../../commands/keys.js';
import {
  ACTION_LABELS,
  actionTitles,
  liveNode,
  type MaintenanceTarget,
  maintenanceTitle,
  type NodeAction,
  type NodeName,
  nodeActions,
  setMaintenance,
} from '../../commands/nodes.js';
import { attempt, notifyError } from '../../commands/notify.js';
import { openApplication } from '../../commands/pages.js';
import { changeService } from '../../commands/services.js';
import { chooseSnapshotFor, SNAPSHOT_TASKS, type SnapshotTask } from '../../commands/snapshots.js';
import { definitionsOf, nodesOf } from '../../lib/service-definitions.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { machineOf } from '../../stores/machines.js';
import { type Selected, useUi } from '../../stores/ui.js';
import { action, obstacles, whyNot } from './action.js';
import type { Entry } from './search.js';

const ui = () => useUi.getState();
const doc = () => useDocument.getState();

const MAX_ITEMS = 24;

/** A large cluster has too many actions to prepare. Returns the items that the query names, then the first ones. */
function likely<T>(all: readonly T[], query: string, nameOf: (item: T) => string | undefined): T[] {
  const words = query.toLowerCase().match(/[\w.-]+/g) ?? [];
  const rank = (name = ''): number =>
    words.reduce((sum, word) => sum + Number(name.includes(word)) + Number(name === word), 0);
  return all
    .map((item) => ({ item, rank: rank(nameOf(item)?.toLowerCase()) }))
    .sort((a, b) => b.rank - a.rank)
    .slice(0, MAX_ITEMS)
    .map(({ item }) => item);
}

/** Says why there is nothing to act on, which is a better answer than no result. */
const impossible = (title: Message, synonyms: Message, unavailable: Message): Entry =>
  action(title, () => {}, synonyms, { unavailable });

const NODE_SYNONYMS = {
  start: msg`agent run{#synonyms}`,
  stop: msg`agent shut down{#synonyms}`,
  restart: msg`agent reboot{#synonyms}`,
  transfer: msg`leader step down{#synonyms}`,
  logs: msg`agent output tail{#synonyms}`,
};

function maintenance(target: MaintenanceTarget, reason: string | undefined, unavailable?: Message): Entry {
  const title = maintenanceTitle(target, reason === undefined);
  const end = (): void => void setMaintenance(target.node, target.service, null).catch(notifyError);
  return reason === undefined
    ? action(
        title,
        () => ui().openDialog({ kind: 'maintenance', target }),
        msg`drain cordon offline disable maintenance mode{#synonyms}`,
        { unavailable },
      )
    : action(title, end, msg`end resume online enable maintenance mode{#synonyms}`, { unavailable });
}

function agentActions(name: NodeName): readonly Entry[] {
  const { liveState } = useLive.getState();
  const { offline } = obstacles();
  const found = liveNode(liveState, name);
  const down = found?.status === 'alive' ? undefined : msg`Its agent is not running`;
  const upkeep = maintenance(name, found?.maintenance, whyNot('maintenance') ?? offline ?? down);
  // The titles name Consul and the host, but users type "start node2" or "start docker02".
  const named = (one: NodeAction, entry: Entry): Entry => ({
    ...entry,
    aliases: [name.node, machineOf(name.node)].map((machine) => msg`${ACTION_LABELS[one]} ${machine}`),
  });
  const operations =
    offline === undefined
      ? nodeActions(liveState, name).map((one) =>
          named(one.action, action(one.title, one.run, NODE_SYNONYMS[one.action])),
        )
      : (['restart', 'stop', 'start'] as const).map((one) =>
          named(
            one,
            impossible(actionTitles(name.node)[one], NODE_SYNONYMS[one], whyNot('restart') ?? offline),
          ),
        );
  return [
    ...operations,
    { ...upkeep, detail: msg`Node`, synonyms: msg`${upkeep.synonyms ?? ''} ${name.node}` },
  ];
}

const onSelected = (command: 'delete' | 'duplicate', item: Selected) => (): void => {
  ui().select([item]);
  runOnCanvas(command);
};

const newNode = (role: Role) => (): void =>
  attempt(() => {
    const [selected] = ui().selection;
    const datacenter = selected === undefined || selected.kind === 'host' ? 0 : selected.datacenter;
    const { text, ref } = addNode(doc().text, { role, datacenter });
    doc().change({ text });
    ui().goTo({ kind: 'node', ...ref });
  });

const moveNode = (node: NodeRef, datacenter: number) => (): void =>
  attempt(() => {
    const { text, refs } = moveNodes(doc().text, [node], datacenter);
    doc().change({ text });
    for (const ref of refs) ui().goTo({ kind: 'node', ...ref });
  });

const newDatacenter = (): void =>
  attempt(() => {
    const { text, datacenter } = addDatacenter(doc().text);
    doc().change({ text });
    ui().goTo({ kind: 'datacenter', datacenter });
  });

function topologyActions(query: string): readonly Entry[] {
  const { datacenters, hosts, secure } = doc().shown.draft;
  const { unusable } = obstacles();
  const edits = { unavailable: whyNot('adopt'), detail: msg`Takes effect when you apply` };
  const [grow, shrink] = [msg`node grow scale out{#synonyms}`, msg`decommission shrink scale in{#synonyms}`];
  const nodes = datacenters.flatMap((dc, datacenter) =>
    dc.nodes.map((one, node) => ({
      ...one,
      in: dc.name ?? '',
      item: { kind: 'node', datacenter, node } as const,
    })),
  );
  return [
    action(msg`Add a server`, newNode('server'), grow, edits),
    action(msg`Add a client`, newNode('client'), grow, edits),
    action(msg`Add a datacenter`, newDatacenter, msg`federation WAN{#synonyms}`, edits),
    ...likely(nodes, query, ({ name, host, role }) => `${name} ${host} ${role}`).flatMap(
      ({ name = '', role, path, item, in: datacenter }) => [
        ...agentActions({ datacenter, node: name }),
        action(msg`Remove the node ${name}`, onSelected('delete', item), msg`${role}: ${shrink}`, edits),
        action(msg`Edit the node ${name}`, () => ui().goToField([...path, 'name']), msg`rename{#synonyms}`),
        action(
          msg`Duplicate the node ${name}`,
          onSelected('duplicate', item),
          msg`copy clone{#synonyms}`,
          edits,
        ),
        ...datacenters.flatMap(({ name: other = '' }, index) =>
          index === item.datacenter
            ? []
            : action(msg`Move ${name} to ${other}{#node}`, moveNode(item, index), msg`Datacenter`, edits),
        ),
        ...(secure.tls && role === 'server'
          ? [
              action(
                msg`Import a certificate for ${name}…`,
                () => supplyCertificate(name),
                msg`security encryption{#synonyms}`,
                { unavailable: whyNot('secrets supply') ?? unusable },
              ),
            ]
          : []),
      ],
    ),
    ...likely([...hosts.entries()], query, ([, { name }]) => name).flatMap(([host, { name = '', path }]) => [
      action(msg`Remove the host ${name}`, onSelected('delete', { kind: 'host', host }), shrink, edits),
      action(msg`Edit the host ${name}`, () => ui().goToField([...path, 'name']), msg`rename{#synonyms}`),
    ]),
    ...(datacenters.length > 1 ? datacenters : []).map(({ name = '' }, datacenter) =>
      action(
        msg`Remove the datacenter ${name}`,
        onSelected('delete', { kind: 'datacenter', datacenter }),
        shrink,
        edits,
      ),
    ),
  ];
}

function serviceActions(query: string): readonly Entry[] {
  const { invalid, offline } = obstacles();
  const [editing, removing] = [
    msg`rename update port tags health check{#synonyms}`,
    msg`deregister unregister{#synonyms}`,
  ];
  const none = whyNot('apply') ?? msg`The document has no services`;
  const defined = likely(definitionsOf(doc().shown.draft), query, ({ service }) => service.id).flatMap(
    (one) => {
      const { id = '' } = one.service;
      const more = { unavailable: whyNot('apply') ?? invalid, detail: msg`on ${nameList(nodesOf(one))}` };
      return [
        action(msg`Edit the service ${id}`, () => changeService('edit', one), editing, more),
        action(msg`Remove the service ${id}`, () => changeService('remove', one), removing, more),
      ];
    },
  );
  const instances = (useLive.getState().liveState?.services ?? []).flatMap(
    ({ name, datacenter, instances: all }) =>
      name === 'consul'
        ? []
        : all.map((one) => ({ datacenter, node: one.node, service: one.id, reason: one.maintenance })),
  );
  return [
    ...(defined.length > 0
      ? defined
      : [impossible(msg`Edit a service`, editing, none), impossible(msg`Remove a service`, removing, none)]),
    ...likely(instances, query, ({ service, node }) => `${service} ${node}`).map(({ reason, ...target }) => ({
      ...maintenance(target, reason, whyNot('maintenance') ?? offline),
      detail: msg`Service`,
    })),
  ];
}

function applicationActions(query: string): readonly Entry[] {
  const { applications = [], secure } = doc().valid?.topology ?? {};
  const { invalid, busy } = obstacles();
  const edits = { unavailable: whyNot('apply') ?? invalid };
  const tokens = {
    unavailable: secure?.acl === true ? busy('app rotate') : msg`Not enabled in the security settings`,
  };
  return likely(applications, query, ({ name }) => name).flatMap(({ name }) => {
    const dialog = (which: 'edit' | 'remove') => (): void => {
      openApplication(name);
      ui().openDialog({ kind: 'access', which });
    };
    const rotation = (step: 'begin' | 'finish') => (): void =>
      showPlan({ rotation: { application: name, step } });
    return [
      action(
        msg`Edit the application ${name}`,
        dialog('edit'),
        msg`grants permissions hosts{#synonyms}`,
        edits,
      ),
      action(
        msg`Remove the application ${name}`,
        dialog('remove'),
        msg`disconnect revoke token{#synonyms}`,
        edits,
      ),
      action(
        msg`Show the application ${name}`,
        () => openApplication(name),
        msg`snippet env file check access{#synonyms}`,
        edits,
      ),
      action(msg`Rotate the token of ${name}…`, rotation('begin'), msg`application ACL{#synonyms}`, tokens),
      action(
        msg`End the token overlap of ${name}…`,
        rotation('finish'),
        msg`finish rotate rotation revoke previous{#synonyms}`,
        tokens,
      ),
    ];
  });
}

function snapshotActions(): readonly Entry[] {
  const { unusable } = obstacles();
  return (Object.keys(SNAPSHOT_TASKS) as SnapshotTask[]).map((task) =>
    action(SNAPSHOT_TASKS[task], () => chooseSnapshotFor(task), msg`backups snapshots{#synonyms}`, {
      unavailable: unusable,
    }),
  );
}

export const itemActions = (query: string): readonly Entry[] => [
  ...snapshotActions(),
  ...topologyActions(query),
  ...serviceActions(query),
  ...applicationActions(query),
];
