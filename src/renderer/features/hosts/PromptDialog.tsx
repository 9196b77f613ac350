import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { type Message, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { ActionButton } from '../../ui/buttons.js';
import { Form, FormDialog } from '../../ui/dialogs.js';

interface PromptDialogProps {
  readonly title: Message;
  /** The position among the pending questions, shown after the title. */
  readonly more?: ReactNode;
  readonly withoutCluster?: boolean;
  readonly size?: 'md' | 'lg';
  readonly confirm: {
    readonly label?: Message;
    readonly testId?: string;
    readonly color?: 'red';
    readonly disabled?: boolean;
  };
  /** Replaces Cancel with a button that has the focus, so that Enter refuses. */
  readonly refuse?: { readonly label: Message; readonly testId: string };
  readonly children: ReactNode;
  onConfirm(): void;
  onCancel(): void;
}

/** Shows a question from the main process above all other dialogs. Escape cancels it. */
export function PromptDialog(props: PromptDialogProps) {
  const { size = 'md', confirm, refuse, children, onConfirm, onCancel, ...heading } = props;
  const { label = msg`Continue`, testId, ...button } = confirm;
  const say = useSay();
  return (
    <FormDialog {...heading} isQuestion size={size} onClose={onCancel} withCloseButton={false}>
      <Form ready={button.disabled !== true} onSubmit={onConfirm}>
        {children}
        <div className="dialog-buttons">
          <ActionButton
            label={refuse?.label ?? msg`Cancel`}
            data-autofocus={refuse === undefined ? undefined : true}
            onClick={onCancel}
            data-testid={refuse?.testId}
          />
          <Button type="submit" {...button} data-testid={testId}>
            {say(label)}
          </Button>
        </div>
      </Form>
    </FormDialog>
  );
}
