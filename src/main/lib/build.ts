/** Set by vite.main.config.ts. */
declare const RAFTYARD_BUILD: string | undefined;

/** Identifies the sources that the command line and the app were built from. A version does not, because checkouts share one. */
export const BUILD = typeof RAFTYARD_BUILD === 'string' ? RAFTYARD_BUILD : 'unbundled';
