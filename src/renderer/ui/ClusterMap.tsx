import {
  CircleDot,
  Crown,
  type LucideIcon,
  Menu,
  Minus,
  Plus,
  RefreshCw,
  TriangleAlert,
  X,
} from 'lucide-react';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { lookOf, type MapGroup, type MapNode, mapOf } from './cluster-map.js';
import styles from './cluster-map.module.css';

const MAX_DOTS = 48;
const CHANGE_ICONS = { added: Plus, removed: Minus, changed: RefreshCw };

interface ClusterMapProps {
  /** Names the picture for screen readers. */
  readonly label: string;
  readonly nodes: readonly MapNode[];
}

/** Draws a cluster of any size in little space: squares for servers, circles for clients, and counts where there are many. */
export function ClusterMap({ label, nodes }: ClusterMapProps) {
  return (
    <figure className={styles.map} aria-label={label} data-testid="cluster-map">
      {mapOf(nodes).map(({ name, groups }) => (
        <div key={name} className={styles.datacenter}>
          <strong className={styles.title}>{name}</strong>
          {groups.map((group) => (
            <ul key={group.role} className={styles.group} data-role={group.role}>
              {group.named.map((node, index) => (
                <li key={`${node.name}/${index}`} className={styles.place}>
                  <Named node={node} />
                </li>
              ))}
              {group.counted.length > 0 && <Crowd counted={group.counted} />}
            </ul>
          ))}
        </div>
      ))}
    </figure>
  );
}

function iconOf(node: MapNode): LucideIcon {
  if (node.change !== undefined) return CHANGE_ICONS[node.change];
  if (node.state === 'leader') return Crown;
  const { tone } = lookOf(node);
  if (tone === 'bad') return X;
  if (tone === 'warn') return TriangleAlert;
  return node.role === 'server' ? Menu : CircleDot;
}

function Named({ node }: { readonly node: MapNode }) {
  const say = useSay();
  const { tone, text } = lookOf(node);
  const caption = say(node.note ?? text);
  const Icon = iconOf(node);
  return (
    <div
      className={styles.node}
      title={`${node.name} · ${caption}`}
      data-look={node.state === 'leader' && node.change === undefined ? 'leader' : tone}
      data-change={node.change}
      data-testid={`map-${node.name}`}
    >
      <span className={styles.mark}>
        <Icon size={18} aria-hidden />
      </span>
      <span className={styles.name}>
        <bdi>{node.name}</bdi>
      </span>{' '}
      <span className={styles.caption}>{caption}</span>
    </div>
  );
}

function Crowd({ counted }: Pick<MapGroup, 'counted'>) {
  const say = useSay();
  const total = counted.reduce((sum, { count }) => sum + count, 0);
  // Rounding up keeps one failure among a thousand nodes visible.
  const dots = counted
    .flatMap(({ tone, count }) =>
      Array.from({ length: Math.ceil(count * Math.min(1, MAX_DOTS / total)) }, () => tone),
    )
    .slice(0, MAX_DOTS);
  return (
    <li className={styles.crowd}>
      <span className={styles.dots} aria-hidden>
        {dots.map((tone, index) => (
          <i key={index} data-look={tone} />
        ))}
      </span>
      {counted.map(({ tone, text, count }) => (
        <span key={say(text)} className={styles.caption} data-look={tone}>
          {say(msg`${text} × ${count}`)}
        </span>
      ))}
    </li>
  );
}
