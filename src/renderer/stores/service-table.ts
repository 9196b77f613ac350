/** What the user has chosen in the Overview's table of services. */
import { create } from 'zustand';
import type { Choice } from '../../shared/capabilities/registrar/live/table-choice.js';
import { useDocument } from './document.js';
import { useUi } from './ui.js';

interface ServiceTableStore {
  /** A cluster without registrars shows the table only on request. */
  readonly isAsked: boolean;
  /** The table takes the focus, and resets this. */
  readonly wantsFocus: boolean;
  readonly choice: Choice | null;
}

const INITIAL: ServiceTableStore = { isAsked: false, wantsFocus: false, choice: null };

export const useServiceTable = create<ServiceTableStore>(() => INITIAL);

// A panel that stayed open would take the focus when the user returns.
useUi.subscribe(({ view }, before) => {
  if (view !== before.view) useServiceTable.setState({ choice: null });
});

useDocument.subscribe(({ key }, before) => {
  if (key !== before.key) useServiceTable.setState(INITIAL);
});
