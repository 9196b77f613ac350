/** Tells a host's silence from its refusal. */
import { type ErrorCode, RaftyardError } from '../../shared/errors.js';

/** The errors that a lost host, an overloaded one and a faulty Docker have in common. */
const NO_ANSWER: ReadonlySet<ErrorCode> = new Set(['connection-lost', 'timeout']);

export const isNoAnswer = (error: unknown): boolean =>
  error instanceof RaftyardError && NO_ANSWER.has(error.code);
