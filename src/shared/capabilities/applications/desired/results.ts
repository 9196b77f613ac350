/** Results of the application workflows, for the command line and the window. */
import type { Text } from '../../../text/index.js';

/** An application's environment on one host. Contains its token. */
export interface ApplicationEnv {
  readonly application: string;
  readonly host: string;
  /** Path of the env file; absent if the application does not list this host. */
  readonly path?: string;
  /** The same text as in the env file. */
  readonly content: string;
  /** Containers on bridge networks can reach the address; otherwise they need the host's network. */
  readonly bridged: boolean;
}

/** Result of one access test. */
export interface AccessResult {
  readonly kind:
    | 'file'
    | 'reach'
    | 'token'
    | 'catalog'
    | 'service'
    | 'read'
    | 'write'
    | 'locks'
    | 'agent'
    | 'rule'
    | 'limit';
  /** The service or the prefix of keys. */
  readonly name?: string;
  readonly what: Text;
  readonly ok: boolean;
  /** Why it failed, and how to fix it. */
  readonly problem?: Text;
  /** What a passed test does not cover. */
  readonly note?: Text;
}

/** An application's access, as tested from a container. Contains no token. */
export interface AccessCheck {
  readonly application: string;
  readonly ok: boolean;
  readonly hosts: readonly {
    readonly host: string;
    /** Ends at the first failure that prevents the remaining tests. */
    readonly results: readonly AccessResult[];
  }[];
}
