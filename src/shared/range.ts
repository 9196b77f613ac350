/** Limits of the practice range that the command line, the app and the range itself share. */

export const MAX_PRACTICE_HOSTS = 64;
