import { useServiceTable } from '../stores/service-table.js';
import { useUi } from '../stores/ui.js';

/** Opens the Overview at its table of services and containers. */
export function showContainers(): void {
  useServiceTable.setState({ isAsked: true, wantsFocus: true });
  useUi.getState().show('overview');
}
