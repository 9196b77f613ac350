/** The advice for an unsecured agent on a public address, which plans and `status` share. */
import { offering } from './edits.js';
import { msg } from './message.js';

export const CLOSE_AGENT_HINT = offering(
  msg`Add consul to privatePorts, or turn on all three parts of secure.`,
  'private-ports',
  'secure',
);
