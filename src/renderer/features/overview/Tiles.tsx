import { useSay } from '../../i18n/index.js';
import { Action } from './Card.js';
import type { Offered } from './offered.js';
import styles from './tiles.module.css';
import type { Topic } from './topics.js';

interface TilesProps {
  readonly topics: readonly Topic[];
  readonly offered: Offered;
  /** Folds every topic, because something else matters more. */
  readonly quiet: boolean;
}

/** Gives a row to each topic that needs an action which nothing else offers, and folds the others into one line. */
export function Tiles({ topics, offered, quiet }: TilesProps) {
  const isOpen = ({ fact, actions: [first] }: Topic): boolean =>
    !quiet && fact.tone !== undefined && first !== undefined && !offered.has(first.task);
  // One list, so that a button keeps the focus when its topic opens or folds.
  return (
    <div className={styles.tiles}>
      {topics
        .toSorted((a, b) => Number(isOpen(b)) - Number(isOpen(a)))
        .map((topic) => (
          <Tile
            key={topic.id}
            {...topic}
            actions={topic.actions.filter(({ task }) => !offered.has(task))}
            open={isOpen(topic)}
          />
        ))}
    </div>
  );
}

function Tile({ id, icon: Icon, title, fact, actions, open }: Topic & { readonly open: boolean }) {
  const say = useSay();
  return (
    <section
      className={open ? styles.open : styles.folded}
      aria-label={say(title)}
      title={open ? undefined : say(fact.note)}
      data-tone={fact.tone}
      data-testid={`tile-${id}`}
    >
      <h2>
        <Icon size={14} aria-hidden /> {say(title)}
      </h2>
      <strong>{say(fact.value)}</strong>
      <p className={open ? undefined : 'visually-hidden'}>{say(fact.note)}</p>
      <div className={styles.actions}>
        {actions.map(({ task, ...action }) => (
          <Action key={task} {...action} variant={open ? 'default' : 'subtle'} />
        ))}
      </div>
    </section>
  );
}
