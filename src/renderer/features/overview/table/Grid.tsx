import { defaultRangeExtractor, useVirtualizer } from '@tanstack/react-virtual';
import { type KeyboardEvent, memo, type SyntheticEvent, useEffect, useRef, useState } from 'react';
import {
  type Choice,
  type Cursor,
  HEAD,
  LEADING_COLUMNS,
  moved,
  positionOf,
  type Table,
} from '../../../../shared/capabilities/registrar/live/table-choice.js';
import type { TableColumn } from '../../../../shared/capabilities/registrar/live/table-columns.js';
import type { TableRow } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import { msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useServiceTable } from '../../../stores/service-table.js';
import { ReachMenu } from '../../../ui/container/Reach.js';
import { Cell, ColumnTitle, RowTitle } from './Cells.js';
import styles from './table.module.css';

const ROW_HEIGHT = 28;
const HEAD_HEIGHT = 42;
/** More columns than this need the whole width of the page. */
const NARROW_COLUMNS = 2;
/** Up to this many columns have room for the longest state, also beside the panel. More would make the table scroll. */
const ROOMY_COLUMNS = 4;

/** Returns the attributes of a cell that opens the panel. */
const opening = (own: Choice, chosen: Choice | null) => ({
  'aria-selected': chosen !== null && chosen.row === own.row && chosen.column === own.column,
  onClick: () => useServiceTable.setState({ choice: own }),
});

/** Returns the attributes that make a cell a stop of the arrow keys. Only the cursor is a stop of Tab. */
const stop = (x: number, cursor: number | undefined) => ({ 'data-x': x, tabIndex: x === cursor ? 0 : -1 });

/** Renders only the rows in view. It is one tab stop: the arrow keys move among its cells, and Enter or Space chooses one. */
export function Grid({ columns, rows }: Table) {
  const say = useSay();
  const table = useRef<HTMLTableElement>(null);
  const { choice, wantsFocus } = useServiceTable();
  const [cursor, setCursor] = useState<Cursor>({ row: choice?.row, x: 0 });
  const { x, y } = positionOf(cursor, { columns, rows });
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => table.current,
    estimateSize: () => ROW_HEIGHT,
    initialRect: { width: innerWidth, height: innerHeight },
    overscan: 6,
    scrollMargin: HEAD_HEIGHT,
    // The cursor's row must stay, or the table would lose its focus and its tab stop.
    rangeExtractor: (range) =>
      [...new Set([...defaultRangeExtractor(range), y])]
        .filter((index) => index !== HEAD)
        .sort((a, b) => a - b),
  });

  useEffect(() => {
    if (!wantsFocus) return;
    table.current?.querySelector<HTMLElement>('[tabindex="0"]')?.focus();
    useServiceTable.setState({ wantsFocus: false });
  }, [wantsFocus]);

  const followFocus = ({ target }: SyntheticEvent): void => {
    const cell = target instanceof Element ? target.closest<HTMLElement>('[data-x]') : null;
    if (cell !== null) setCursor({ row: cell.parentElement?.dataset['row'], x: Number(cell.dataset['x']) });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const { target, currentTarget, key, ctrlKey, metaKey, altKey } = event;
    // React also passes on the keys of a menu that a cell has opened.
    const isOwnKey = target instanceof HTMLElement && currentTarget.contains(target);
    if (!isOwnKey || altKey) return;
    const hasModifier = ctrlKey || metaKey;
    const next = moved(cursor, { columns, rows }, key, hasModifier);
    const isChoosing = (key === 'Enter' || key === ' ') && !hasModifier;
    if (next !== undefined) {
      setCursor(next);
      useServiceTable.setState({ wantsFocus: true });
    } else if (isChoosing) (target.querySelector<HTMLElement>(':scope > span > button') ?? target).click();
    else if (key === 'Escape') useServiceTable.setState({ choice: null });
    else return;
    event.preventDefault();
  };

  const hostTrack = columns.length <= ROOMY_COLUMNS ? 'minmax(140px, 1fr)' : 'minmax(92px, 1fr)';
  const tracks = columns.map(({ kind }) => (kind === 'hosts' ? 'minmax(240px, 3fr)' : hostTrack));
  const headCursor = y === HEAD ? x : undefined;
  return (
    <table
      ref={table}
      // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: ARIA in HTML allows a table to be a grid
      role="grid"
      className={styles.table}
      style={
        { '--hosts': tracks.join(' '), '--row': `${ROW_HEIGHT}px`, '--head': `${HEAD_HEIGHT}px` } as object
      }
      aria-label={say(msg`Services by host`)}
      aria-rowcount={rows.length + 1}
      data-wide={columns.length > NARROW_COLUMNS}
      onFocus={followFocus}
      onKeyDown={onKeyDown}
      data-testid="service-table"
    >
      <thead>
        <tr aria-rowindex={1}>
          <th scope="col" {...stop(0, headCursor)}>
            <span>{say(msg`Service`)}</span>
          </th>
          <th scope="col" {...stop(1, headCursor)}>
            <span className={styles.wraps}>{say(msg`Who can connect`)}</span>
          </th>
          {columns.map((column, index) => (
            <th
              key={column.key}
              scope="col"
              {...stop(LEADING_COLUMNS + index, headCursor)}
              {...opening({ column: column.key }, choice)}
              data-testid={`cell-${column.key}`}
            >
              <ColumnTitle column={column} />
            </th>
          ))}
        </tr>
      </thead>
      <tbody style={{ height: rows.length * ROW_HEIGHT }}>
        {virtual.getVirtualItems().map(({ index }) => {
          const row = rows[index];
          if (row === undefined) return null;
          const own = {
            cursor: index === y ? x : undefined,
            choice: choice?.row === row.key ? choice : null,
          };
          return <Row key={row.key} row={row} index={index} columns={columns} {...own} />;
        })}
      </tbody>
    </table>
  );
}

interface RowProps {
  readonly row: TableRow;
  readonly index: number;
  readonly columns: readonly TableColumn[];
  /** Present if the cursor is in this row, as is the choice. */
  readonly cursor: number | undefined;
  readonly choice: Choice | null;
}

const Row = memo(function Row({ row, index, columns, cursor, choice }: RowProps) {
  return (
    <tr
      aria-rowindex={index + 2}
      style={{ top: index * ROW_HEIGHT }}
      data-row={row.key}
      data-mixed={row.versionCount > 1}
      data-down={row.isDown}
      data-testid={`service-row-${row.name}`}
    >
      <th scope="row" {...stop(0, cursor)} {...opening({ row: row.key }, choice)} data-testid="cell-name">
        <RowTitle row={row} />
      </th>
      <td {...stop(1, cursor)}>
        {row.ports && <ReachMenu name={row.name} ports={row.ports} tabIndex={-1} />}
      </td>
      {row.cells.map((cell, at) => {
        const column = columns[at];
        const [worst] = cell.replicas;
        return (
          <td
            key={column?.key}
            {...stop(LEADING_COLUMNS + at, cursor)}
            {...(worst && opening({ row: row.key, column: column?.key }, choice))}
            data-state={worst?.state}
            data-testid={`cell-${column?.key}`}
          >
            <Cell cell={cell} isCount={column?.kind !== 'host'} />
          </td>
        );
      })}
    </tr>
  );
});
