/** Commands that open a page at a task or an item. None changes a cluster: each ends at a dialog or a selection. */
import { useDatacenter } from '../stores/datacenter.js';
import { type KvTask, type ShownLog, usePages } from '../stores/pages.js';
import { useRun } from '../stores/run.js';
import { type Dialog, useUi, type View } from '../stores/ui.js';

function open(view: View, dialog?: Dialog): void {
  const ui = useUi.getState();
  ui.show(view);
  if (dialog !== undefined) ui.openDialog(dialog);
}

export const backUp = (): void => open('backups', { kind: 'backups', which: 'save' });

/** Offers the latest snapshot first. */
export const restoreBackup = (): void => open('backups', { kind: 'backups', which: 'restore' });

export const restoreNamedBackup = (name: string): void =>
  open('backups', { kind: 'backups', which: 'restore', snapshot: { name } });

export const scheduleBackups = (): void => open('backups', { kind: 'backups', which: 'schedule' });

export const addService = (): void => open('services', { kind: 'add-service' });

/** Adds an application, which gets a token and an env file. */
export function connectApplication(): void {
  usePages.setState({ accessTab: 'applications' });
  open('access', { kind: 'access', which: 'add' });
}

export const createManagementToken = (): void => open('access', { kind: 'token' });

export const replacePrometheusToken = (): void => open('access', { kind: 'access', which: 'prometheus' });

/** Shows a key, or a folder if the name ends with `/`. @param datacenter default: the first */
export function openKey(key: string, datacenter = ''): void {
  const prefix = key.slice(0, key.lastIndexOf('/') + 1);
  useDatacenter.setState({ datacenter });
  usePages.setState({ kv: { prefix, key: key === prefix ? null : key } });
  open('kv');
}

export function startKvTask(request: KvTask): void {
  open('kv');
  usePages.setState({ request });
}

/** Opens the choice of hosts for a plan. Only a pending apply can be limited, so any other plan or result is cleared. */
export function limitToHosts(): void {
  const { view, summary, options, reset } = useRun.getState();
  if (view?.operation !== 'apply' || summary !== null || options.rotation !== undefined) reset();
  open('plan');
  usePages.setState({ request: 'limit-hosts' });
}

export function openApplication(application: string): void {
  usePages.setState({ accessTab: 'applications', application });
  open('access');
}

export function openService(name: string, datacenter?: string): void {
  useDatacenter.setState({ datacenter: '' });
  usePages.setState({ servicesTab: 'services', service: { name, datacenter } });
  open('services');
}

export function openServicesTab(servicesTab: 'services' | 'nodes' | 'look-up'): void {
  usePages.setState({ servicesTab });
  open('services');
}

export const lookUpName = (): void => openServicesTab('look-up');

/** Shows the log of a node; without one, the merged logs of all nodes. */
export function showLog(node?: string): void {
  usePages.setState({ logNodes: node === undefined ? [] : [node] });
  open('logs');
}

/** Shows the merged logs of containers in a drawer, on the current page. */
export function showServiceLog(name: string, containers: ShownLog['containers']): void {
  usePages.setState({ logContainer: { name, containers } });
}

export const showContainerLog = (host: string, name: string): void => showServiceLog(name, [{ host, name }]);

/** Repeats the host checks of a plan with new logins, and shows the results. */
export function checkHosts(): void {
  open('plan');
  void useRun.getState().check();
}

/** Opens the plan page, and plans the restart of a node. */
export function planNodeRestart(node: string, anyway = false): void {
  useUi.getState().show('plan');
  void useRun.getState().plan({ restart: { node, anyway } });
}
