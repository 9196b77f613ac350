import { useEffect, useState } from 'react';

/** Gives the focus back to the control that opened a dialog. Mantine does this only for dialogs that stay mounted. */
export function useFocusBack(): void {
  const [opener] = useState(() => document.activeElement);
  useEffect(
    () => () => {
      if (opener instanceof HTMLElement) opener.focus({ preventScroll: true });
    },
    [opener],
  );
}
