/** The frame, form and buttons of dialogs. */

// biome-ignore lint/style/noRestrictedImports: all other dialogs are built on this one
import { Modal, type ModalProps } from '@mantine/core';
import type { ComponentProps, ReactNode } from 'react';
import { msg, type Text } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { distinction } from '../lib/namesakes.js';
import { documentLabel, documentName, useDocument } from '../stores/document.js';
import { useIsAsking } from '../stores/questions.js';
import { useTabs } from '../stores/tabs.js';
import { ActionButton } from './buttons.js';
import { Label } from './parts.js';
import styles from './parts.module.css';

interface DialogProps extends Omit<ModalProps, 'title' | 'opened'> {
  readonly title: Text;
  /** Shown after the title. */
  readonly more?: ReactNode;
  /** Shown after the cluster. */
  readonly datacenter?: string;
  /** Leaves out the cluster, for a dialog that is not about it. */
  readonly withoutCluster?: boolean | undefined;
  /** Shows the dialog above all others. */
  readonly isQuestion?: true;
  /** Default: open while it is mounted. */
  readonly opened?: boolean;
}

/** The frame of every dialog. It names the tab's cluster below the title, so that nobody confirms a change for the wrong one. */
export function Dialog(props: DialogProps) {
  const {
    title,
    more,
    datacenter,
    withoutCluster,
    isQuestion,
    opened = true,
    closeOnEscape = true,
    ...modal
  } = props;
  const say = useSay();
  // Escape reaches every open dialog, but must close only the question.
  const covered = useIsAsking() && !isQuestion;
  return (
    <Modal
      {...modal}
      {...(isQuestion && { zIndex: 300 })}
      opened={opened}
      closeOnEscape={closeOnEscape && !covered}
      title={
        <span className={styles.dialogTitle}>
          <strong>{say(title)}</strong> {more} {!withoutCluster && <Cluster datacenter={datacenter} />}
        </span>
      }
    />
  );
}

function Cluster({ datacenter }: { readonly datacenter: string | undefined }) {
  const name = useDocument(documentName);
  const label = useDocument(documentLabel);
  const place = useTabs(({ listed, own }) => distinction(own, listed));
  if (name === '') return null;
  return (
    <span className={styles.dialogCluster} data-testid="dialog-cluster">
      <b>{name}</b> <Label label={label} testId="dialog-label" />{' '}
      {[place, datacenter].filter(Boolean).join(' · ')}
    </span>
  );
}

/** A dialog for a form. A click outside does not close it, so that no input is lost. */
export function FormDialog(props: DialogProps) {
  return <Dialog size={520} closeOnClickOutside={false} {...props} />;
}

interface FormProps extends ComponentProps<'form'> {
  /** false: submitting does nothing. */
  readonly ready?: boolean;
  onSubmit(): void;
}

/** A form that is submitted without loading a page. */
export function Form({ ready = true, onSubmit, ...form }: FormProps) {
  return (
    <form
      {...form}
      onSubmit={(event) => {
        event.preventDefault();
        if (ready) onSubmit();
      }}
    />
  );
}

interface DialogButtonsProps {
  /** Starts with the focus on Cancel, so that Enter confirms nothing. */
  readonly focusCancel?: true;
  readonly className?: string | undefined;
  readonly children: ReactNode;
  onCancel(): void;
}

/** The last row of a dialog: Cancel, followed by its actions. */
export function DialogButtons(props: DialogButtonsProps) {
  const { focusCancel, className = 'dialog-buttons', children, onCancel } = props;
  return (
    <div className={className}>
      <ActionButton label={msg`Cancel`} data-autofocus={focusCancel} onClick={onCancel} />
      {children}
    </div>
  );
}
