/** Channels for the applications of a document. A rotation is an option of `cluster:plan`. */
import { z } from 'zod';
import type { AccessCheck, ApplicationEnv } from '../capabilities/applications/desired/results.js';
import { ask } from './channel.js';
import { documentText, name, task } from './fields.js';

const application = { task, text: documentText, name, host: name.exactOptional() };

export const applicationChannels = {
  /** Returns an application's environment on a host. The token is masked unless `reveal` is set. */
  'applications:env': ask(z.strictObject({ ...application, reveal: z.boolean() })).answers<ApplicationEnv>(),
  /** Tests every grant of an application from inside a container. */
  'applications:check': ask(
    z.strictObject({ ...application, network: name.exactOptional() }),
  ).answers<AccessCheck>(),
  /** Returns the applications whose previous token is still valid. Never prompts. */
  'applications:in-overlap': ask(z.strictObject({ text: documentText })).answers<readonly string[]>(),
};
