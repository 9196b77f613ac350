/** What the user has chosen in the Overview's table of services. */
import { create } from 'zustand';
import { useDocument } from './document.js';
import { useUi } from './ui.js';

/** Without a row: the column's hosts. Without a column: the whole row. */
export interface Choice {
  readonly row?: string | undefined;
  readonly column?: string | undefined;
}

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
