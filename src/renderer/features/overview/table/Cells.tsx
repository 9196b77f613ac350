/** What the cells of the table say. */
import { TriangleAlert } from 'lucide-react';
import { stateText } from '../../../../shared/capabilities/registrar/live/state-text.js';
import { type TableColumn, troubleOf } from '../../../../shared/capabilities/registrar/live/table-columns.js';
import type { TableCell, TableRow } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import { isFailure, type WorkloadState } from '../../../../shared/capabilities/registrar/live/workloads.js';
import { msg, plural, type Text } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useLive } from '../../../stores/live.js';
import { StateMark, toneOfState } from '../../../ui/container/StateMark.js';
import styles from './table.module.css';

export function columnName({ kind, places }: TableColumn): Text {
  if (kind === 'host') return places[0].host;
  return kind === 'hosts' ? msg`${places.length} hosts` : msg`Other nodes`;
}

export function ColumnTitle({ column }: { readonly column: TableColumn }) {
  const say = useSay();
  const hasDatacenters = useLive(({ liveState }) => (liveState?.datacenters.length ?? 0) > 1);
  const [{ address, datacenter, reading }] = column.places;
  const troubles = column.places.flatMap((place) => troubleOf(place) ?? []);
  const isHost = column.kind === 'host';
  const trouble = isHost
    ? troubles[0]
    : plural(troubles.length, msg`1 host needs attention`, msg`${troubles.length} hosts need attention`);
  const location = hasDatacenters ? datacenter : address;
  const usual = reading === 'not-deployed' ? msg`Not deployed` : location;
  const name = say(columnName(column));
  return (
    <>
      <strong title={name}>{name}</strong>{' '}
      {troubles.length > 0 && trouble !== undefined ? (
        <small className="warn" title={say(trouble)}>
          <TriangleAlert size={11} aria-hidden /> {say(trouble)}
        </small>
      ) : (
        isHost && <small>{say(usual)}</small>
      )}
    </>
  );
}

export function RowTitle({ row: { name, address, ports = [], versionCount } }: { readonly row: TableRow }) {
  const say = useSay();
  const [domain, commonPort] = address?.text?.slice(name.length).split(':') ?? [];
  const published = [...new Set(ports.map(({ port }) => port).filter(Boolean))];
  const port = address === undefined && published.length === 1 ? published[0] : commonPort;
  return (
    <>
      <span className={styles.name} title={address?.text ?? name}>
        <strong>{name}</strong>
        <small className={styles.domain}>{domain}</small>
        {port !== undefined && <small>:{port}</small>}
      </span>{' '}
      {versionCount > 1 && (
        <small className={styles.badge} data-testid="mixed-versions">
          {say(msg`${versionCount} versions`)}
        </small>
      )}
    </>
  );
}

/** The mark says enough of these, so the version gets the room. */
const QUIET: readonly WorkloadState[] = ['passing', 'running', 'none'];

interface CellProps {
  readonly cell: TableCell;
  readonly isMixed: boolean;
  /** The column stands for many hosts. */
  readonly isCount: boolean;
}

export function CellText({
  cell: { replicas, affected, versions, isIncomplete },
  isMixed,
  isCount,
}: CellProps) {
  const say = useSay();
  const [worst] = replicas;
  if (worst === undefined)
    return (
      isIncomplete && (
        <span className="muted" title={say(msg`Unknown`)}>
          <span aria-hidden>?</span>
          <span className="visually-hidden">{say(msg`Unknown`)}</span>
        </span>
      )
    );
  const total = replicas.length;
  const isQuiet = QUIET.includes(worst.state) && versions.length > 0;
  const state = say(stateText(worst)) + (affected < total ? ` ${affected}/${total}` : '');
  const countsEach = versions.length > 1 && total > versions.length;
  const tags = versions.map(({ label, count }) => (countsEach ? `${label} ×${count}` : label)).join(', ');
  const showsShare = !isQuiet && affected < total;
  const showsCount = total > 1 && !isCount && !showsShare && versions.length < 2;
  const stateClass = isFailure(worst.state) ? `${toneOfState(worst.state)} ${styles.strong}` : 'muted';
  return (
    <span className={styles.cell} data-quiet={isQuiet} title={[state, tags].filter(Boolean).join(' · ')}>
      <StateMark state={worst.state} />
      {isCount && (
        <span className={styles.count}>{say(plural(total, msg`1 instance`, msg`${total} instances`))} </span>
      )}
      <span className={isQuiet ? 'visually-hidden' : stateClass}>{state} </span>
      <span className={styles.tags} data-mixed={isMixed}>
        {tags}
      </span>
      {showsCount && <small> ×{total}</small>}
    </span>
  );
}
