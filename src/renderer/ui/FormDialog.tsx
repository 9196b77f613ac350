import { Modal } from '@mantine/core';
import type { ReactNode } from 'react';

interface FormDialogProps {
  readonly title: string;
  readonly children: ReactNode;
  onClose(): void;
}

/** A dialog for a short form. A click outside does not close it, so that no input is lost. */
export function FormDialog({ title, children, onClose }: FormDialogProps) {
  return (
    <Modal opened size={520} onClose={onClose} closeOnClickOutside={false} title={<strong>{title}</strong>}>
      {children}
    </Modal>
  );
}
