/** Steps and issue codes of the replacement of a cluster's CA. */

export type CaAction =
  /**
   * Calls a server's RPC port to observe a round. After 1 it accepts the new CA's certificates, after 2 it also presents one, and after 3 it
   * also refuses those of the old CA.
   */
  | { readonly kind: 'ca-check'; readonly round: 1 | 2 | 3 }
  /** Gives the built-in Connect CA a new key and root, or waits until the datacenter has those of the primary one. */
  | { readonly kind: 'connect-ca'; readonly datacenter: string; readonly primary: string }
  /** Makes the next CA and its certificates the current ones in the secret store. */
  | { readonly kind: 'ca-promote' };

export type CaIssueCode =
  | 'ca-clients'
  | 'ca-expired'
  | 'ca-expires'
  | 'ca-external'
  | 'ca-own'
  | 'ca-pending'
  | 'ca-unverified'
  | 'ca-waits';
