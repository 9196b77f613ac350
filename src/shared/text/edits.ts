/** The edits of the document that hints name. The command line prints only the hint; the window adds a button for each edit. */
import { copyOf, type Message, type MessageValue, partsOf } from './message.js';

export type EditName =
  | 'agent-options'
  | 'api'
  | 'api-containers'
  | 'api-loopback'
  | 'applications'
  | 'bootstrap'
  | 'client-config'
  | 'config'
  | 'daily-snapshots'
  | 'data'
  | 'dns'
  | 'dns-containers-off'
  | 'dns-containers-on'
  | 'dns-containers-restart'
  | 'dns-direct'
  | 'dns-full-names'
  | 'dns-hosts-off'
  | 'dns-hosts-on'
  | 'dns-no-search'
  | 'dns-resolver-off'
  | 'dns-resolver-on'
  | 'dns-restart'
  | 'dns-search-off'
  | 'dns-search-on'
  | 'dns-short-names'
  | 'dns-short-names-off'
  | 'dns-short-names-on'
  | 'dns-upstream'
  | 'firewall'
  | 'gossip-off'
  | 'hosts'
  | 'image'
  | 'kept-security'
  | 'log-limit'
  | 'networks'
  | 'private-ports'
  | 'public-ports'
  | 'registrar'
  | 'registrar-image'
  | 'registrar-services'
  | 'registrar-variables-off'
  | 'registrar-variables-on'
  | 'rejoin-age'
  | 'script-checks'
  | 'secure'
  | 'secure-acl'
  | 'secure-gossip'
  | 'secure-in-text'
  | 'secure-off'
  | 'secure-on'
  | 'secure-tls'
  | 'server-config'
  | 'tunnel-off'
  | 'tunnel-on'
  | 'wan-services'
  | 'workdir';

interface Offering extends Message {
  readonly edits?: readonly EditName[];
}

/** Returns a hint with the edits that it names. It may be a value of another message. */
export const offering = (hint: Message, ...edits: EditName[]): Message => copyOf(hint, { edits });

/** Returns the edits that a hint names, each once, in order. */
export const editsIn = (hint: MessageValue = ''): EditName[] => [
  ...new Set(partsOf(hint).flatMap((part: Offering) => part.edits ?? [])),
];
