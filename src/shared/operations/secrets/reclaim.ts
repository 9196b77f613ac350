/** The review of taking a cluster's secrets from its hosts, and what both front ends say about it. */
import { type Message, msg, nameList, type Text } from '../../text/index.js';

/** Contains no secret. */
export interface ReclaimReview {
  /** The hosts whose files were read. */
  readonly hosts: readonly string[];
  /** Those among them that have not had this computer's secrets, and will be trusted with them. */
  readonly newcomers: readonly {
    readonly host: string;
    readonly address: string;
    readonly hostKey: string;
  }[];
  /** Hosts that may have other secrets, and could not be read. */
  readonly unread: readonly { readonly host: string; readonly reason: Text }[];
  /** Names of the secrets that are taken. */
  readonly taken: readonly string[];
  /** Names of the stored secrets that become former values. */
  readonly replaced: readonly string[];
  /** What is left to do afterwards. */
  readonly remaining: readonly { readonly message: Message; readonly hint: Message }[];
}

const MAX_NAMED = 12;

/** Returns the sentences that precede the confirmation. */
export function reviewLines({ hosts, newcomers, unread, taken, replaced }: ReclaimReview): Message[] {
  const gaps = unread.map(
    ({ host, reason }) => msg`${host} could not be read, and may have other secrets: ${reason}`,
  );
  if (taken.length === 0) return [msg`There is nothing to take from ${nameList(hosts)}.`, ...gaps];
  return [
    msg`These secrets are copied from ${nameList(hosts)} to your secret store: ${nameList(taken, MAX_NAMED)}. No host is changed.`,
    ...(replaced.length === 0
      ? []
      : [msg`Your present values of ${nameList(replaced, MAX_NAMED)} are kept as former values.`]),
    ...gaps,
    ...newcomers.map(
      ({ host, address, hostKey }) =>
        msg`${host} (${address}, host key ${hostKey}) has not had your secrets, and will be trusted with them.`,
    ),
    msg`Continue only if these hosts are yours: Raftyard will trust whatever they have.`,
  ];
}
