/** A Grafana dashboard, and the files that provision it. Source: https://grafana.com/docs/grafana/latest/administration/provisioning/ */
import type { Topology } from '../../topology/types.js';
import { oneLine } from '../text.js';
import { queriesOf } from './rules.js';
import { jobOf } from './scrape.js';

export const DASHBOARD_FOLDER = '/var/lib/grafana/dashboards/consul';

const SOURCE = { name: 'Prometheus (Consul)', uid: 'consul-prometheus' };

export const DATA_SOURCES = {
  apiVersion: 1,
  datasources: [
    {
      ...SOURCE,
      type: 'prometheus',
      access: 'proxy',
      url: 'http://localhost:9090',
    },
  ],
};

export const DASHBOARD_PROVIDERS = {
  apiVersion: 1,
  providers: [{ name: 'consul', folder: 'Consul', type: 'file', options: { path: DASHBOARD_FOLDER } }],
};

type Panel = readonly [
  query: keyof ReturnType<typeof queriesOf>,
  title: string,
  unit: string,
  legend: string,
  description: string,
];

const [AGENT, DC] = ['{{instance}}', '{{dc}}'];
const PANELS: readonly Panel[] = [
  ['leaders', 'Leaders', 'none', DC, 'Each datacenter needs one leader to accept writes.'],
  ['tolerance', 'Failure tolerance', 'none', DC, 'Servers that can fail without losing quorum.'],
  ['agents', 'Agents up', 'none', '{{dc}} {{role}}', 'Agents whose last scrape succeeded.'],
  ['commit', 'Commit time', 'ms', AGENT, 'Mean write latency. If it rises, check disks and network.'],
  ['contact', 'Last contact', 'ms', AGENT, 'Mean time since follower contact. Investigate above 200 ms.'],
  ['leadersLost', 'Leaders lost in 15 minutes', 'none', DC, 'Investigate unplanned leader changes.'],
  ['applied', 'Applied index', 'none', AGENT, 'Investigate a server that keeps lagging behind.'],
  ['received', 'RPC requests received', 'reqps', AGENT, 'Requests to each server from other agents.'],
  ['sent', 'RPC requests sent', 'reqps', AGENT, 'A spike often indicates a polling loop.'],
  ['memory', 'Memory', 'bytes', AGENT, 'Heap size. A rising baseline can indicate a leak.'],
  ['files', 'File descriptors in use', 'percentunit', AGENT, 'At the limit, connections fail.'],
  ['healthy', 'Autopilot health', 'none', DC, '1 while autopilot considers every server healthy.'],
];

/** Grafana's grid is 24 wide. */
const [SIDE, COLUMNS] = [8, 3];

/** Returns the dashboard of a cluster. Its data source is a variable, so that it can also be imported by hand. */
export function dashboardOf(topology: Topology): object {
  const queries = queriesOf(jobOf(topology));
  return {
    uid: jobOf(topology),
    // Two clusters can have the same name.
    title: `Consul: ${oneLine(topology.name)} (${jobOf(topology)})`,
    tags: ['consul'],
    schemaVersion: 36,
    time: { from: 'now-1h', to: 'now' },
    refresh: '30s',
    templating: {
      list: [
        {
          name: 'source',
          label: 'Data source',
          type: 'datasource',
          query: 'prometheus',
          current: { text: SOURCE.name, value: SOURCE.uid },
        },
      ],
    },
    panels: PANELS.map(([query, title, unit, legendFormat, description], index) => ({
      id: index + 1,
      type: 'timeseries',
      title,
      description,
      datasource: { type: 'prometheus', uid: '$source' },
      gridPos: { x: (index % COLUMNS) * SIDE, y: Math.floor(index / COLUMNS) * SIDE, w: SIDE, h: SIDE },
      fieldConfig: { defaults: { unit, ...(query === 'applied' ? {} : { min: 0 }) }, overrides: [] },
      targets: [{ refId: 'A', expr: queries[query], legendFormat }],
    })),
  };
}
