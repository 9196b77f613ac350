/** How the user moves through the table of services by host, and what a choice there shows. Pure. */
import type { LiveState } from '../../../live/index.js';
import { oncePer } from '../../../memo.js';
import { withProjectRemarks } from './projects.js';
import { type Place, type TableColumn, troubleOf } from './table-columns.js';
import type { Replica, TableRow } from './table-rows.js';

export interface Table {
  readonly columns: readonly TableColumn[];
  readonly rows: readonly TableRow[];
}

/** Without a row: the column's hosts. Without a column: the whole row. */
export interface Choice {
  readonly row?: string | undefined;
  readonly column?: string | undefined;
}

/** It follows its row when a failure changes the order. Without a row, it is in the head. */
export interface Cursor {
  readonly row?: string | undefined;
  readonly x: number;
}

/** The name, and who can connect. */
export const LEADING_COLUMNS = 2;
export const HEAD = -1;
const PAGE_ROWS = 10;

/** Returns where the cursor is. If its row or column has disappeared, that is the head or the last column. */
export const positionOf = (cursor: Cursor, { columns, rows }: Table) => ({
  x: Math.min(cursor.x, LEADING_COLUMNS + columns.length - 1),
  y: rows.findIndex(({ key }) => key === cursor.row),
});

/** Returns the cursor after a key; undefined if the key does not move it. @param toCorner Home and End also change the row */
export function moved(cursor: Cursor, table: Table, key: string, toCorner: boolean): Cursor | undefined {
  const { x, y } = positionOf(cursor, table);
  const [lastX, lastY] = [LEADING_COLUMNS + table.columns.length - 1, table.rows.length - 1];
  const targets: Readonly<Record<string, readonly [x: number, y: number]>> = {
    ArrowLeft: [Math.max(x - 1, 0), y],
    ArrowRight: [Math.min(x + 1, lastX), y],
    ArrowUp: [x, y - 1],
    ArrowDown: [x, y + 1],
    PageUp: [x, y - PAGE_ROWS],
    PageDown: [x, y + PAGE_ROWS],
    Home: [0, toCorner ? HEAD : y],
    End: [lastX, toCorner ? lastY : y],
  };
  const target = targets[key];
  return target && { x: target[0], row: table.rows[Math.min(target[1], lastY)]?.key };
}

/** Returns what a choice stands for now. Its row or its replicas may be gone. */
export function chosenIn({ columns, rows }: Table, choice: Choice) {
  const row = rows.find(({ key }) => key === choice.row);
  const column = columns.find(({ key }) => key === choice.column);
  const replicas = (column ? row?.cells[columns.indexOf(column)] : row)?.replicas ?? [];
  return { row, replicas, hosts: choice.row === undefined ? column : undefined };
}

export function troubledFirst(places: readonly Place[]): Place[] {
  const isCalm = (place: Place): number => Number(troubleOf(place) === undefined);
  return places.toSorted((a, b) => isCalm(a) - isCalm(b));
}

/** Only all hosts together show that two Compose projects share a name. */
const remarkedIn = oncePer((columns: readonly TableColumn[]) =>
  withProjectRemarks(columns.flatMap(({ places }) => places.flatMap(({ listing }) => listing ?? []))),
);

/** Returns what the other readings say about a replica. */
export function detailsOf(replica: Replica, columns: readonly TableColumn[], { services }: LiveState) {
  const { place, listed, instance } = replica;
  const listing = remarkedIn(columns).find(({ host }) => host === place.host);
  const remarks = listing?.containers.find(({ id }) => id === listed?.id)?.remarks;
  const name = replica.container ?? instance ?? replica.name;
  const isItsService = (service: LiveState['services'][number]): boolean =>
    service.name === replica.name && service.datacenter === place.datacenter;
  return {
    name,
    // The host's listing may have a crash that the live state has overtaken.
    container: listed && { ...listed, ...(remarks && { remarks }) },
    workloads: place.workloads.filter(({ container }) => container === name),
    service: listed?.services.find(({ id }) => id === instance),
    stale: listing?.stale.find(({ id }) => id === instance),
    isInCatalog: replica.isService && services.some(isItsService),
  };
}
