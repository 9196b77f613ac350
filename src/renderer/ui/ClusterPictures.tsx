import type { ReactNode } from 'react';
import type { KnownCluster } from '../../shared/live/index.js';

const WIDTH = 132;
const HEIGHT = 62;
const CARD = { width: 22, height: 15 };
const CLIENT_RADIUS = 6;

type Place = readonly [number, number];

/** Returns the positions of a datacenter's servers: a triangle for three, a ring for five. */
function places(count: number, centre: number, scale: number): readonly Place[] {
  const middle = HEIGHT / 2;
  if (count === 1) return [[centre, middle]];
  const radius = { x: (count > 3 ? 30 : 25) * scale, y: 19 * scale };
  return Array.from({ length: count }, (_, i): Place => {
    const angle = -Math.PI / 2 + (2 * Math.PI * i) / count;
    return [centre + radius.x * Math.cos(angle), middle + 3 + radius.y * Math.sin(angle)];
  });
}

/** Returns the positions of the clients, in a column at the right. */
const clientPositions = (count: number): readonly Place[] =>
  Array.from({ length: count }, (_, i): Place => [WIDTH - 16, (HEIGHT * (i + 1)) / (count + 1)]);

function Frame({ children }: { readonly children: ReactNode }) {
  return (
    <svg
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      width={WIDTH}
      height={HEIGHT}
      aria-hidden="true"
      focusable="false"
    >
      {children}
    </svg>
  );
}

/** Tokens of the palette. States differ in more than colour: the leader is filled, and a server that is down or absent is dashed. */
const VARIANTS = {
  plain: { line: 'line-strong', fill: 'panel', ink: 'link' },
  first: { line: 'accent', fill: 'panel', ink: 'accent' },
  leader: { line: 'good', fill: 'good', ink: 'panel' },
  alive: { line: 'good', fill: 'panel', ink: 'good' },
  down: { line: 'bad', fill: 'bad-soft', ink: 'bad' },
  absent: { line: 'link', fill: 'bg', ink: 'bg' },
};

interface ServerProps {
  readonly place: Place;
  readonly variant: keyof typeof VARIANTS;
  readonly scale: number;
}

function Server({ place: [x, y], variant, scale }: ServerProps) {
  const { line, fill, ink } = VARIANTS[variant];
  return (
    <g transform={`translate(${x} ${y}) scale(${scale})`}>
      <rect
        x={-CARD.width / 2}
        y={-CARD.height / 2}
        {...CARD}
        rx="4"
        fill={`var(--ry-${fill})`}
        stroke={`var(--ry-${line})`}
        strokeDasharray={variant === 'down' || variant === 'absent' ? '3 2' : undefined}
        strokeWidth="1.2"
      />
      {[-2.5, 0.5, 3.5].map((dy) => (
        <rect key={dy} x={-6} y={dy - 1.2} width={12} height={1.5} rx="0.75" fill={`var(--ry-${ink})`} />
      ))}
    </g>
  );
}

/** Draws WAN gossip as an arc between two datacenters. */
function WanLink({ from, to }: { readonly from: number; readonly to: number }) {
  const inset = (to - from) * 0.22;
  return (
    <path
      d={`M ${from + inset} ${HEIGHT * 0.32} Q ${(from + to) / 2} 2 ${to - inset} ${HEIGHT * 0.32}`}
      stroke="var(--ry-accent)"
      strokeWidth="1.6"
      strokeDasharray="3 3"
      fill="none"
    />
  );
}

/** Draws a template: its servers with their gossip links, and its clients. Decorative: the text next to it has the same content. */
export function TemplatePicture({
  servers,
  clients = 0,
}: {
  readonly servers: number;
  readonly clients?: number;
}) {
  return (
    <Picture
      datacenters={[servers]}
      clients={clients}
      variantOf={(_, server) => (server === 0 ? 'first' : 'plain')}
    />
  );
}

/** Draws a cluster that is already running. */
export function RunningPicture() {
  return (
    <Picture datacenters={[3]} clients={2} variantOf={(_, server) => (server === 0 ? 'leader' : 'alive')} />
  );
}

/** Draws an address bar that leads to running servers. */
export function AddressPicture() {
  return (
    <Frame>
      <path
        d="M 66 20 v 20 M 34 40 v -5 q 0 -5 5 -5 h 54 q 5 0 5 5 v 5"
        stroke="var(--ry-line-strong)"
        fill="none"
      />
      <rect
        x="23"
        y="6"
        width="86"
        height="15"
        rx="7.5"
        fill="var(--ry-panel)"
        stroke="var(--ry-accent)"
        strokeWidth="1.2"
      />
      <path d="M 31.2 13 v -1.2 a 1.8 1.8 0 0 1 3.6 0 v 1.2" stroke="var(--ry-accent)" fill="none" />
      <rect x="30" y="12.6" width="6" height="4.4" rx="1" fill="var(--ry-accent)" />
      <path
        d="M 42 13.5 h 12 m 4 0 h 26 m 4 0 h 11"
        stroke="var(--ry-link)"
        strokeWidth="1.6"
        strokeLinecap="round"
      />
      {[34, 66, 98].map((x) => (
        <Server key={x} place={[x, 47]} variant={x === 66 ? 'leader' : 'alive'} scale={1} />
      ))}
    </Frame>
  );
}

/** Draws the place of a server that is still to be added. */
export function EmptyPicture() {
  return <Picture datacenters={[1]} variantOf={() => 'absent'} />;
}

/** Draws three servers on the screen of a laptop. */
export function PracticePicture() {
  const outline = { fill: 'var(--ry-panel)', stroke: 'var(--ry-link)', strokeWidth: 1.2 };
  return (
    <Frame>
      <rect x="28" y="4" width="76" height="49" rx="5" {...outline} />
      <path d="M 18 53 h 96 v 1 q 0 4 -5 4 h -86 q -5 0 -5 -4 z" {...outline} />
      <g transform="translate(13.2 5) scale(0.8)">
        <Picture datacenters={[3]} variantOf={() => 'first'} />
      </g>
    </Frame>
  );
}

/** Maximum number of datacenters, and of clients, that are drawn. */
const MAX_DRAWN = 3;

/** Draws a cluster in the same way, with the state of each server if it is watched. */
export function ClusterPicture({ cluster }: { readonly cluster: KnownCluster }) {
  const { datacenters, summary, lastRun } = cluster;
  const variantOf = (datacenter: number, server: number): ServerProps['variant'] => {
    const name = datacenters[datacenter]?.servers[server] ?? '';
    if (summary === null) return lastRun?.outcome === 'destroyed' ? 'absent' : 'plain';
    if (!summary.alive.includes(name)) return 'down';
    return summary.leaders.includes(name) ? 'leader' : 'alive';
  };
  return (
    <Picture
      datacenters={datacenters.slice(0, MAX_DRAWN).map(({ servers }) => Math.min(servers.length, 9))}
      clients={datacenters.length === 1 ? Math.min(MAX_DRAWN, datacenters[0]?.clients ?? 0) : 0}
      variantOf={variantOf}
    />
  );
}

interface PictureProps {
  /** The number of servers in each. */
  readonly datacenters: readonly number[];
  readonly clients?: number;
  variantOf(datacenter: number, server: number): ServerProps['variant'];
}

function Picture({ datacenters, clients = 0, variantOf }: PictureProps) {
  const scale = datacenters.length > 2 ? 0.62 : 1;
  const width = clients > 0 ? WIDTH - 28 : WIDTH;
  const centres = datacenters.map((_, i) => (width * (2 * i + 1)) / (2 * datacenters.length));
  const pools = datacenters.map((count, i) => places(count, centres[i] ?? 0, scale));
  const [nearest] = [...(pools[0] ?? [])].sort(([a], [b]) => b - a);
  return (
    <Frame>
      {centres.slice(1).map((centre, i) => (
        <WanLink key={centre} from={centres[i] ?? 0} to={centre} />
      ))}
      {clientPositions(clients).map(([x, y]) => (
        <g key={y}>
          {nearest !== undefined && (
            <line
              x1={nearest[0]}
              y1={nearest[1]}
              x2={x}
              y2={y}
              stroke="var(--ry-line-strong)"
              strokeDasharray="1.5 2.5"
            />
          )}
          <circle
            cx={x}
            cy={y}
            r={CLIENT_RADIUS}
            fill="var(--ry-panel)"
            stroke="var(--ry-line-strong)"
            strokeWidth="1.2"
          />
          <circle cx={x} cy={y} r="1.6" fill="var(--ry-link)" />
        </g>
      ))}
      {pools.map((pool, datacenter) => (
        <g key={pool[0]?.join()}>
          {pool.flatMap(([x1, y1], i) =>
            pool
              .slice(i + 1)
              .map(([x2, y2]) => (
                <line
                  key={`${x1},${y1},${x2},${y2}`}
                  x1={x1}
                  y1={y1}
                  x2={x2}
                  y2={y2}
                  stroke="var(--ry-line-strong)"
                />
              )),
          )}
          {pool.map((place, i) => (
            <Server key={place.join()} place={place} variant={variantOf(datacenter, i)} scale={scale} />
          ))}
        </g>
      ))}
    </Frame>
  );
}
