/** Short notifications: completed actions, and errors outside of dialogs. */
import { create } from 'zustand';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import type { Text } from '../../shared/text/index.js';
import { sayNow } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import { useDocument } from '../stores/document.js';

export interface Toast {
  readonly id: number;
  readonly kind: 'done' | 'warning' | 'error';
  readonly text?: string;
  readonly error?: ErrorEnvelope;
  /** Key of the document that was open: the actions of an error's hint apply only to that one. */
  readonly document?: string | null;
}

let next = 1;
let latest = 0;
const SHOWN_MS = 5000;

export const useToasts = create<{ readonly toasts: readonly Toast[] }>(() => ({ toasts: [] }));

export function dismissToast(id: number): void {
  useToasts.setState((state) => ({ toasts: state.toasts.filter((toast) => toast.id !== id) }));
}

function add(toast: Omit<Toast, 'id'>): number {
  const id = next++;
  useToasts.setState((state) => ({ toasts: [...state.toasts.slice(-3), { ...toast, id }] }));
  return id;
}

/** Shows a notification that disappears automatically: of a success, or of a gesture that had no effect. */
export function notify(text: Text, kind: 'done' | 'warning' = 'done'): void {
  const id = add({ kind, text: sayNow(text) });
  setTimeout(() => dismissToast(id), SHOWN_MS);
}

/** Like {@link notify}, for an action that is often repeated: it replaces its previous notification. */
export function notifyLatest(text: Text): void {
  dismissToast(latest);
  latest = next;
  notify(text);
}

/** Shows a warning until it is dismissed. */
export function notifyWarning(text: Text): void {
  add({ kind: 'warning', text: sayNow(text) });
}

/** Shows an error notification until it is dismissed. Actions cancelled by the user are not reported. */
export function notifyError(error: unknown): void {
  const envelope = toEnvelope(error);
  if (envelope.code !== 'cancelled')
    add({ kind: 'error', error: envelope, document: useDocument.getState().key });
}

/** Runs an edit; if it throws, shows the error and leaves the document unchanged. */
export function attempt(edit: () => void): void {
  try {
    edit();
  } catch (error) {
    notifyError(error);
  }
}

/** Copies a text to the clipboard. @param done notification shown afterwards */
export function copyText(text: string, done: Text): void {
  call('app:write-clipboard', text).then(() => notify(done), notifyError);
}
