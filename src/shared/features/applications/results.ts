/** What the application workflows return, for the command line and the window. */
import type { Text } from '../../text/index.js';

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

/** One thing that was tried. */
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
    | 'limit';
  /** The service or the prefix of keys. */
  readonly name?: string;
  readonly what: Text;
  readonly ok: boolean;
  /** Why it failed, and what to do. */
  readonly problem?: Text;
}

/** An application's access as containers experience it. Contains no token. */
export interface AccessCheck {
  readonly application: string;
  readonly ok: boolean;
  readonly hosts: readonly {
    readonly host: string;
    /** Ends at the first result without which the others cannot be tried. */
    readonly results: readonly AccessResult[];
  }[];
}
