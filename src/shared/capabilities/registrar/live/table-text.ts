/** What the table of services by host says. Pure. */
import { HOST_WORDS } from '../../../live/hosts.js';
import { type Message, msg, plural, type Text } from '../../../text/index.js';
import { stateText } from './state-text.js';
import { type TableColumn, troubleOf } from './table-columns.js';
import type { Replica, TableCell, TableRow } from './table-rows.js';
import type { WorkloadState } from './workloads.js';

/** Counts the applications' containers, and says if some could not be counted. */
export function tableSummary(columns: readonly TableColumn[]): Message {
  const places = columns.flatMap((column) => column.places);
  if (places.some(({ reading }) => reading === 'pending')) return msg`Reading the containers…`;
  const { length } = places.flatMap(({ listing }) => listing?.containers ?? []).filter(({ own }) => !own);
  const counted = plural(length, msg`1 container`, msg`${length} containers`);
  const isPartial = places.some(({ reading }) => reading === 'failed');
  return isPartial ? msg`${counted} on the hosts that were read` : counted;
}

export function columnName({ kind, places }: TableColumn): Text {
  if (kind === 'host') return places[0].host;
  return kind === 'hosts' ? msg`${places.length} hosts` : msg`Other nodes`;
}

/** Returns the line below a column's name: what needs attention, or else where its host is. */
export function columnNote(
  { kind, places }: TableColumn,
  namesDatacenter: boolean,
): { readonly note: Text; readonly tone?: 'bad' | 'warn' } {
  const troubles = places.flatMap((place) => troubleOf(place) ?? []);
  const [trouble] = troubles;
  if (trouble !== undefined) {
    const counted = plural(
      troubles.length,
      msg`1 host needs attention`,
      msg`${troubles.length} hosts need attention`,
    );
    const hasFailed = places.some(({ state }) => HOST_WORDS[state].tone === 'bad');
    return { note: kind === 'host' ? trouble : counted, tone: hasFailed ? 'bad' : 'warn' };
  }
  if (kind !== 'host') return { note: '' };
  const [{ address, datacenter, reading }] = places;
  if (reading === 'not-deployed') return { note: msg`Not deployed` };
  return { note: namesDatacenter ? datacenter : address };
}

/** Returns what follows a row's name. Containers without a service have a port there only if they publish a single one. */
export function nameEnding({ name, address, ports = [] }: TableRow): {
  readonly domain: string;
  readonly port: string;
} {
  const [domain = '', commonPort] = address?.text?.slice(name.length).split(':') ?? [];
  const published = [...new Set(ports.map(({ port }) => port).filter(Boolean))];
  const port = address === undefined && published.length === 1 ? published[0] : commonPort;
  return { domain, port: port === undefined ? '' : `:${port}` };
}

/** What ran on a lost host has the word of that host. */
export const replicaText = (replica: Replica): Message =>
  replica.state === 'gone' && replica.place.state === 'unreachable'
    ? HOST_WORDS.unreachable.text
    : stateText(replica);

/** The mark says enough of these, so the version gets the room. */
const QUIET: readonly WorkloadState[] = ['passing', 'running', 'none'];

interface CellText {
  /** That of the worst replica. */
  readonly state: WorkloadState;
  readonly words: Message;
  /** The words are only for screen readers. */
  readonly isQuiet: boolean;
  readonly tags: string;
  /** `×3`, or `1/3` if the replicas differ; empty if the cell has one, or its tags count them. */
  readonly count: string;
}

/** Returns undefined if nothing is known to run there. @param hasTotal the cell already says how many replicas it has */
export function cellText(
  { replicas, affected, versions }: TableCell,
  hasTotal: boolean,
): CellText | undefined {
  const [worst] = replicas;
  if (worst === undefined) return undefined;
  const total = replicas.length;
  const isQuiet = QUIET.includes(worst.state) && versions.length > 0;
  const meant = isQuiet ? replicas.filter(({ state }) => state !== 'stopped').length : affected;
  const hasVersions = versions.length > 1;
  const countsEach = hasVersions && versions.some(({ count }) => count > 1);
  const multiple = total > 1 && !hasVersions && !hasTotal ? `×${total}` : '';
  return {
    state: worst.state,
    words: replicaText(worst),
    isQuiet,
    tags: versions.map(({ label, count }) => (countsEach ? `${label} ×${count}` : label)).join(', '),
    count: meant < total ? `${meant}/${total}` : multiple,
  };
}
