/** The identity of the open document's cluster. */
import { useDocument } from './document.js';

/** Returns the ID in lower case, as in topologies and plans, even if the document has errors; empty if it has none. */
export const openClusterId = (): string =>
  String(useDocument.getState().shown.value['id'] ?? '')
    .slice(0, 64)
    .toLowerCase();

/** Calls a listener when an edit gives the open document another valid ID. Returns a function that unsubscribes. */
export function onNewClusterId(listener: () => void): () => void {
  let id = openClusterId();
  return useDocument.subscribe(({ key, model }, before) => {
    if (key !== before.key) id = openClusterId();
    else if (model.topology !== undefined && model.topology.id !== id) {
      id = model.topology.id;
      listener();
    }
  });
}
