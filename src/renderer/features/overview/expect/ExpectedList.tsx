import { countOf } from '../../../../shared/capabilities/registrar/live/running-now.js';
import { areAllServing, isUnmet } from '../../../../shared/live/expected/text.js';
import type { ExpectedState } from '../../../../shared/live/expected/types.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { Expectation } from '../../../../shared/values/expected.js';
import { showExpect } from '../../../commands/expect.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';
import { Dot, type Tone } from '../../../ui/parts.js';
import { Action, Card } from '../Card.js';
import styles from '../overview.module.css';
import { labelOf } from './choices.js';

const MAX_ROWS = 8;

function stateOf(entry: Expectation, states: readonly ExpectedState[]): ExpectedState | undefined {
  return states.find((one) =>
    'address' in one
      ? one.address === labelOf(entry)
      : typeof entry !== 'string' && labelOf(one) === labelOf(entry),
  );
}

function toneOf(state: ExpectedState | undefined): Tone {
  if (state === undefined) return 'muted';
  if (isUnmet(state)) return 'bad';
  return areAllServing([state]) ? 'good' : 'muted';
}

function stateText(state: ExpectedState | undefined): Message {
  if (state === undefined || state.state === 'unknown') return msg`Unknown`;
  if (state.state === 'pending') return msg`Checking…`;
  if ('address' in state) return state.state === 'up' ? msg`Up{#site}` : msg`Down{#site}`;
  const [healthy, wanted] = [state.healthy, countOf(state)];
  return healthy > wanted ? msg`${healthy}, expected ${wanted}` : msg`${healthy} of ${wanted}`;
}

/** Lists the entries of the document's `expect`, beginning with those that are not met. */
export function ExpectedList({ current }: { readonly current: boolean }) {
  const say = useSay();
  const expect = useDocument(({ valid }) => valid?.topology.expect) ?? [];
  const liveState = useLive((live) => (current ? live.liveState : null));
  if (expect.length === 0) return null;
  // While no server responds, only a site's state is current.
  const states = liveState?.expected?.filter((one) => 'address' in one || liveState.staleSince === null);
  const rows = expect.map((entry) => ({ label: labelOf(entry), state: stateOf(entry, states ?? []) }));
  const shown = (['bad', 'muted', 'good'] as const)
    .flatMap((tone) => rows.filter(({ state }) => toneOf(state) === tone))
    .slice(0, MAX_ROWS);
  return (
    <Card title={say(msg`Expected`)} count={expect.length} testId="overview-expected">
      <ul className={`${styles.rows} ${styles.compact}`}>
        {shown.map(({ label, state }, index) => (
          <li key={index}>
            <Dot tone={toneOf(state)} />
            <span className="truncate" title={label}>
              {label}
            </span>
            <span className={styles.end}>{say(stateText(state))}</span>
          </li>
        ))}
      </ul>
      {rows.length > MAX_ROWS && (
        <div className={styles.more}>
          <Action variant="subtle" label={msg`Show ${rows.length - MAX_ROWS} more`} run={showExpect} />
        </div>
      )}
    </Card>
  );
}
