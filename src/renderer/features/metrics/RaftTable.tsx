import type { LiveDatacenter } from '../../../shared/live/index.js';
import { durationText, type Message, msg, numberText } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import page from '../../ui/page.module.css';
import { Dot, type Tone } from '../../ui/parts.js';
import styles from './metrics.module.css';
import { type RaftRow, raftRows } from './raft.js';

const COLUMNS = [
  msg`Server`,
  msg`State`,
  msg`Address`,
  msg`Last contact`,
  msg`Log index`,
  msg`Applied`,
  msg`Protocol`,
  msg`Node ID`,
];

const STATES: Readonly<Record<RaftRow['state'], readonly [Tone, Message]>> = {
  leader: ['accent', msg`leader`],
  voter: ['good', msg`voter`],
  'non-voter': ['muted', msg`non-voter`],
  down: ['bad', msg`down{#server}`],
  unknown: ['muted', msg`unknown`],
};

/** Shows the Raft configuration with the log position of each server. */
export function RaftTable({ datacenter }: { readonly datacenter: LiveDatacenter }) {
  const say = useSay();
  const language = useLanguage();
  if (datacenter.raft === null)
    return (
      <p className="muted">
        {say(msg`This version of Consul does not report its Raft configuration (requires 0.7 or later).`)}
      </p>
    );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
    <section className={page.frame} tabIndex={0} aria-label={`${say(msg`Raft`)} · ${datacenter.name}`}>
      <table className={page.table} data-testid={`raft-${datacenter.name}`}>
        <thead>
          <tr>
            {COLUMNS.map((column) => (
              <th key={column.template} scope="col">
                {say(column)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {raftRows(datacenter).map(({ id, node, address, protocol, state, progress }) => {
            const [tone, label] = STATES[state];
            const contact = state === 'leader' ? undefined : progress?.lastContactMs;
            return (
              <tr key={id}>
                <th scope="row">{node}</th>
                <td>
                  <span className={styles.state} data-tone={tone}>
                    <Dot tone={tone} size={7} />
                    {say(label)}
                  </span>
                </td>
                <td className="mono">{address}</td>
                <td>{contact === undefined ? '–' : durationText(contact)}</td>
                <td>{numberText(progress?.lastIndex, language)}</td>
                <td>{numberText(progress?.appliedIndex, language)}</td>
                <td>{protocol || '–'}</td>
                <td className="mono muted">{id}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
