import { Button } from '@mantine/core';
import { actionsOf, type HintAction, type Text } from '../../shared/text/index.js';
import { HINT_BUTTONS } from '../commands/hint-actions.js';
import { useSay } from '../i18n/index.js';
import { useDocument } from '../stores/document.js';
import { useRun } from '../stores/run.js';
import styles from './parts.module.css';

interface HintButtonsProps {
  /** The finding or error whose message and hint suggest the actions. */
  readonly of: { readonly message: Text; readonly hint?: Text | undefined };
  /** Actions that the caller offers itself. */
  readonly except?: readonly HintAction[];
}

/** Shows a button for each action that a finding suggests. */
export function HintButtons({ of: { message, hint = '' }, except = [] }: HintButtonsProps) {
  const say = useSay();
  const busy = useRun((state) => state.phase !== 'idle');
  const hasDocument = useDocument((state) => state.key !== null);
  const buttons = actionsOf([message, hint]).flatMap((name) => {
    const button = HINT_BUTTONS[name];
    return button === null || except.includes(name) ? [] : [{ name, ...button }];
  });
  if (buttons.length === 0 || !hasDocument) return null;
  return (
    <div className={styles.hintButtons}>
      {buttons.map(({ name, label, run }) => (
        <Button
          key={name}
          size="compact-xs"
          variant="default"
          disabled={busy}
          onClick={run}
          data-testid={`hint-${name}`}
        >
          {say(label)}
        </Button>
      ))}
    </div>
  );
}
