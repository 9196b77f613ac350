/** Returns the path of the applied document on a server's host. */
export const revisionPath = (workdir: string): string => `${workdir}/.raftyard/revision.json`;
