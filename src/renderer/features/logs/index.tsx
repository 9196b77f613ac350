import { MultiSelect } from '@mantine/core';
import { ScrollText } from 'lucide-react';
import { useMemo } from 'react';
import { clusterPresence } from '../../../shared/live/index.js';
import { msg } from '../../../shared/text/index.js';
import { allNodes, type Topology } from '../../../shared/topology/index.js';
import { useSay } from '../../i18n/index.js';
import { useCan, useUnavailable } from '../../stores/connection.js';
import { useDocument, validTopology } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { machineOf } from '../../stores/machines.js';
import { usePages } from '../../stores/pages.js';
import { InvalidDocument } from '../../ui/InvalidDocument.js';
import { NodeActions } from '../../ui/NodeActions.js';
import { PageBar } from '../../ui/PageBar.js';
import { NotWatching } from '../../ui/parts.js';
import { UnavailablePage } from '../../ui/Unavailable.js';
import { LogPane, MAX_LOGS } from './LogPane.js';

/** An address has one log, whichever node is asked for. */
const AT_ADDRESS = [{ datacenter: 'any', node: 'agent' }];

/** Shows the logs of one or more agents. */
export function LogsView() {
  const topology = useDocument(validTopology);
  const watched = useLive((state) => state.liveState !== null && clusterPresence(state) !== 'absent');
  const unavailable = useUnavailable('logs');
  if (unavailable !== undefined) return <UnavailablePage reason={unavailable} />;
  if (topology === undefined)
    return (
      <InvalidDocument
        icon={<ScrollText size={26} />}
        text={msg`Logs appear here once the document is valid and has a node.`}
      />
    );
  return watched ? <Logs topology={topology} /> : <NotWatching />;
}

function Logs({ topology }: { readonly topology: Topology }) {
  const say = useSay();
  const all = useMemo(
    () =>
      allNodes(topology)
        .map(({ node: { name, role }, datacenter }) => ({ node: name, role, datacenter: datacenter.name }))
        .sort((a, b) => Number(a.role === 'client') - Number(b.role === 'client')),
    [topology],
  );
  const logNodes = usePages((state) => state.logNodes);
  const chosen = all.filter(({ node }) => logNodes.includes(node));
  const address = topology.connection?.address;
  const byNode = useCan('logs NODE');
  const agent = useLive(({ liveState }) => liveState?.connection?.agent);
  const followed = !byNode ? AT_ADDRESS : chosen.length > 0 ? chosen : all.slice(0, MAX_LOGS);
  const [only] = followed.length === 1 && byNode ? followed : [];
  return (
    <div className="view">
      <PageBar
        title={msg`Logs`}
        actions={
          only && (
            <>
              <span className="muted">{say(msg`Agent on ${machineOf(only.node)}`)}</span>
              <NodeActions
                datacenter={only.datacenter}
                node={only.node}
                only={['start', 'restart', 'stop']}
              />
            </>
          )
        }
      >
        {!byNode ? (
          <span className="muted">
            {say(
              msg`New lines from ${agent ?? address ?? ''}. Earlier lines and other agents need SSH access.`,
            )}
          </span>
        ) : (
          <MultiSelect
            clearable
            miw={260}
            maw={520}
            maxValues={MAX_LOGS}
            aria-label={say(msg`Nodes`)}
            placeholder={say(
              chosen.length > 0
                ? msg`Add a node`
                : all.length > MAX_LOGS
                  ? msg`First ${MAX_LOGS} of ${all.length} nodes`
                  : msg`All nodes`,
            )}
            data={all.map(({ node }) => ({ value: node, label: machineOf(node) }))}
            value={chosen.map(({ node }) => node)}
            onChange={(nodes) => usePages.setState({ logNodes: nodes })}
            data-testid="log-nodes"
          />
        )}
      </PageBar>
      <LogPane
        kind="agent"
        sources={followed.map(({ datacenter, node }) => ({ within: datacenter, name: node }))}
        title={msg`Agent log`}
        name="consul"
      />
    </div>
  );
}
