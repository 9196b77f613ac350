import { columnsOf, type ReadHost } from '../../../../shared/capabilities/registrar/live/table-columns.js';
import { rowsOf } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import type { LiveState } from '../../../../shared/live/index.js';
import { oncePer } from '../../../../shared/memo.js';
import { useClusterWorkloads } from '../../../stores/workloads.js';

const tableOf = oncePer((hosts: readonly ReadHost[]) =>
  oncePer((liveState: LiveState) => {
    const columns = columnsOf(hosts, liveState);
    return { columns, rows: rowsOf(columns, liveState) };
  }),
);

/** Returns the columns and rows, which the table, its panel and the list of hosts share. @param isAsked see {@link useClusterWorkloads} */
export const useTable = (liveState: LiveState, isAsked = true) =>
  tableOf(useClusterWorkloads(isAsked))(liveState);
