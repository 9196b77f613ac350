import { RaftyardError } from '../../../../shared/errors.js';
import { type Message, msg } from '../../../../shared/text/index.js';

/** Why an agent cannot be adopted in place. It becomes a blocker of the plan. */
export class Refusal extends RaftyardError {
  constructor(reason: Message, hint: Message) {
    super('blocked', reason, { hint });
  }
}

export const impossible = (reason: Message): Refusal =>
  new Refusal(
    reason,
    msg`Create a new cluster on other hosts, with the same datacenter name. Save a snapshot of this cluster and restore it there, or copy the keys with consul kv export and consul kv import.`,
  );
