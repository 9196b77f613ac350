/** Returns the path of the applied document on a server's host. */
export const revisionPath = (workdir: string): string => `${workdir}/.raftyard/revision.json`;

/** Returns the path at which a former server's host records where its cluster went. It outlasts the working directory. */
export const movedPath = (clusterId: string): string => `/var/lib/raftyard-moved-${clusterId}`;
