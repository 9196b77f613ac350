/**
 * Consul keeps the last bytes of a response, and cannot stream an output that is not UTF-8: blocking queries then find no instance of the
 * service. No setting of a check avoids that. A registrar adjusts its own checks; those of the document need an edit.
 */
import { asNode, type Message, msg, suggest } from '../text/index.js';

/** Returns what an HTTP check has stored of a response's body; undefined if it got no response. */
export const storedBody = (output: string): string | undefined =>
  /^HTTP .*? Output: ([\s\S]*)/.exec(output)?.[1];

/** Returns whether a check stores part of a character, which Consul's API shows as U+FFFD. */
export const isCut = ({ output }: { readonly output: string }): boolean =>
  storedBody(output)?.startsWith('\uFFFD') === true;

export const cutOutput = (service: string, node: string): Message =>
  msg`the HTTP check of ${service} on ${asNode(node)} stores part of a character, so blocking queries may find no instance of the service`;

/** An agent delays a new output by up to 1.5 times its `check_update_interval` of 5 minutes. */
export const KEEP_OUTPUT_WHOLE = msg`Write output_max_size: false in that check and apply the document${suggest('apply')}. That takes effect within 8 minutes. Everyone who reads the catalog then sees the response, which must be UTF-8 and under 4 KB.`;
