/** Changes who can connect to a port. Each command only edits the document's `privatePorts` or `publicPorts`, and opens the plan. */
import { msg } from '../../shared/text/index.js';
import {
  withAdmitted,
  withoutPrivatePort,
  withPrivatePorts,
} from '../../shared/topology/private-port-edits.js';
import { withoutPublicPorts, withPublicPorts } from '../../shared/topology/public-port-edits.js';
import { closeDialog, useUi } from '../stores/ui.js';
import { showPlan } from './commands.js';
import { attempt } from './notify.js';
import { propose } from './proposal.js';

declare module '../stores/ui.js' {
  interface FeatureDialogs {
    readonly 'allow-address': { readonly kind: 'allow-address'; readonly port: string };
  }
}

export const KEEP_PRIVATE = msg`Keep private`;

const plan = (edit: (text: string) => string): void =>
  attempt(() => {
    propose(edit);
    showPlan();
  });

export const keepPrivate = (entries: readonly string[]): void =>
  plan((text) => withPrivatePorts(text, entries));

export const openAgain = (port: string): void => plan((text) => withoutPrivatePort(text, port));

export const makePublic = (port: string): void => plan((text) => withPublicPorts(text, [port]));

export const closeAgain = (port: string): void => plan((text) => withoutPublicPorts(text, [port]));

export const askForAddress = (port: string): void =>
  useUi.getState().openDialog({ kind: 'allow-address', port });

/** @throws RaftyardError if the document would not accept these addresses, so that the dialog stays open */
export function allowAddresses(port: string, sources: readonly string[]): void {
  propose((text) => withAdmitted(text, port, sources));
  closeDialog();
  showPlan();
}
