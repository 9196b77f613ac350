/** Zod schema for text in a document: limited in length, printable, and validated by a rule. */
import { z } from 'zod';
import { english, msg } from '../text/message.js';
import * as rule from './fields.js';
import { hasControlCharacters } from './text.js';

/** Default maximum length of a string. */
export const MAX_STRING = 255;

/** Reports a problem to zod, whose own message is plain text: {@link checkShape} reads ours from `params`. */
export function refuse(
  context: z.RefinementCtx,
  { code, message }: rule.Problem,
  path: readonly string[] = [],
): void {
  context.addIssue({
    code: 'custom',
    message: english(message),
    params: { code, message },
    path: [...path],
  });
}

/**
 * Returns a schema for a line of text that satisfies a rule.
 * @param max number of characters
 */
export function text(check: rule.Rule, max = MAX_STRING) {
  return z
    .string()
    .superRefine((value, context) => {
      const found: rule.Problem | undefined =
        value.length > max
          ? { code: 'too-long', message: msg`must not be longer than ${max} characters` }
          : hasControlCharacters(value)
            ? {
                code: 'control-character',
                message: msg`contains a line break, a control character or an invisible character`,
              }
            : value === ''
              ? { code: 'empty', message: msg`must not be empty` }
              : check(value);
      if (found !== undefined) refuse(context, found);
    })
    .meta({ minLength: 1, maxLength: max });
}

/** A reference to a secret. Like all metadata, the pattern only goes into the JSON Schema. */
export const secret = text(rule.secretReference).meta({ pattern: '^(prompt$|env:.|file:.)' });
