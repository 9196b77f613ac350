import { RefreshCw } from 'lucide-react';
import { useMemo, useState } from 'react';
import { searchedText } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import { tableSummary } from '../../../../shared/capabilities/registrar/live/table-text.js';
import type { LiveState } from '../../../../shared/live/index.js';
import type { Outline } from '../../../../shared/live/outline.js';
import { msg } from '../../../../shared/text/index.js';
import { lacksDiscovery, SET_UP_DISCOVERY, setUpDiscovery } from '../../../commands/discovery.js';
import { addService } from '../../../commands/pages.js';
import { useSay } from '../../../i18n/index.js';
import { matching } from '../../../lib/search.js';
import { useCan } from '../../../stores/connection.js';
import { useDocument, validTopology } from '../../../stores/document.js';
import { refreshHostContainers } from '../../../stores/host-containers.js';
import { useApplyWaits } from '../../../stores/problems.js';
import { useServiceTable } from '../../../stores/service-table.js';
import { useUi } from '../../../stores/ui.js';
import { useVisit } from '../../../stores/visit.js';
import { IconButton } from '../../../ui/buttons.js';
import { SearchInput } from '../../../ui/SearchInput.js';
import { Action, Card } from '../Card.js';
import { ServiceNotes } from '../Lists.js';
import styles from '../overview.module.css';
import { Grid } from './Grid.js';
import { useTable } from './use-table.js';

/** Shows what runs where, with a row for each service and a column for each host. */
export function ServiceTable({
  state,
  liveState,
}: {
  readonly state: Outline;
  readonly liveState: LiveState;
}) {
  const say = useSay();
  const managed = useCan('apply');
  const registers = useDocument(validTopology)?.registerContainers !== undefined;
  const offersFirstService = useVisit(({ nextStepsHidden }) => !nextStepsHidden) && state.serviceCount === 0;
  const [query, setQuery] = useState('');
  const { columns, rows } = useTable(liveState);
  const found = useMemo(() => matching(rows, query, searchedText), [rows, query]);
  return (
    <Card
      title={say(msg`Services`)}
      note={say(tableSummary(columns))}
      testId="overview-services"
      actions={
        <>
          <SearchInput
            size="xs"
            w={130}
            label={msg`Filter`}
            value={query}
            onChange={setQuery}
            data-testid="table-search"
          />
          <IconButton
            label={msg`Refresh`}
            onClick={() => refreshHostContainers()}
            data-testid="refresh-containers"
          >
            <RefreshCw size={14} />
          </IconButton>
          {!registers && (
            <Action
              label={msg`Hide containers`}
              run={() => useServiceTable.setState({ isAsked: false, choice: null })}
            />
          )}
          {managed && <Action label={msg`Add service…`} run={addService} />}
        </>
      }
    >
      <Grid columns={columns} rows={found} />
      {rows.length > 0 && found.length === 0 && (
        <p className={styles.none}>{say(msg`No container matches the search`)}</p>
      )}
      <ServiceNotes state={state} current />
      {managed && !offersFirstService && <DiscoveryOffer registers={registers} />}
    </Card>
  );
}

function DiscoveryOffer({ registers }: { readonly registers: boolean }) {
  const say = useSay();
  const canSetUp = lacksDiscovery(useDocument(validTopology));
  const applyWaits = useApplyWaits();
  if (applyWaits || (registers && !canSetUp)) return null;
  return (
    <div className={styles.none}>
      <span className={styles.grows}>
        {say(
          registers
            ? msg`Containers cannot reliably find each other by name in this cluster.`
            : msg`Containers do not register themselves in this cluster.`,
        )}
      </span>
      <Action
        label={canSetUp ? SET_UP_DISCOVERY : msg`Open the setting`}
        run={canSetUp ? setUpDiscovery : () => useUi.getState().goToField(['registerContainers'])}
      />
    </div>
  );
}
