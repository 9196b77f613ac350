import { history } from '../../features/history/read.js';
import { fetchImage } from '../../features/images/fetch.js';
import { pinImage } from '../../features/images/pin.js';
import { imageVersions } from '../../features/images/versions/index.js';
import { importCluster } from '../../features/import/index.js';
import { lookUp } from '../../features/lookup/resolve.js';
import { setMaintenance } from '../../features/maintenance/mode.js';
import { deleteHostSnapshot, downloadSnapshot, findSnapshots } from '../../features/snapshots/on-hosts.js';
import { planRestore, restoreSnapshot } from '../../features/snapshots/restore.js';
import { saveSnapshot } from '../../features/snapshots/save.js';
import { status } from '../../features/status/read.js';
import { legacyTokens } from '../../features/upgrade/run.js';
import { watchAlerts } from '../../features/watch/background.js';
import { createConnector } from '../../host/index.js';
import { applyPlan } from '../apply/index.js';
import { applyUnderLock } from '../apply/under-lock.js';
import { preflight } from '../preflight/index.js';
import { readDatacenter } from './read-datacenter.js';

/** Use cases behind the operations. Tests replace them. */
export const useCases = {
  createConnector,
  preflight,
  applyPlan,
  applyUnderLock,
  status,
  watchAlerts,
  lookUp,
  readDatacenter,
  setMaintenance,
  importCluster,
  pinImage,
  imageVersions,
  fetchImage,
  saveSnapshot,
  findSnapshots,
  downloadSnapshot,
  deleteHostSnapshot,
  history,
  planRestore,
  restoreSnapshot,
  legacyTokens,
};
export type UseCases = typeof useCases;
