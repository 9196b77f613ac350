/** Channel for the checks of this computer. */
import { z } from 'zod';
import type { Message, Text } from '../text/index.js';
import { ask } from './channel.js';
import { task } from './fields.js';

export interface Prerequisite {
  readonly check: string;
  /** `warning`: required by some features; `problem`: required for every change to a cluster. */
  readonly state: 'ok' | 'warning' | 'problem';
  readonly message: Text;
  readonly hint?: Message;
}

export const doctorChannels = {
  /** Checks this computer's prerequisites; connects to no host. */
  'doctor:check': ask(z.strictObject({ task })).answers<readonly Prerequisite[]>(),
};
