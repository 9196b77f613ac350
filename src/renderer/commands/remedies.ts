/** The button of each remedy. Only the starts and ending maintenance act immediately; the others open a plan, a dialog or a page. */

import type { LiveProblem, NodeRef, Remedy } from '../../shared/live/index.js';
import { isOfWholeService } from '../../shared/live/names/text.js';
import { type Message, msg, namesOr } from '../../shared/text/index.js';
import type { Draft } from '../../shared/topology/index.js';
import { call, newTask } from '../lib/ipc.js';
import { useApp } from '../stores/app.js';
import { useDocument, validText } from '../stores/document.js';
import { fieldOfLostHost } from '../stores/host-problems.js';
import { useLive } from '../stores/live.js';
import { machineOf } from '../stores/machines.js';
import { drawnDraft } from '../stores/members.js';
import { useRun } from '../stores/run.js';
import { type Selected, useUi } from '../stores/ui.js';
import { showContainers } from './containers.js';
import { diagnose } from './doctor.js';
import { type HintButton, hintButton } from './hint-actions.js';
import { addMutes, removeMutes } from './mute.js';
import { operateNode, setMaintenance } from './nodes.js';
import { attempt, notify, notifyError } from './notify.js';
import { backUp, checkHosts, openService, showContainerLog, showLog } from './pages.js';
import { KEEP_PRIVATE, keepPrivate } from './private-ports.js';
import { startContainer } from './start-container.js';
import { watch } from './watch.js';

const STARTS_AT_ONCE = 8;

const PAGE_LABELS = {
  services: msg`Show services`,
  metrics: msg`Show metrics`,
  logs: msg`Show logs`,
  'consul-ui': msg`Open the Consul UI`,
};

async function startAgents(nodes: readonly NodeRef[]): Promise<void> {
  const { key } = useDocument.getState();
  const queue = [...nodes];
  const work = async (): Promise<void> => {
    // Another cluster can have nodes with the same names.
    for (let next = queue.shift(); next && useDocument.getState().key === key; next = queue.shift())
      await operateNode(next, 'start');
  };
  await Promise.all(Array.from({ length: STARTS_AT_ONCE }, work));
}

async function startDocker(hosts: readonly string[]): Promise<void> {
  const [{ key }, text] = [useDocument.getState(), validText()];
  const showsPlan = (): boolean => {
    const { view, summary } = useRun.getState();
    const isShown = useDocument.getState().key === key && useUi.getState().view === 'plan';
    return isShown && view !== null && summary === null;
  };
  for (const host of hosts) {
    // An earlier host's agent may need the later ones for a quorum.
    const awaitAgent = host === hosts.at(-1) && showsPlan();
    await call('cluster:start-docker', { task: newTask('docker'), text, host, awaitAgent }).then(
      () => notify(msg`Docker is running on ${host}.`),
      notifyError,
    );
  }
  if (showsPlan()) await useRun.getState().planAgain();
}

type Ending = Extract<Remedy, { kind: 'end-maintenance' }>;

/** A name that is withheld can have several of these buttons. */
function endLabel({ node, service, id }: Ending): Message {
  if (service !== undefined) return msg`End maintenance`;
  const what = id === undefined ? machineOf(node) : msg`${id} on ${machineOf(node)}`;
  return msg`End maintenance of ${what}`;
}

async function endMaintenance({ node, service, id: named }: Ending): Promise<void> {
  const instances = (useLive.getState().liveState?.services ?? [])
    .flatMap((listed) => (listed.name === service ? listed.instances : []))
    .filter((instance) => instance.node === node && instance.maintenance !== undefined);
  for (const id of service === undefined ? [named] : instances.map((instance) => instance.id))
    await setMaintenance(node, id, null);
}

/** Returns the node, host or datacenter that a problem refers to; null if the document does not contain it. */
export function nodeNamed(
  draft: Draft,
  { datacenter, node, host }: Pick<LiveProblem, 'datacenter' | 'node' | 'host'>,
): Selected | null {
  if (node === undefined && host !== undefined) {
    const index = draft.hosts.findIndex((entry) => entry.name === host);
    return index < 0 ? null : { kind: 'host', host: index };
  }
  const place = draft.datacenters.findIndex((entry) => entry.name === datacenter);
  if (place < 0) return null;
  if (node === undefined) return { kind: 'datacenter', datacenter: place };
  const index = draft.datacenters[place]?.nodes.findIndex((entry) => entry.name === node) ?? -1;
  return index < 0 ? null : { kind: 'node', datacenter: place, node: index };
}

/** Shows a node or datacenter on the canvas. */
export function showPlace(place: Pick<LiveProblem, 'datacenter' | 'node'>): void {
  const found = nodeNamed(drawnDraft(), place);
  if (found === null) useUi.getState().show('topology');
  else useUi.getState().goTo(found);
}

function editHost(host: string, field: readonly string[]): void {
  const found = nodeNamed(useDocument.getState().shown.draft, { datacenter: '', host });
  useUi.getState().goToField(found?.kind === 'host' ? ['hosts', found.host, ...field] : []);
}

/** Returns the button of a remedy; null if the app has none. */
export function buttonOf(remedy: Remedy): HintButton | null {
  switch (remedy.kind) {
    case 'start': {
      const names = remedy.nodes.map(({ node }) => machineOf(node));
      return {
        label: msg`Start Consul on ${namesOr(names, msg`${names.length} hosts`)}`,
        run: () => startAgents(remedy.nodes),
      };
    }
    case 'start-docker':
      return {
        label: msg`Start Docker on ${namesOr(remedy.hosts, msg`${remedy.hosts.length} hosts`)}`,
        run: () => startDocker(remedy.hosts),
      };
    case 'start-container': {
      const { host, id, name } = remedy;
      // Its dialog shows the progress.
      return { label: msg`Start`, run: () => void startContainer({ host, id, name }) };
    }
    case 'container-log':
      return { label: msg`Logs`, run: () => showContainerLog(remedy.host, remedy.name) };
    case 'end-maintenance':
      return { label: endLabel(remedy), run: () => endMaintenance(remedy) };
    case 'keep-private':
      return { label: KEEP_PRIVATE, run: () => keepPrivate(remedy.entries) };
    case 'mute':
      return {
        label: remedy.entries.every(isOfWholeService) ? msg`Mute the whole service` : msg`Mute`,
        run: () => attempt(() => addMutes(remedy.entries)),
      };
    case 'unmute':
      return { label: msg`Remove the mute`, run: () => attempt(() => removeMutes(remedy.entries)) };
    case 'dismiss':
      return {
        label: msg`Dismiss`,
        run: () => call('live:dismiss', { datacenter: remedy.datacenter, service: remedy.service }),
      };
    case 'log':
      return { label: msg`Logs of ${machineOf(remedy.node)}`, run: () => showLog(remedy.node) };
    case 'place':
      return {
        label: msg`Show ${remedy.node === undefined ? remedy.datacenter : machineOf(remedy.node)}`,
        run: () => showPlace(remedy),
      };
    case 'host':
      return {
        label: msg`Edit ${remedy.host}`,
        run: () => editHost(remedy.host, remedy.field ?? fieldOfLostHost(remedy.host)),
      };
    case 'service':
      return {
        label: msg`Show ${remedy.service}`,
        run: () => openService(remedy.service, remedy.datacenter),
      };
    case 'page':
      return {
        label: PAGE_LABELS[remedy.page],
        run: () => (remedy.page === 'logs' ? showLog() : useUi.getState().show(remedy.page)),
      };
    case 'containers':
      return { label: msg`Show containers`, run: showContainers };
    case 'back-up':
      return { label: msg`Back up…`, run: backUp };
    case 'check-hosts':
      return { label: msg`Check hosts`, run: checkHosts };
    case 'diagnose':
      return { label: msg`Find the cause`, run: diagnose };
    case 'reconnect':
      return { label: msg`Reconnect`, run: watch };
    // A new watch prompts for the passphrase again.
    case 'unlock':
      return useApp.getState().info?.secrets === 'keyring'
        ? null
        : { label: msg`Unlock the vault…`, run: watch };
    case 'hint': {
      const button = hintButton(remedy.action, remedy.words);
      return button && remedy.finishes ? { ...button, label: msg`Finish…` } : button;
    }
  }
}
