import { Group } from '@mantine/core';
import { editsIn, type Message } from '../../shared/text/index.js';
import { attempt } from '../commands/notify.js';
import { propose } from '../commands/proposal.js';
import { HINT_EDITS, type HintEdit, lineOfKey, withValues } from '../lib/hint-edits.js';
import { useDocument } from '../stores/document.js';
import { useRun } from '../stores/run.js';
import { useUi } from '../stores/ui.js';
import { ActionButton } from './buttons.js';

interface EditButtonsProps {
  readonly hint: Message | undefined;
  readonly mt?: number;
  /** Shows the plan of the edited document. */
  plan(): void;
}

/** Shows a button for each edit that a hint names. It edits the document and shows its plan, or opens the setting's field. */
export function EditButtons({ hint, mt = 6, plan }: EditButtonsProps) {
  const busy = useRun(({ phase }) => phase !== 'idle');
  const edits = editsIn(hint);
  if (edits.length === 0) return null;
  const accept = ({ set, inText }: HintEdit): void => {
    if (typeof set !== 'string') {
      propose((text) => withValues(text, set));
      plan();
    } else if (inText) useUi.getState().goToText(lineOfKey(useDocument.getState().text, set), 1);
    else useUi.getState().goToField(set.split('.'));
  };
  return (
    <Group mt={mt} gap={6}>
      {edits.map((name) => (
        <ActionButton
          key={name}
          label={HINT_EDITS[name].label}
          size="compact-xs"
          disabled={busy}
          onClick={() => attempt(() => accept(HINT_EDITS[name]))}
          data-testid={`edit-${name}`}
        />
      ))}
    </Group>
  );
}
