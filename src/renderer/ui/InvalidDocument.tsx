import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { type Message, msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { useUi } from '../stores/ui.js';
import { EmptyState } from './parts.js';

export function showDocumentProblems(): void {
  useUi.getState().show('topology');
  useUi.getState().openDrawer('problems');
}

/** Replaces a page that needs a valid document. */
export function InvalidDocument({ icon, text }: { readonly icon: ReactNode; readonly text: Message }) {
  const say = useSay();
  return (
    <EmptyState icon={icon} title={say(msg`The document has errors`)} text={say(text)}>
      <Button onClick={showDocumentProblems}>{say(msg`Show problems`)}</Button>
    </EmptyState>
  );
}
