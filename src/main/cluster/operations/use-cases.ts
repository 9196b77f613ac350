import { createConnector } from '../../host/index.js';
import { applyPlan } from '../apply/index.js';
import { applyUnderLock } from '../apply/under-lock.js';
import { preflight } from '../preflight/index.js';
import { status } from '../sessions/status.js';
import { watchAlerts } from '../watch/quiet.js';
import { fetchImage } from './fetch-image.js';
import { history } from './history.js';
import { deleteHostSnapshot, downloadSnapshot, findSnapshots } from './host-snapshots.js';
import { imageVersions } from './image-versions/index.js';
import { importCluster } from './import/index.js';
import { lookUp } from './lookup.js';
import { setMaintenance } from './maintenance.js';
import { pinImage } from './pin.js';
import { readDatacenter } from './read-datacenter.js';
import { planRestore, restoreSnapshot } from './restore.js';
import { saveSnapshot } from './snapshot.js';
import { legacyTokens } from './upgrade.js';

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
