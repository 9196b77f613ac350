import { X } from 'lucide-react';
import { useEffect, useId, useRef } from 'react';
import { type Choice, chosenIn } from '../../../../shared/capabilities/registrar/live/table-choice.js';
import { columnName } from '../../../../shared/capabilities/registrar/live/table-text.js';
import type { LiveState } from '../../../../shared/live/index.js';
import { msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useServiceTable } from '../../../stores/service-table.js';
import { IconButton } from '../../../ui/buttons.js';
import { HostDetails } from './HostDetails.js';
import styles from './panel.module.css';
import { RowDetails } from './RowDetails.js';
import { useTable } from './use-table.js';

const close = (): void => useServiceTable.setState({ choice: null, wantsFocus: true });

/** Shows the chosen cell beside the page. It takes the focus, and returns it to the table. */
export function TablePanel({
  choice,
  liveState,
}: {
  readonly choice: Choice;
  readonly liveState: LiveState;
}) {
  const say = useSay();
  const id = useId();
  const heading = useRef<HTMLHeadingElement>(null);
  const table = useTable(liveState);
  const { row, replicas, hosts } = chosenIn(table, choice);
  const title = hosts ? columnName(hosts) : (row?.name ?? msg`Gone`);
  useEffect(() => heading.current?.focus(), [choice]);
  return (
    <aside
      className={styles.panel}
      aria-labelledby={id}
      onKeyDown={({ key, target, currentTarget }) => {
        // React also passes on the keys of a dialog that the panel has opened.
        const isOwnKey = target instanceof Node && currentTarget.contains(target);
        if (key === 'Escape' && isOwnKey) close();
      }}
      data-testid="table-panel"
    >
      <header>
        <h2 id={id} ref={heading} tabIndex={-1} data-holds-focus>
          {say(title)}
        </h2>
        <IconButton label={msg`Close`} onClick={close} data-testid="close-panel">
          <X size={16} />
        </IconButton>
      </header>
      {hosts && <HostDetails key={hosts.key} places={hosts.places} />}
      {row && <RowDetails key={`${row.key} ${choice.column}`} {...{ row, replicas, table, liveState }} />}
      {!hosts && replicas.length === 0 && <p className="muted">{say(msg`It no longer runs here.`)}</p>}
    </aside>
  );
}
