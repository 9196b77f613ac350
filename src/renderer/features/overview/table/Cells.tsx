/** The contents of the table's cells. */
import { CircleAlert, TriangleAlert } from 'lucide-react';
import type { TableColumn } from '../../../../shared/capabilities/registrar/live/table-columns.js';
import type { TableCell, TableRow } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import {
  cellText,
  columnName,
  columnNote,
  nameEnding,
} from '../../../../shared/capabilities/registrar/live/table-text.js';
import { isFailure, isWarning } from '../../../../shared/capabilities/registrar/live/workloads.js';
import { msg, plural } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { StateMark, toneOfState } from '../../../ui/container/StateMark.js';
import { LongName } from '../../../ui/LongName.js';
import styles from './table.module.css';

export function ColumnTitle({ column }: { readonly column: TableColumn }) {
  const say = useSay();
  const hasDatacenters = useLive(({ liveState }) => (liveState?.datacenters.length ?? 0) > 1);
  const { note, tone } = columnNote(column, hasDatacenters);
  const Icon = tone === 'bad' ? CircleAlert : TriangleAlert;
  return (
    <>
      <strong title={say(columnName(column))}>{say(columnName(column))}</strong>{' '}
      <small className={tone} title={say(note)}>
        {tone && <Icon size={11} aria-hidden />} {say(note)}
      </small>
    </>
  );
}

export function RowTitle({ row }: { readonly row: TableRow }) {
  const say = useSay();
  const { name, versionCount } = row;
  const { domain, port } = nameEnding(row);
  return (
    <>
      <span className={styles.name} title={name + domain + port}>
        <LongName name={name} />
        <small className={styles.domain}>{domain}</small>
        <small>{port}</small>
      </span>{' '}
      {versionCount > 1 && <small className={styles.badge}>{say(msg`${versionCount} versions`)}</small>}
    </>
  );
}

/** Names a tag as such, because `2` alone reads as a count. */
export function ImageTag({ tag }: { readonly tag: string }) {
  const say = useSay();
  return (
    <>
      <small className={styles.tagWord}>{say(msg`tag{#image}`)}</small> {tag}
    </>
  );
}

/** @param isCount the column stands for many hosts */
export function Cell({ cell, isCount }: { readonly cell: TableCell; readonly isCount: boolean }) {
  const say = useSay();
  const text = cellText(cell, isCount);
  if (text === undefined && !cell.isIncomplete) return null;
  if (text === undefined)
    return (
      <span className="muted" role="img" aria-label={say(msg`Unknown`)} title={say(msg`Unknown`)}>
        ?
      </span>
    );
  const { state, words, isQuiet, tags, count } = text;
  const total = cell.replicas.length;
  const emphasis = isFailure(state) || isWarning(state) ? `${toneOfState(state)} ${styles.strong}` : 'muted';
  return (
    <span
      className={styles.cell}
      data-quiet={isQuiet}
      title={[say(words), count, tags && say(msg`Image tag: ${tags}`)].filter(Boolean).join(' · ')}
    >
      <StateMark state={state} />
      {isCount && (
        <span className={styles.count}>{say(plural(total, msg`1 instance`, msg`${total} instances`))} </span>
      )}
      <span className={styles.words}>
        <span className={isQuiet ? 'visually-hidden' : emphasis}>{say(words)} </span>
        {count !== '' && <small className={styles.replicas}>{count} </small>}
        {tags !== '' && (
          <span className={styles.tags}>
            <ImageTag tag={tags} />
          </span>
        )}
      </span>
    </span>
  );
}
