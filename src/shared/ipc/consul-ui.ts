/** Channels for the embedded Consul UI. */
import { z } from 'zod';
import { ask } from './channel.js';
import { bounds, documentText, name, nothing } from './fields.js';
import type { ConsulUiState } from './types.js';

export const consulUiChannels = {
  'consul-ui:show': ask(
    z.strictObject({
      text: documentText,
      bounds,
      node: name.optional(),
      datacenter: name.optional(),
    }),
  ).answers<ConsulUiState>(),
  'consul-ui:hide': ask(nothing),
  'consul-ui:dismiss': ask(nothing),
  'consul-ui:bounds': ask(z.strictObject({ bounds })),
  'consul-ui:go': ask(z.enum(['back', 'forward', 'reload', 'home'])),
  'consul-ui:open-in-browser': ask(nothing),
  'consul-ui:changes': ask(z.strictObject({ allow: z.boolean() })),
};
