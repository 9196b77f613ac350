import { msg } from '../../../shared/text/index.js';

/** A database is a service in the rest of the app, so users could take a snapshot for its backup. */
export const SNAPSHOT_SCOPE = msg`A snapshot holds Consul’s data, and none of your containers’ volumes or databases. Back those up separately.`;
