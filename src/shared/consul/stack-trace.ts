/** A crashed agent prints a stack trace after its reason, which the last lines of its log then lack. */

/** Matches an empty line, or one of a stack trace of Go. It is also an expression for `sed -E`. */
export const STACK_LINE = /^(goroutine [0-9]|created by |[^ ]+\([^()]*\)$|[^ ]+\.(go|s):[0-9]+( |$)|$)/;

/** Returns the last lines of a log, apart from stack traces. */
export const lastMessages = (log: string, count: number): string =>
  log
    .split('\n')
    .filter((line) => !STACK_LINE.test(line))
    .slice(-count)
    .join('\n');
