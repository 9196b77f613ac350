import { useSay } from '../../i18n/index.js';
import { Action } from './Card.js';
import type { Offered } from './offered.js';
import styles from './tiles.module.css';
import type { Topic } from './topics.js';

interface TilesProps {
  readonly topics: readonly Topic[];
  readonly offered: Offered;
  /** Emphasizes no topic, because something else matters more. */
  readonly quiet: boolean;
}

/** Lists the topics, except those that a problem already covers. A topic that needs an action also says why. */
export function Tiles({ topics, offered, quiet }: TilesProps) {
  return (
    <div className={styles.tiles}>
      {topics.map((topic) => {
        const actions = topic.actions.filter(({ task }) => !offered.has(task));
        const needsAttention = topic.fact.tone !== undefined && topic.actions.length > 0;
        if (needsAttention && actions.length === 0) return null;
        const open = needsAttention && !quiet && actions[0] === topic.actions[0];
        return <Tile key={topic.id} {...topic} actions={actions} open={open} />;
      })}
    </div>
  );
}

function Tile({ id, icon: Icon, title, fact, actions, open }: Topic & { readonly open: boolean }) {
  const say = useSay();
  return (
    <section
      aria-label={say(title)}
      title={open ? undefined : say(fact.note)}
      data-tone={fact.tone}
      data-testid={`tile-${id}`}
    >
      <div>
        <h2>
          <Icon size={14} aria-hidden /> {say(title)}
        </h2>
        <strong>{say(fact.value)}</strong>
      </div>
      <div className={styles.actions}>
        {actions.map(({ task, ...action }, index) => (
          <Action key={task} {...action} variant={open && index === 0 ? 'default' : 'subtle'} />
        ))}
      </div>
      <p className={open ? undefined : 'visually-hidden'}>{say(fact.note)}</p>
    </section>
  );
}
