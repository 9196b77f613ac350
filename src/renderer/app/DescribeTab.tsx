import { useEffect } from 'react';
import type { TabDescription } from '../../shared/ipc/index.js';
import { call } from '../lib/ipc.js';
import { useIsAsking } from '../stores/questions.js';
import { useUi } from '../stores/ui.js';

/** Tells the main process what this tab shows, for the strip of every tab. */
export function DescribeTab({
  document,
  ...tab
}: Omit<TabDescription, 'waiting' | 'key'> & { readonly document?: string | undefined }) {
  const asking = useIsAsking();
  const hasDialog = useUi(({ dialog }) => dialog !== null && !MENUS.has(dialog.kind));
  const description = JSON.stringify({ ...tab, key: document, waiting: asking || hasDialog });
  useEffect(() => void call('tabs:describe', JSON.parse(description)), [description]);
  return null;
}

const MENUS: ReadonlySet<string> = new Set(['switcher', 'pending-changes', 'palette']);
