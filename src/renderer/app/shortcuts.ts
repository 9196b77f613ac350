/** Keyboard shortcuts for editing, active unless a text field handles the key. The menu handles the other shortcuts. */
import type { MenuCommand } from '../../shared/ipc/index.js';
import { runCommand } from '../commands/commands.js';
import { useApp } from '../stores/app.js';
import { useUi } from '../stores/ui.js';

/** Commands by key, pressed together with Ctrl or Cmd. */
const WITH_MODIFIER: Readonly<Record<string, MenuCommand>> = {
  z: 'undo',
  y: 'redo',
  c: 'copy',
  v: 'paste',
  d: 'duplicate',
  a: 'select-all',
  f: 'find',
  k: 'find',
};
/** Commands that apply only on the canvas. */
const CANVAS_ONLY: ReadonlySet<MenuCommand> = new Set<MenuCommand>([
  'copy',
  'paste',
  'duplicate',
  'select-all',
  'delete',
]);

/** Returns the command for a key event; null if the key has no command. */
export function commandOf(
  event: Pick<KeyboardEvent, 'key' | 'ctrlKey' | 'metaKey' | 'shiftKey' | 'altKey'>,
): MenuCommand | null {
  const { key, ctrlKey, metaKey, shiftKey, altKey } = event;
  if (altKey) return null;
  if (ctrlKey || metaKey) {
    const command = WITH_MODIFIER[key.toLowerCase()] ?? null;
    return command === 'undo' && shiftKey ? 'redo' : shiftKey ? null : command;
  }
  return key === 'Delete' || key === 'Backspace' ? 'delete' : null;
}

/** Returns whether the focused element is an editable field. */
function isTyping(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLElement &&
    (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName))
  );
}

/** Returns whether the element is a checkbox or select without text input: there, undo applies to the page. */
function isChoosing(target: EventTarget | null): boolean {
  return (
    target instanceof HTMLInputElement && (target.readOnly || /^(checkbox|radio|button)$/.test(target.type))
  );
}

export function listenToKeys(): void {
  window.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || useUi.getState().dialog !== null) return;
    // A dialog that a panel opens by itself is not in the store.
    if (event.target instanceof Element && event.target.closest('[aria-modal="true"]') !== null) return;
    const command = commandOf(event);
    const undoing = (command === 'undo' || command === 'redo') && isChoosing(event.target);
    // On macOS, Ctrl+F and Ctrl+K edit text.
    const finding = command === 'find' && (event.metaKey || useApp.getState().info?.platform !== 'darwin');
    if (isTyping(event.target) && !undoing && !finding) return;
    const { view } = useUi.getState();
    if ((event.key === 'F2' || event.key === 'Enter') && view === 'topology' && editSelected(event)) return;
    if (command === null || (CANVAS_ONLY.has(command) && view !== 'topology')) return;
    // Selected text is copied by the browser.
    if (command === 'copy' && (window.getSelection()?.toString() ?? '') !== '') return;
    event.preventDefault();
    runCommand(command);
  });
}

/** Focuses the name field of the selected item in the inspector. */
function editSelected(event: KeyboardEvent): boolean {
  const [first] = useUi.getState().selection;
  const onCanvas = event.target instanceof HTMLElement && event.target.matches('.react-flow__node');
  if (first === undefined || (event.key === 'Enter' && !onCanvas)) return false;
  event.preventDefault();
  if (first.kind === 'node')
    useUi.getState().goToField(['datacenters', first.datacenter, 'nodes', first.node, 'name']);
  else if (first.kind === 'datacenter') useUi.getState().goToField(['datacenters', first.datacenter, 'name']);
  else useUi.getState().goToField(['hosts', first.host, 'name']);
  return true;
}
