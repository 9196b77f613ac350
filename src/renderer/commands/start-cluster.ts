/** Leads to a cluster that is not open yet. That happens in a tab without a cluster, which keeps the logins made on the way. */
import type { Start } from '../../shared/ipc/index.js';
import { call } from '../lib/ipc.js';
import { useDocument } from '../stores/document.js';
import { type Dialog, useUi } from '../stores/ui.js';
import { notifyError } from './notify.js';

const DIALOGS: Readonly<Record<Start, Dialog>> = {
  new: { kind: 'templates' },
  connect: { kind: 'connect', edit: false },
  import: { kind: 'import', connected: false },
  recover: { kind: 'pull-host', merge: false },
  range: { kind: 'range' },
};

export function startCluster(start: Start): void {
  if (useDocument.getState().key === null && !useUi.getState().lab)
    useUi.getState().openDialog(DIALOGS[start]);
  else call('tabs:start', { start }).catch(notifyError);
}

export function showAllClusters(): void {
  call('tabs:start', {}).catch(notifyError);
}
