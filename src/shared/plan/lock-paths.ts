/** The paths of the locks and records on a host. They are defined in `desired`, because a program on the hosts reads them too. */
export { HOST_LOCK, lockPath, workPrefix } from '../desired/lock-paths.js';
