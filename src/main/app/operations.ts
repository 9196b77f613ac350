/** The part of the app that works with hosts and clusters. It is most of the code, and is loaded at its first use. */

import { join } from 'node:path';
import type { Language } from '../../shared/text/index.js';
import { applicationHandlers } from '../capabilities/applications/ipc/index.js';
import { registrarHandlers } from '../capabilities/registrar/ipc/index.js';
import { connectHandlers } from '../features/connect/ipc/index.js';
import { doctorHandlers } from '../features/doctor/ipc/index.js';
import { driftHandlers } from '../features/drift/ipc/index.js';
import { exportHandlers } from '../features/export/ipc/index.js';
import { historyHandlers } from '../features/history/ipc/index.js';
import { imageHandlers } from '../features/images/ipc/index.js';
import { importHandlers } from '../features/import/ipc/index.js';
import { LabSession } from '../features/lab/ipc/index.js';
import { LogStreams } from '../features/logs/ipc/index.js';
import { lookupHandlers } from '../features/lookup/ipc/index.js';
import { pullHandlers } from '../features/pull/ipc/index.js';
import { rangeHandlers } from '../features/range/ipc/index.js';
import { rehearsalHandlers } from '../features/rehearsal/ipc/index.js';
import { statusHandlers } from '../features/status/ipc/index.js';
import { LiveSession } from '../features/watch/ipc/index.js';
import { watchUnattended } from '../features/watch/operations.js';
import { withAvailability } from '../ipc/availability.js';
import type { Dialogs } from '../ipc/dialogs.js';
import { HeldPlans } from '../ipc/held-plans.js';
import { hostHandlers } from '../ipc/hosts.js';
import type { Questions } from '../ipc/questions.js';
import { Tasks, taskHandlers } from '../ipc/tasks.js';
import { applyHandlers } from '../operations/apply/ipc/index.js';
import type { LastOpenedPlan } from '../operations/apply/ipc/saved-plan.js';
import { ClusterOperations } from '../operations/cluster.js';
import { keyHandlers } from '../operations/kv/ipc/index.js';
import { maintenanceHandlers } from '../operations/maintenance/ipc/index.js';
import { secretHandlers } from '../operations/secrets/ipc/index.js';
import { snapshotHandlers } from '../operations/snapshot/ipc/index.js';
import { startContainerHandlers } from '../operations/start-container/ipc/index.js';
import { nodeHandlers } from '../operations/start-stop/ipc/index.js';
import { tokenHandlers } from '../operations/token/ipc/index.js';
import { upgradeHandlers } from '../operations/upgrade/ipc/index.js';
import { preparePracticeHosts } from '../range/index.js';
import { raftyardHome } from '../store/paths.js';
import type { SettingsStore } from '../store/settings.js';
import { ConsulUi, consulUiHandlers } from './consul-ui/index.js';
import { clusterKeyring } from './keyring.js';
import type { MainWindow } from './main-window.js';
import type { Tab } from './tab.js';
import { useSystemNetwork } from './web-client.js';

interface OperationsDeps {
  readonly folder: string;
  readonly window: MainWindow;
  readonly settings: SettingsStore;
  readonly questions: Questions;
  readonly dialogs: Dialogs;
  readonly language: () => Language;
  /** Receives every secret, so that logs can redact it. */
  readonly learn: (secret: string) => void;
}

/** What the tabs have in common. */
interface Shared extends Pick<OperationsDeps, 'window' | 'dialogs' | 'language'> {
  readonly base: ClusterOperations;
  readonly comparedDocuments: Set<string>;
  readonly lastOpenedPlan: LastOpenedPlan;
}

export type AppOperations = ReturnType<typeof setupOperations>;
export type TabOperations = ReturnType<typeof tabOperations>;

/** Creates the secret store, which is unlocked once for all tabs and background watches. */
export function setupOperations(deps: OperationsDeps) {
  const { folder, window, settings, questions, learn } = deps;
  useSystemNetwork();
  const base = new ClusterOperations({
    prompts: questions.unattended(),
    prepareHosts: preparePracticeHosts,
    sshClient: () => settings.current.sshClient,
    secrets: {
      keyring: clusterKeyring(folder),
      vault: join(raftyardHome(), 'vault.json'),
      // The store belongs to no cluster, so the tab that the user sees asks for it.
      passphrase: async (...file) => (await window.shown?.work.questions.passphrase(...file)) ?? null,
      learn,
    },
  });
  const shared: Shared = { ...deps, base, comparedDocuments: new Set(), lastOpenedPlan: {} };
  return {
    secrets: base.secrets,
    comparedDocuments: shared.comparedDocuments,
    forTab: tabOperations.bind(null, shared),
    watchUnattended: watchUnattended.bind(null, base),
  };
}

/**
 * Creates the connections, tasks, plans and permissions of one tab, and their request handlers.
 * @param disconnect closes the connections of every tab
 */
function tabOperations(shared: Shared, tab: Tab, questions: Questions, disconnect: () => Promise<void>) {
  const { window, dialogs, language, comparedDocuments } = shared;
  const cluster = shared.base.withPrompts({ prompts: questions, confirmName: questions.confirmName });
  const tasks = new Tasks(tab);
  const plans = new HeldPlans();
  const live = new LiveSession(cluster, tab);
  const logs = new LogStreams(cluster, tab, live.watched);
  const consulUi = new ConsulUi({
    window: () => window.current,
    page: tab.contents,
    cluster,
    outbox: tab,
    language,
  });
  const stopListening = cluster.secrets.onChange(() => {
    live.renewSecrets();
    consulUi.renewSecrets();
  });
  const handlers = {
    ...taskHandlers(tasks),
    ...hostHandlers(cluster, tasks, questions, dialogs, disconnect),
    ...applyHandlers(cluster, tasks, plans, dialogs, shared.lastOpenedPlan),
    ...rehearsalHandlers(cluster, tasks, plans),
    ...imageHandlers(cluster, tasks, plans, dialogs),
    ...upgradeHandlers(cluster, tasks),
    ...historyHandlers(cluster, tasks),
    ...importHandlers(cluster, tasks),
    ...connectHandlers(cluster, tasks, questions),
    ...pullHandlers(cluster, tasks),
    ...secretHandlers(cluster, tasks, dialogs),
    ...snapshotHandlers(cluster, tasks, dialogs),
    ...applicationHandlers(cluster, tasks),
    ...registrarHandlers(cluster, tasks, live.watched),
    ...tokenHandlers(cluster, tasks),
    ...rangeHandlers(tasks, dialogs),
    ...new LabSession(tasks, tab).handlers(),
    ...live.handlers(),
    ...logs.handlers(dialogs),
    ...nodeHandlers(cluster, tasks, live.watched),
    ...startContainerHandlers(cluster, tasks, live.watched),
    ...maintenanceHandlers(cluster, tasks, live.watched),
    ...lookupHandlers(cluster, tasks, live.watched),
    ...driftHandlers(cluster, live.watched),
    ...statusHandlers(cluster, live.watched),
    ...keyHandlers(cluster, tasks, live.watched, dialogs, comparedDocuments),
    ...consulUiHandlers(consulUi),
    ...exportHandlers(dialogs),
    ...doctorHandlers(cluster, tasks, questions, dialogs, tab),
  };
  const interrupt = (): void => {
    tasks.cancelAll();
    questions.withdrawAll();
    consulUi.dispose();
    logs.end();
    void live.end();
  };
  return {
    connections: cluster.connections,
    tasks,
    live,
    handlers: withAvailability(handlers, live.watched),
    interrupt,
    /** Cancelled steps finish and release their locks before the connections close. */
    close: async (): Promise<void> => {
      stopListening();
      interrupt();
      await tasks.end();
      await cluster.connections.close();
    },
  };
}
