import { Button } from '@mantine/core';
import { useState } from 'react';
import { type Remedy, suggestedBy } from '../../shared/live/index.js';
import type { HintAction, Text } from '../../shared/text/index.js';
import type { HintButton } from '../commands/hint-actions.js';
import { notifyError } from '../commands/notify.js';
import { buttonOf } from '../commands/remedies.js';
import { useSay } from '../i18n/index.js';
import { useAdoptable } from '../stores/adoption.js';
import { useDocument } from '../stores/document.js';
import { useApplyWaits } from '../stores/problems.js';
import { useRun } from '../stores/run.js';
import styles from './parts.module.css';

interface HintButtonsProps {
  /** The finding or error whose message and hint suggest the actions. */
  readonly of: { readonly message: Text; readonly hint?: Text | undefined };
  /** Actions that the caller offers itself. */
  readonly except?: readonly HintAction[];
}

/** Shows a button for each action that a finding suggests. */
export function HintButtons({ of, except = [] }: HintButtonsProps) {
  return <RemedyButtons remedies={suggestedBy(of).filter(({ action }) => !except.includes(action))} />;
}

interface RemedyButtonsProps {
  readonly remedies: readonly Remedy[];
  /** Emphasizes the first button. */
  readonly urgent?: boolean;
}

/** Remedies that only open a page, and so work during a run. */
const NAVIGATION: ReadonlySet<Remedy['kind']> = new Set([
  'log',
  'container-log',
  'place',
  'host',
  'service',
  'page',
]);

/** These repair nothing, so they are never emphasized. */
const SILENCING: ReadonlySet<string> = new Set(['remedy-mute', 'remedy-dismiss']);

/** Shows a button for each remedy. */
export function RemedyButtons({ remedies, urgent = false }: RemedyButtonsProps) {
  const busy = useRun((state) => state.phase !== 'idle');
  const hasDocument = useDocument((state) => state.key !== null);
  const adoptable = useAdoptable();
  const applyWaits = useApplyWaits();
  const buttons = remedies.flatMap((remedy) => {
    // The top bar has this button.
    if (adoptable && remedy.kind === 'hint' && remedy.action === 'adoption') return [];
    if (applyWaits && remedy.kind === 'hint' && remedy.action === 'apply') return [];
    const button = buttonOf(remedy);
    const id = remedy.kind === 'hint' ? `hint-${remedy.action}` : `remedy-${remedy.kind}`;
    const key = JSON.stringify(remedy);
    return button === null ? [] : [{ key, id, button, disabled: busy && !NAVIGATION.has(remedy.kind) }];
  });
  if (buttons.length === 0 || !hasDocument) return null;
  return (
    <div className={styles.hintButtons}>
      {buttons.map(({ key, ...one }, index) => (
        <RemedyButton key={key} {...one} filled={urgent && index === 0 && !SILENCING.has(one.id)} />
      ))}
    </div>
  );
}

interface RemedyButtonProps {
  readonly id: string;
  readonly button: HintButton;
  readonly disabled: boolean;
  readonly filled: boolean;
}

function RemedyButton({ id, button, disabled, filled }: RemedyButtonProps) {
  const say = useSay();
  const [running, setRunning] = useState(false);
  const run = async (): Promise<void> => {
    const work = button.run();
    if (work === undefined) return;
    setRunning(true);
    await work.catch(notifyError);
    setRunning(false);
  };
  return (
    <Button
      size="compact-xs"
      variant={filled ? 'filled' : 'default'}
      disabled={disabled}
      loading={running}
      onClick={() => void run()}
      data-testid={id}
    >
      {say(button.label)}
    </Button>
  );
}
