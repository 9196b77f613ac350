import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../../ui/buttons.js';
import { Action, Card } from './Card.js';
import type { Offered } from './offered.js';
import styles from './tiles.module.css';
import type { Topic } from './topics.js';

interface TilesProps {
  readonly topics: readonly Topic[];
  readonly offered: Offered;
  /** Emphasizes no topic, because something else matters more. */
  readonly quiet: boolean;
}

interface ShownTopic extends Topic {
  /** It says why it needs an action, and emphasizes that action. */
  readonly isUrgent: boolean;
}

/** Leaves out the topics and actions that a problem already covers. */
const shownTopics = ({ topics, offered, quiet }: TilesProps): ShownTopic[] =>
  topics.flatMap((topic) => {
    const actions = topic.actions.filter(({ task }) => !offered.has(task));
    const needsAction = topic.fact.tone !== undefined && topic.actions.length > 0;
    if (needsAction && actions.length === 0) return [];
    return { ...topic, actions, isUrgent: needsAction && !quiet && actions[0] === topic.actions[0] };
  });

/** Shows a tile for Consul, and one for the recovery kit. */
export function Tiles(props: TilesProps) {
  const topics = shownTopics(props);
  const kit = topics.find(({ id }) => id === 'kit');
  return (
    <>
      <ConsulTile topics={topics.filter((topic) => topic !== kit)} />
      {kit && (
        <div className={styles.alone}>
          <TopicRow {...kit} />
        </div>
      )}
    </>
  );
}

/** While it is folded, it shows the failure tolerance and what needs attention. Of the other topics, only the actions remain. */
function ConsulTile({ topics }: { readonly topics: readonly ShownTopic[] }) {
  const say = useSay();
  const [isExpanded, setExpanded] = useState(false);
  const isFolded = ({ id, fact }: Topic): boolean =>
    !isExpanded && id !== 'tolerance' && fact.tone === undefined;
  const otherActions = topics.filter(isFolded).flatMap(({ actions }) => actions);
  return (
    <Card
      title={say(msg`Consul`)}
      testId="tile-consul"
      actions={
        <ActionButton
          variant="subtle"
          size="compact-sm"
          label={isExpanded ? msg`Collapse` : msg`Expand`}
          aria-expanded={isExpanded}
          onClick={() => setExpanded(!isExpanded)}
          data-testid="expand-consul"
        />
      }
    >
      <div className={styles.topics}>
        {topics.map((topic) => !isFolded(topic) && <TopicRow key={topic.id} {...topic} />)}
        {otherActions.length > 0 && (
          <div className={styles.actions}>
            {otherActions.map(({ task, ...action }) => (
              <Action key={task} {...action} variant="subtle" />
            ))}
          </div>
        )}
      </div>
    </Card>
  );
}

function TopicRow({ id, icon: Icon, title, fact, actions, isUrgent }: ShownTopic) {
  const say = useSay();
  const isNoteShown = isUrgent || fact.isNoteShown === true;
  return (
    <div
      className={styles.topic}
      title={isNoteShown ? undefined : say(fact.note)}
      data-tone={fact.tone}
      data-testid={`tile-${id}`}
    >
      <div>
        <h3>
          <Icon size={14} aria-hidden /> {say(title)}
        </h3>
        <strong>{say(fact.value)}</strong>
      </div>
      <div className={styles.actions}>
        {actions.map(({ task, ...action }, index) => (
          <Action key={task} {...action} variant={isUrgent && index === 0 ? 'default' : 'subtle'} />
        ))}
      </div>
      <p className={isNoteShown ? undefined : 'visually-hidden'}>{say(fact.note)}</p>
    </div>
  );
}
