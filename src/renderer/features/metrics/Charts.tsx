/** Charts of the last hour, each with an explanation and its warning signs. */

import { Select, useComputedColorScheme } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import { useEffect, useMemo, useState } from 'react';
import UPlot from 'uplot';
import { notifyError } from '../../commands/notify.js';
import { call } from '../../lib/ipc.js';
import 'uplot/dist/uPlot.min.css';
import {
  type Chart,
  columnsOf,
  type LiveDatacenter,
  OF_CLIENTS,
  OF_DATACENTERS,
  OF_NODES,
  type Sample,
} from '../../../shared/live/index.js';
import { type Message, msg, numberText, shortTimeText } from '../../../shared/text/index.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useLive } from '../../stores/live.js';
import { useHosts } from '../../stores/machines.js';
import { whyEmpty } from './empty.js';
import styles from './metrics.module.css';

const HEIGHT = 150;
const MIN_S = 120;
const DIGIT_PX = 7;
/** Options in addition to the nodes; node names contain no spaces, so these cannot collide. */
const [SERVERS, CLIENTS] = [' servers', ' clients'];
const NODE_COLOURS = ['accent', 'development', 'flag', 'own', 'link', 'text', 'bad'];
const STATES = {
  leaderChanges: [['elections', 'leader', msg`new leaders`]],
  members: [
    ['alive', 'good', msg`alive`],
    ['failed', 'bad', msg`failed{#node}`],
  ],
  checks: [
    ['passing', 'good', msg`passing`],
    ['warning', 'warn', msg`warning`],
    ['critical', 'bad', msg`critical`],
  ],
} as const;

interface Line {
  readonly name: string;
  readonly label: string;
  /** Name of a colour token. */
  readonly colour: string;
}

/** Fits the axis to its longest label. uPlot first asks without labels. */
const axisWidth = (_: UPlot, labels: readonly string[] | null): number =>
  16 + DIGIT_PX * Math.max(3, ...(labels ?? []).map(({ length }) => length));

/** Shows the charts of a datacenter, for its servers or for chosen nodes. */
export function Charts({ datacenter: { name, nodes } }: { readonly datacenter: LiveDatacenter }) {
  const say = useSay();
  const all = useLive((state) => state.samples);
  const hosts = useHosts();
  const [chosen, setChoice] = useState(SERVERS);
  const connection = useLive(({ liveState }) => liveState?.connection);
  // An address has the metrics of one agent at most.
  const agent = connection?.unavailable.metrics
    ? undefined
    : nodes.find((node) => node.name === connection?.agent)?.name;
  // Counts of what a token can see would pass for those of the cluster.
  const partial = (connection?.unavailable.nodes ?? connection?.unavailable.services) !== undefined;
  const choice = connection ? (agent ?? '') : chosen;
  const samples = useMemo(() => all.filter(({ datacenter }) => datacenter === name), [all, name]);
  const named = (role: 'server' | 'client'): string[] =>
    nodes.flatMap((node) => (node.role === role && node.inTopology ? node.name : []));
  const [servers, clients] = [named('server'), named('client')];
  const sampled = useMemo(
    () => new Set(samples.flatMap(({ lines }) => [...(lines.get('memoryMiB')?.keys() ?? [])])),
    [samples],
  );
  const together = clients.filter((client) => sampled.has(client));
  const ofClients = choice === CLIENTS || clients.includes(choice);
  // Joined into one string: the live state changes often, and the charts are rebuilt only when the set of nodes changes.
  const shown = choice === SERVERS ? servers.join() : choice === CLIENTS ? together.join() : choice;
  const choose = (value: string | null): void => {
    setChoice(value ?? SERVERS);
    if (value !== null && clients.includes(value)) call('live:sample', { node: value }).catch(notifyError);
  };
  const charts = useMemo(() => {
    const lines = (shown === '' ? [] : shown.split(',')).map((node, index) => ({
      name: node,
      label: hosts.get(node) ?? node,
      colour: NODE_COLOURS[index] ?? 'muted',
    }));
    return [
      ...(shown === '' ? [] : ofClients ? OF_CLIENTS : OF_NODES).map((chart) => ({ chart, lines })),
      ...OF_DATACENTERS.filter((chart) => !partial || chart === 'leaderChanges').map((chart) => ({
        chart,
        lines: STATES[chart].map(([name, colour, label]) => ({ name, label: say(label), colour })),
      })),
    ];
  }, [shown, ofClients, partial, say, hosts]);
  return (
    <>
      <div className={styles.head}>
        <h3>{say(msg`Last hour`)}</h3>
        {agent !== undefined && (
          <span className="muted">{say(msg`From ${agent}. Other agents’ metrics need SSH access.`)}</span>
        )}
        {!connection && (
          <Select
            size="xs"
            searchable
            limit={50}
            aria-label={say(msg`Hosts in the charts`)}
            value={choice}
            onChange={choose}
            data={[
              { value: SERVERS, label: say(msg`All servers`) },
              ...(clients.length === 0 ? [] : [{ value: CLIENTS, label: say(msg`Compare clients`) }]),
              ...[...servers, ...clients].map((node) => ({ value: node, label: hosts.get(node) ?? node })),
            ]}
          />
        )}
        {choice === CLIENTS && together.length < clients.length && (
          <span className="muted">
            {say(msg`${together.length} of ${clients.length}. Choose another client to sample it too.`)}
          </span>
        )}
      </div>
      <div className={styles.charts}>
        {charts.map((one) => (
          <Figure
            key={one.chart}
            {...one}
            samples={samples}
            empty={whyEmpty(
              one.chart,
              one.lines.map((line) => line.name),
              samples,
              nodes,
            )}
          />
        ))}
      </div>
    </>
  );
}

const CHART_TEXTS = {
  commitMs: {
    title: msg`Commit time, ms`,
    text: msg`Average time the leader takes to commit a write. If it keeps rising, check the servers’ disks and network.`,
  },
  lastContactMs: {
    title: msg`Last contact, ms`,
    text: msg`Longest time since the leader last reached a follower. Investigate values above 200 ms, because delays trigger elections.`,
  },
  appliedIndex: {
    title: msg`Applied index`,
    text: msg`How far each server has applied the Raft log. Investigate a server that stays behind the others.`,
  },
  rpcPerS: {
    title: msg`RPC requests per second`,
    text: msg`Requests that a server receives or a client sends. A sudden rise is often a program polling in a loop.`,
  },
  memoryMiB: {
    title: msg`Memory, MiB`,
    text: msg`Consul’s heap, which holds all its data. A sawtooth pattern is normal; investigate if its low points keep rising.`,
  },
  leaderChanges: {
    title: msg`Leader changes`,
    text: msg`Expect one each time the leader stops. Any others indicate overloaded servers or an unstable network.`,
  },
  members: {
    title: msg`Members`,
    text: msg`Member status in LAN gossip. Members that repeatedly fail and return suggest that UDP port 8301 is blocked.`,
  },
  checks: {
    title: msg`Health checks`,
    text: msg`Node and service checks. DNS omits instances with a critical check.`,
  },
};

function Figure({
  chart,
  lines,
  samples,
  empty,
}: {
  readonly chart: Chart;
  readonly lines: readonly Line[];
  readonly samples: readonly Sample[];
  /** Why the chart has no values; it is shown instead of the plot. */
  readonly empty: Message | undefined;
}) {
  const say = useSay();
  const language = useLanguage();
  const scheme = useComputedColorScheme();
  const { ref, width } = useElementSize<HTMLDivElement>();
  const [place, setPlace] = useState<HTMLElement | null>(null);
  useEffect(() => {
    if (place === null || width === 0) return;
    // A canvas cannot resolve CSS variables.
    place.dataset['mantineColorScheme'] = scheme;
    const token = (name: string): string => getComputedStyle(place).getPropertyValue(`--ry-${name}`);
    const number = (value: number | null | undefined): string => numberText(value, language);
    const time = (seconds: number): string => shortTimeText(seconds * 1000, language);
    const axis = {
      stroke: token('muted'),
      font: `11px ${token('sans')}`,
      grid: { stroke: token('line'), width: 1 },
      ticks: { show: false },
    };
    const data = columnsOf(
      samples,
      chart,
      lines.map(({ name }) => name),
    );
    const end = data[0].at(-1) ?? Date.now() / 1000;
    const plot = new UPlot(
      {
        width,
        height: HEIGHT,
        cursor: { y: false, drag: { x: false } },
        scales: {
          x: { range: [Math.min(data[0][0] ?? end, end - MIN_S), end] },
          y: {
            range: (_, least, most) =>
              chart === 'appliedIndex' ? [Math.max(0, least - 2), most + 2] : [0, Math.max(3, most * 1.15)],
          },
        },
        axes: [
          {
            ...axis,
            size: 24,
            incrs: [60, 120, 300, 600, 1200, 1800],
            values: (_, ticks) => ticks.map(time),
          },
          { ...axis, size: axisWidth, values: (_, ticks) => ticks.map(number) },
        ],
        series: [
          {},
          ...lines.map(
            ({ label, colour }, index): UPlot.Series => ({
              label,
              stroke: token(colour),
              width: 1.5,
              // A value between two gaps has no line.
              points: { show: true, size: 3, fill: token(colour) },
              value: (_, value, _series, at) => number(at === null ? data[index + 1]?.at(-1) : value),
            }),
          ),
        ],
      },
      data,
      place,
    );
    return () => plot.destroy();
  }, [place, width, scheme, language, chart, lines, samples]);
  return (
    <figure className={styles.chart} data-testid={`chart-${chart}`}>
      <strong>{say(CHART_TEXTS[chart].title)}</strong>
      <div ref={ref}>
        {empty === undefined ? <div ref={setPlace} /> : <p className={styles.empty}>{say(empty)}</p>}
      </div>
      <figcaption className="muted">{say(CHART_TEXTS[chart].text)}</figcaption>
    </figure>
  );
}
