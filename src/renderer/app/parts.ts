/**
 * Loads the parts of the window on demand, so that a start runs only the code of its first screen. React's `lazy` is avoided because it
 * delays a loaded component by up to 300 ms.
 */
import type { ComponentType } from 'react';
import type { View } from '../stores/ui.js';
import { type Part, useParts } from './loaded-parts.js';

/** In the order in which they are loaded in the background. */
const LOADERS: Readonly<Record<Part, () => Promise<ComponentType>>> = {
  dialogs: async () => (await import('./Dialogs.js')).Dialogs,
  workspace: async () => (await import('./Workspace.js')).Workspace,
  topology: async () => (await import('../features/topology/index.js')).TopologyView,
  overview: async () => (await import('../features/overview/index.js')).OverviewView,
  'container-log': async () => (await import('../features/logs/ContainerLog.js')).ContainerLog,
  plan: async () => (await import('../features/plan/index.js')).PlanPage,
  services: async () => (await import('../features/services/index.js')).ServicesView,
  kv: async () => (await import('../features/kv/index.js')).KvView,
  access: async () => (await import('../features/applications/index.js')).AccessView,
  backups: async () => (await import('../features/snapshot/index.js')).BackupsView,
  metrics: async () => (await import('../features/metrics/index.js')).MetricsView,
  logs: async () => (await import('../features/logs/index.js')).LogsView,
  history: async () => (await import('../features/history/index.js')).HistoryView,
  'consul-ui': async () => (await import('../features/consul-ui/index.js')).ConsulUiView,
  export: async () => (await import('../features/export/index.js')).ExportView,
};

export async function loadPart(part: Part): Promise<void> {
  if (useParts.getState()[part] === undefined) useParts.setState({ [part]: await LOADERS[part]() });
}

/** Loads a page together with the frame around it. */
export const loadPage = (view: View): Promise<unknown> =>
  Promise.all([loadPart('workspace'), loadPart(view)]);

/** Loads every part, one at a time, so that the window stays responsive. */
export async function loadAllParts(): Promise<void> {
  for (const part of Object.keys(LOADERS) as Part[]) await loadPart(part);
}
