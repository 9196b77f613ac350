/** The limits and the warning of `raftyard token`. Pure. */
import { type Message, msg } from '../../text/index.js';

/** Lifetimes in milliseconds. Consul accepts one minute to 24 hours. */
export const TOKEN_TTL = { defaultMs: 3_600_000, minMs: 60_000, maxMs: 86_400_000 } as const;

/** Returns the warning that the user confirms before a management token is shown. */
export const tokenWarning = (cluster: string): Message =>
  msg`Until it expires, this token can read, change and delete everything in ${cluster}, including other tokens.`;
