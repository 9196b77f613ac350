import { z } from 'zod';
import type { Message, MessageValue } from '../../shared/text/index.js';

const text = z.string().max(1000);
/** A message in its JSON form. */
export const messageSchema: z.ZodType<Message> = z.object({
  template: text,
  values: z.array(z.lazy(() => value)),
});
const value: z.ZodType<MessageValue> = z.union([
  text,
  z.number(),
  messageSchema,
  z.array(z.lazy(() => value)),
]);
