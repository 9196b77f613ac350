import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg, type Text } from '../../shared/text/index.js';

const DENIED = msg`permission denied`;
const REASONS: Readonly<Record<string, Message>> = {
  EACCES: DENIED,
  EPERM: DENIED,
  ENOENT: msg`no such file`,
  ENOSPC: msg`the disk is full`,
  EROFS: msg`the file system is read-only`,
  ENOTDIR: msg`a part of the path is not a directory`,
  EISDIR: msg`it is a directory`,
};

export const reasonOf = ({ code, message }: NodeJS.ErrnoException): Text => REASONS[code ?? ''] ?? message;

/** Converts a file system error to a RaftyardError. @param what the failed operation: `a.yaml cannot be read` */
export function fileError(what: Text, error: unknown): RaftyardError {
  if (error instanceof RaftyardError) return error;
  return new RaftyardError('io', msg`${what}: ${reasonOf(error as Error)}`, { cause: error });
}

const failing =
  (what: Text) =>
  (error: unknown): never => {
    throw fileError(what, error);
  };

/** Handlers for `catch` that throw a {@link fileError}. */
export const cannotRead = (path: string) => failing(msg`cannot read ${path}`);
export const cannotWrite = (path: string) => failing(msg`cannot write to ${path}`);
