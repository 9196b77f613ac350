import { CircleHelp, Globe, Lock, Shield } from 'lucide-react';
import type { MouseEvent } from 'react';
import type { Crash } from '../../../../../shared/capabilities/registrar/live/crashes.js';
import { msg } from '../../../../../shared/text/index.js';
import { useSay } from '../../../../i18n/index.js';
import { useUi } from '../../../../stores/ui.js';
import { CrashButtons } from '../../../../ui/CrashButtons.js';
import { StateMark, toneOfState } from '../../../../ui/container/StateMark.js';
import { LongName } from '../../../../ui/LongName.js';
import { useAge } from '../../../../ui/last-known.js';
import type { CardData } from '../graph.js';
import { type CardList, hasFoot, type Row, type RowReach } from './card-rows.js';
import { EXPOSURES, exposureText, footText, rowState, rowText } from './row-text.js';
import styles from './rows.module.css';

/** Keeps two quick clicks on a button from counting as a double click on the card. */
const stop = (event: MouseEvent): void => event.stopPropagation();

/** Lists what runs on a node. */
export function CardRows({ data, list }: { readonly data: CardData; readonly list: CardList }) {
  const say = useSay();
  if (list.rows.length === 0 && !hasFoot(list)) return null;
  return (
    <div className={styles.list} data-testid={`node-rows-${data.name}`}>
      {list.rows.length > 0 && (
        <ul aria-label={say(msg`What runs on ${data.title}`)}>
          {list.rows.map((row) => (
            <CardRow key={row.key} row={row} host={data.host} />
          ))}
        </ul>
      )}
      {hasFoot(list) && <Foot data={data} list={list} />}
    </div>
  );
}

function CardRow({ row, host }: { readonly row: Row; readonly host: string | undefined }) {
  const say = useSay();
  const { name, rest, replicas, affected, state, reach, crash } = row;
  const tone = toneOfState(state);
  const words = rowText(row, say);
  const isAllPassing = state === 'passing' && affected === replicas;
  return (
    <li
      className={styles.row}
      data-tone={tone}
      data-state={state}
      data-reach={reach && EXPOSURES[reach.reach]}
      data-testid={`row-${name}`}
    >
      <span className="visually-hidden">{words}</span>
      <div className={styles.line} title={words} aria-hidden>
        <StateMark state={state} size={12} />
        <span className={styles.name}>
          <LongName name={name} />
          <span className="mono truncate">{rest}</span>
        </span>
        {replicas > 1 && affected === replicas && <span className={styles.note}>×{replicas}</span>}
        {!isAllPassing && <span className={styles.state}>{rowState(row, say)}</span>}
        {reach !== undefined && <Exposure reach={reach} />}
      </div>
      {crash !== undefined && host !== undefined && (
        <CrashLine host={host} crash={crash} isNamed={replicas > 1} />
      )}
    </li>
  );
}

const ICONS = { private: Lock, internal: Shield, open: Globe, unknown: CircleHelp };

function Exposure({ reach }: { readonly reach: RowReach }) {
  const say = useSay();
  const exposure = EXPOSURES[reach.reach];
  const Icon = ICONS[exposure];
  return (
    <span className={styles.reach} data-exposure={exposure} data-reported={reach.isReported}>
      <Icon size={12} /> {exposureText(reach, say)}
    </span>
  );
}

interface CrashLineProps {
  readonly host: string;
  readonly crash: Crash;
  /** The row has replicas, so the line says which one the buttons act on. */
  readonly isNamed: boolean;
}

function CrashLine({ host, crash, isNamed }: CrashLineProps) {
  const say = useSay();
  const age = useAge();
  const { name, exitCode, endedAt } = crash;
  const words = [
    ...(isNamed ? [name] : []),
    ...(exitCode === undefined ? [] : [say(msg`exit code ${exitCode}`)]),
    ...(endedAt === undefined ? [] : [age(new Date(endedAt).toISOString())]),
  ].join(' · ');
  return (
    <div className={`${styles.line} ${styles.crash}`}>
      <span className="truncate" title={words}>
        {words}
      </span>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: it only keeps an event from the card */}
      <div className={styles.buttons} onDoubleClick={stop}>
        <CrashButtons host={host} container={crash} />
      </div>
    </div>
  );
}

/** Says what the rows leave out, and opens the side panel, which has all of it. */
function Foot({ data, list }: { readonly data: CardData; readonly list: CardList }) {
  const say = useSay();
  const [tone, text] = footText(list);
  const open = (): void => useUi.getState().inspect([{ kind: 'node', ...data.ref }]);
  return (
    <button
      type="button"
      className={`${styles.foot} nodrag nokey`}
      data-tone={tone}
      disabled={data.ghost}
      onClick={open}
      onDoubleClick={stop}
      data-testid="more-rows"
    >
      {say(text)}
    </button>
  );
}
