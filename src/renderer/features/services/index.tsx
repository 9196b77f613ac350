import { SegmentedControl } from '@mantine/core';
import { Plus } from 'lucide-react';
import { memo, useDeferredValue } from 'react';
import { clusterPresence, type Hop, type LiveState } from '../../../shared/live/index.js';
import { msg, nameList } from '../../../shared/text/index.js';
import { addService } from '../../commands/pages.js';
import { useSay } from '../../i18n/index.js';
import { nodesOf } from '../../lib/service-definitions.js';
import { can, useCan } from '../../stores/connection.js';
import { agentOf, useDatacenter } from '../../stores/datacenter.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { usePageDialog, usePages } from '../../stores/pages.js';
import { closeDialog, useUi } from '../../stores/ui.js';
import { ActionButton } from '../../ui/buttons.js';
import { DatacenterBar, PathLine } from '../../ui/DatacenterBar.js';
import { NoLeader, useLeaderless } from '../../ui/NoLeader.js';
import { PageBar } from '../../ui/PageBar.js';
import { ErrorNote, NotWatching, Stale } from '../../ui/parts.js';
import { AddService } from './AddService.js';
import { RemoveServiceDialog, Unlisted, useDefinitions } from './Definitions.js';
import { LookupPanel } from './Lookup.js';
import { useChosenOrigin } from './LookupOrigin.js';
import { useReading, withReading } from './reading.js';
import { ServiceDialog } from './ServiceDialog.js';
import { ServiceTable } from './ServiceTable.js';

const TABS = [
  ['services', msg`Catalog`],
  ['look-up', msg`Look up`],
] as const;

/** Shows the services with their checks, and name lookups. */
export function ServicesView() {
  const say = useSay();
  const live = useLive((state) => (clusterPresence(state) === 'absent' ? null : state.liveState));
  // The table follows a new state in short steps, between which the page takes input.
  const shown = useDeferredValue(live);
  const topology = useDocument((state) => state.model.topology);
  const tab = usePages(({ servicesTab }) => servicesTab) ?? 'services';
  const managed = useCan('apply');
  const hasOrigin = useChosenOrigin() !== null;
  const leaderless = useLeaderless();
  const adding = usePageDialog('add-service', ({ model }) => model.topology !== undefined) !== null;
  return (
    <div className="view">
      <Stale />
      <PageBar
        title={msg`Services`}
        actions={
          <>
            {live !== null && !(tab === 'look-up' && hasOrigin) && (
              <DatacenterBar liveState={live} all={tab !== 'look-up'} asks={tab === 'look-up'} />
            )}
            {managed && (
              <ActionButton
                label={msg`Add service…`}
                leftSection={<Plus size={14} />}
                disabled={topology === undefined}
                onClick={addService}
                data-testid="add-service"
              />
            )}
          </>
        }
      >
        {live !== null && (
          <SegmentedControl
            aria-label={say(msg`View`)}
            value={tab === 'nodes' ? 'services' : tab}
            onChange={(value) => usePages.setState({ servicesTab: value as typeof tab })}
            data={TABS.map(([value, label]) => ({
              value,
              label: say(label),
            }))}
          />
        )}
      </PageBar>
      {leaderless.length > 0 && (
        <NoLeader text={msg`Health may be out of date: there is no leader in ${nameList(leaderless)}.`} />
      )}
      {(live === null || tab === 'services') && <Unlisted live={live} />}
      {live === null ? (
        <NotWatching />
      ) : tab === 'look-up' ? (
        <LookupPanel liveState={live} />
      ) : (
        shown && <Catalog live={shown} byNode={tab === 'nodes'} />
      )}
      <ChangeDialog />
      {adding && topology !== undefined && <AddService topology={topology} onClose={closeDialog} />}
    </div>
  );
}

/** The dialog closes if its service changes beneath it, through Undo or a reload of the file. */
function ChangeDialog() {
  const topology = useDocument((state) => state.model.topology);
  const key = useUi(({ dialog }) => (dialog?.kind === 'service' ? dialog.key : undefined));
  const definition = useDefinitions().find((one) => one.key === key);
  const which = usePageDialog('service', () => topology !== undefined && definition !== undefined)?.which;
  if (topology === undefined || definition === undefined) return null;
  const props = { definition, onClose: closeDialog };
  const nodes = nodesOf(definition).join();
  return which === 'edit' ? (
    <ServiceDialog key={nodes} topology={topology} {...props} />
  ) : (
    <RemoveServiceDialog key={nodes} {...props} />
  );
}

/** Shows the instances of the selected datacenter, by service or by node. */
const Catalog = memo(function Catalog({
  live,
  byNode,
}: {
  readonly live: LiveState;
  readonly byNode: boolean;
}) {
  const { datacenter, agent } = useDatacenter();
  // Another cluster can have instances with the same names, so a selection must not carry over.
  const document = useDocument(({ key }) => key);
  const asked = agentOf(live, agent);
  const several = live.datacenters.length > 1;
  // If the datacenter is not the agent's own, the agent's servers forward the request.
  const forwarded =
    several && datacenter !== '' && asked !== null && asked.datacenter !== datacenter ? asked.node : null;
  const { reading, error } = useReading(datacenter, forwarded);
  const liveState = withReading(live, datacenter, forwarded === null ? null : reading);
  return (
    <>
      {several && can('lookup --node') && (
        <Paths
          live={live}
          datacenter={datacenter}
          path={reading?.path ?? null}
          forwarded={forwarded !== null}
        />
      )}
      {error !== null && <ErrorNote error={error} />}
      {reading?.missing && (
        <ErrorNote error={{ code: 'blocked', message: reading.missing, retryable: false }} />
      )}
      <ServiceTable key={document} liveState={liveState} cluster={live} byNode={byNode} />
    </>
  );
});

interface PathsProps {
  readonly live: LiveState;
  readonly datacenter: string;
  /** null until the first response. */
  readonly path: readonly Hop[] | null;
  readonly forwarded: boolean;
}

/** Shows where the data comes from: a forwarded request, or the servers that are watched. */
function Paths({ live, datacenter, path, forwarded }: PathsProps) {
  if (forwarded) return path === null ? null : <PathLine path={path} />;
  const read = live.datacenters.flatMap(({ name }): Hop[] => {
    const node = live.readingFrom[name];
    const wanted = datacenter === '' || datacenter === name;
    return node === undefined || !wanted ? [] : [{ kind: 'agent', node, role: 'server', datacenter: name }];
  });
  return read.map((hop) => <PathLine key={hop.datacenter} path={[hop]} />);
}
