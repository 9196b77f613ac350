/** The question before a document first uses its address. */
import { type Message, msg, type Text } from '../../text/index.js';

export interface AddressConsent {
  readonly url: string;
  /** Secrets of this computer that would be sent or used; empty if the user has just chosen them. */
  readonly secrets: readonly Text[];
  /** Requests leave this computer unencrypted. */
  readonly plainHttp: boolean;
  /** How the document has the address verified, if not in the usual way. */
  readonly trust: readonly Text[];
}

export const plainHttpWarning = (url: string): Message =>
  msg`${url} uses plain HTTP. Anyone on the network path can read and change the traffic, including an ACL token.`;

/** Returns what the user agrees to, one sentence in each line. */
export const addressConsentText = ({ url, secrets, plainHttp, trust }: AddressConsent): readonly Text[] => [
  ...secrets.map((secret) => msg`This document sends ${secret} to ${url}.`),
  ...trust,
  ...(plainHttp ? [plainHttpWarning(url)] : []),
];
