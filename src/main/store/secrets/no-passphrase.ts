import { RaftyardError } from '../../../shared/errors.js';
import type { Text } from '../../../shared/text/index.js';

/**
 * A vault or kit stays locked because no passphrase was given and the session is not interactive. Unlike with a wrong passphrase, callers
 * may continue without it.
 */
export class NoPassphrase extends RaftyardError {
  constructor(text: Text, options: { readonly hint: Text }) {
    super('secrets-needed', text, options);
  }
}
