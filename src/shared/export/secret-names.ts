/** The names in the folder that `raftyard secrets hosts` writes. */

export const KEY_FILE = 'gossip.key';
export const TLS_FOLDER = 'tls';
/** Each line has a token's name and its secret. */
export const TOKENS_FILE = 'tokens';
/** One line with the cluster's ID, the name of the folder, and the time of writing in seconds. */
export const OWNER_FILE = 'owner';
/** The folder for the step on one server. No host can have this name. */
export const CLUSTER_FOLDER = '_cluster';

/** Where the READMEs put the folder, relative to the export. */
export const SECRETS_FOLDER = '../consul-secrets';
/** The variable that gives the folder to the playbook. */
export const SECRETS_VARIABLE = 'CONSUL_SECRETS_DIR';
