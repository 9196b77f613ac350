import {
  columnsOf,
  type LastSeen,
  type ReadHost,
  remember,
} from '../../../../shared/capabilities/registrar/live/table-columns.js';
import { rowsOf } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import type { LiveState } from '../../../../shared/live/index.js';
import { oncePer } from '../../../../shared/memo.js';
import { onNewClusterId } from '../../../stores/cluster-id.js';
import { useDocument } from '../../../stores/document.js';
import { useClusterWorkloads } from '../../../stores/workloads.js';

let lastSeen: LastSeen = new Map();

function forget(): void {
  lastSeen = new Map();
}

onNewClusterId(forget);
useDocument.subscribe(({ key }, before) => key !== before.key && forget());

const tableOf = oncePer((hosts: readonly ReadHost[]) => {
  lastSeen = remember(lastSeen, hosts);
  return oncePer((liveState: LiveState) => {
    const columns = columnsOf(hosts, liveState, lastSeen);
    return { columns, rows: rowsOf(columns, liveState) };
  });
});

/** Returns the columns and rows, which the table and its panel share. */
export const useTable = (liveState: LiveState) => tableOf(useClusterWorkloads(true))(liveState);
