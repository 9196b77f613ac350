import { SegmentedControl } from '@mantine/core';
import { lazy, Suspense, useState } from 'react';
import {
  clusterPresence,
  type Hop,
  type LiveDatacenter,
  type LiveState,
} from '../../../shared/live/index.js';
import { msg, numberText, plural } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useLive } from '../../stores/live.js';
import { ErrorNote, NotWatching, Stale } from '../../ui/parts.js';
import { Containers } from './Containers.js';
import { DatacenterBar, PathLine } from './DatacenterBar.js';
import { agentOf, useDatacenter, useReading, withReading } from './datacenter.js';
import { KvBrowser } from './KvBrowser.js';
import { LookupPanel } from './Lookup.js';
import { HealthTable, ServiceBrowser } from './ServiceBrowser.js';
import styles from './services.module.css';

/** Loaded on demand: the first screen does not need the chart library. */
const Metrics = lazy(async () => {
  const { Metrics: component } = await import('./Metrics.js');
  return { default: component };
});

type Tab = 'services' | 'containers' | 'health' | 'kv' | 'raft' | 'metrics' | 'look-up';

/** Shows Consul's data: services with their checks, keys, the Raft configuration, and name lookups. */
export function ServicesView() {
  const liveState = useLive((state) => state.liveState);
  const absent = useLive((state) => clusterPresence(state) === 'absent');
  return liveState === null || absent ? <NotWatching /> : <Known live={liveState} />;
}

function Known({ live }: { readonly live: LiveState }) {
  const say = useSay();
  const [tab, setTab] = useState<Tab>('services');
  const { datacenter, agent } = useDatacenter();
  const asked = agentOf(live, agent);
  const several = live.datacenters.length > 1;
  // If the datacenter is not the agent's own, the agent's servers forward the request.
  const forwarded =
    several && datacenter !== '' && asked !== null && asked.datacenter !== datacenter ? asked.node : null;
  const shows = tab === 'services' || tab === 'health';
  const { reading, error } = useReading(datacenter, shows ? forwarded : null);
  const liveState = withReading(live, datacenter, forwarded === null ? null : reading);
  const place = datacenter === '' ? (live.datacenters[0]?.name ?? '') : datacenter;
  return (
    <div className="view">
      <Stale />
      <div className={styles.bar}>
        <SegmentedControl
          aria-label={say(msg`View`)}
          value={tab}
          onChange={(value) => setTab(value as Tab)}
          data={[
            { value: 'services', label: say(msg`Services`) },
            { value: 'containers', label: say(msg`Containers`) },
            { value: 'health', label: say(msg`Health`) },
            { value: 'kv', label: say(msg`Key/value`) },
            { value: 'raft', label: say(msg`Raft`) },
            { value: 'metrics', label: say(msg`Metrics`) },
            { value: 'look-up', label: say(msg`Look up`) },
          ]}
        />
        {tab !== 'raft' && tab !== 'metrics' && tab !== 'containers' && (
          <DatacenterBar liveState={live} all={shows} asks={tab === 'look-up'} />
        )}
      </div>
      {shows && several && (
        <Paths
          live={live}
          datacenter={datacenter}
          path={reading?.path ?? null}
          forwarded={forwarded !== null}
        />
      )}
      {shows && error !== null && <ErrorNote error={error} />}
      {tab === 'services' && <ServiceBrowser liveState={liveState} datacenter={datacenter} />}
      {tab === 'containers' && <Containers liveState={live} />}
      {tab === 'health' && <HealthTable liveState={liveState} />}
      {tab === 'kv' && (
        <KvBrowser key={place} datacenter={place} through={several ? (asked?.node ?? null) : null} />
      )}
      {tab === 'raft' && <RaftTable liveState={live} />}
      {tab === 'metrics' && (
        <Suspense>
          <Metrics liveState={live} />
        </Suspense>
      )}
      {tab === 'look-up' && <LookupPanel liveState={live} />}
    </div>
  );
}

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

/** Shows the leader's Raft configuration with the log position of each server. */
function RaftTable({ liveState }: { readonly liveState: LiveState }) {
  return (
    <div className={styles.scroll}>
      {liveState.datacenters.map((datacenter) => (
        <Datacenter key={datacenter.name} datacenter={datacenter} />
      ))}
    </div>
  );
}

const COLUMN_LABELS = {
  node: msg`Server`,
  address: msg`Address`,
  role: msg`Role`,
  protocol: msg`Protocol`,
  contact: msg`Last contact`,
  log: msg`Log index`,
  applied: msg`Applied`,
  id: msg`Node ID`,
};

function Datacenter({ datacenter }: { readonly datacenter: LiveDatacenter }) {
  const say = useSay();
  const { quorum, raft, nodes } = datacenter;
  const language = useLanguage();
  const number = (value: number | undefined): string => numberText(value, language);
  return (
    <section className={styles.raft} aria-label={datacenter.name}>
      <h2>
        {datacenter.name}{' '}
        <span className="muted">
          {quorum === null
            ? say(msg`This version of Consul does not report voters.`)
            : say(
                plural(
                  quorum.tolerates,
                  msg`${quorum.alive} of ${quorum.voters} voters alive · ${quorum.needed} needed · tolerates 1 more failure`,
                  msg`${quorum.alive} of ${quorum.voters} voters alive · ${quorum.needed} needed · tolerates ${quorum.tolerates} more failures`,
                ),
              )}
        </span>
      </h2>
      {raft === null ? (
        <p className="muted">
          {say(msg`This version of Consul does not report its Raft configuration (requires 0.7 or later).`)}
        </p>
      ) : (
        <table className={styles.table} data-testid={`raft-${datacenter.name}`}>
          <thead>
            <tr>
              {(['node', 'address', 'role', 'protocol', 'contact', 'log', 'applied', 'id'] as const).map(
                (column) => (
                  <th key={column} scope="col">
                    {say(COLUMN_LABELS[column])}
                  </th>
                ),
              )}
            </tr>
          </thead>
          <tbody>
            {raft.map((server) => {
              const progress = nodes.find((node) => node.name === server.node)?.raft;
              return (
                <tr key={server.id}>
                  <th scope="row">{server.node}</th>
                  <td className="mono">{server.address}</td>
                  <td>{say(server.leader ? msg`leader` : server.voter ? msg`voter` : msg`non-voter`)}</td>
                  <td>{server.protocol === '' ? '–' : server.protocol}</td>
                  <td>{progress?.lastContactMs === undefined ? '–' : `${progress.lastContactMs} ms`}</td>
                  <td>{number(progress?.lastIndex)}</td>
                  <td>{number(progress?.appliedIndex)}</td>
                  <td className="mono">{server.id}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      )}
    </section>
  );
}
