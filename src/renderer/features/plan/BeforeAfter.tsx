import { ArrowRight } from 'lucide-react';
import type { PlannedNode, PlanRequest } from '../../../shared/plan/request/types.js';
import { asNode, type Message, msg } from '../../../shared/text/index.js';
import { ClusterMap } from '../../ui/ClusterMap.js';
import { useSayByHost } from './by-host.js';
import styles from './head.module.css';

/** Draws the nodes before and after a plan. A new cluster has only the second picture. */
export function BeforeAfter({ before, after }: NonNullable<PlanRequest['nodes']>) {
  return (
    <div className={styles.pictures} data-testid="before-after">
      {before.length > 0 && (
        <>
          <Picture title={msg`Before{#plan}`} nodes={before} />
          <ArrowRight size={20} aria-hidden className={styles.arrow} />
        </>
      )}
      <Picture title={msg`After{#plan}`} nodes={after} />
    </div>
  );
}

function Picture({ title, nodes }: { readonly title: Message; readonly nodes: readonly PlannedNode[] }) {
  const say = useSayByHost();
  const byHost = nodes.map((node) => ({ ...node, name: say(asNode(node.name)) }));
  return (
    <div className={styles.picture}>
      <span className={styles.caption} aria-hidden>
        {say(title)}
      </span>
      <ClusterMap label={say(title)} nodes={byHost} />
    </div>
  );
}
