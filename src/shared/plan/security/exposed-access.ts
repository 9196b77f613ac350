/** The replacement of all secrets of a cluster after they were exposed: its state, and what it cannot replace. Pure. */
import { firstOf, type Message, msg, offering, suggest } from '../../text/index.js';

/**
 * `prepared`: the store has a new passphrase. `tokens`: the plan was confirmed, and the tokens are not replaced yet. `rest`: they are.
 * Every apply continues a replacement that is past `prepared`.
 */
export const EXPOSURE_STAGES = ['prepared', 'tokens', 'rest'] as const;

export interface Exposure {
  readonly stage: (typeof EXPOSURE_STAGES)[number];
  /** Secrets that were stored before this time count as exposed; in milliseconds since the epoch. */
  readonly since: number;
  /** Accessor IDs of the tokens that Raftyard did not create, and that the user chose to revoke. */
  readonly revoke: readonly string[];
}

export interface PlannedExposure extends Omit<Exposure, 'since'> {
  /** The store has a pending gossip key or CA from before the exposure. */
  readonly exposedPending: boolean;
}

/** A token that Raftyard did not create. */
export interface OtherToken {
  readonly accessor: string;
  readonly description: string;
  /** Its policies, roles and identities. */
  readonly links: readonly string[];
  /** It can change ACLs or the Raft configuration, or read the gossip keys. */
  readonly privileged: boolean;
  /** Set if the token is local to a secondary datacenter. */
  readonly datacenter?: string;
  /** The agents of an adopted cluster are configured with it. */
  readonly usedByAgents?: true;
  /** It was revoked before, so the replacement revokes it without being asked to. */
  readonly revived?: true;
}

/** The access that someone with the old management token may have kept or created. */
export interface ExposedAccess {
  /** Privileged ones first. */
  readonly others: readonly OtherToken[];
  /** Names of Raftyard's own privileged tokens. */
  readonly privileged: readonly string[];
  /** What the anonymous token has besides the DNS policy. */
  readonly anonymous: Pick<OtherToken, 'links' | 'privileged'>;
  readonly authMethods: readonly string[];
}

export const SSH_KEYS_FIRST = msg`Remove the exposed SSH keys and passwords from every host first. Whoever can log in as root can read the new secrets.`;

export const UNFINISHED = msg`The replacement of all secrets is unfinished, so exposed secrets may still work.`;

export const CONTINUE_REPLACEMENT = msg`Continue it${suggest('rotate-all')}.`;

/** Returns the tokens that can be revoked without breaking the agents. */
export const revocableTokens = ({ others }: ExposedAccess): readonly OtherToken[] =>
  others.filter(({ usedByAgents }) => usedByAgents !== true);

type NamedOtherToken = Pick<OtherToken, 'accessor' | 'description' | 'datacenter'>;

export const otherTokenText = ({ accessor, description, datacenter }: NamedOtherToken): string =>
  [accessor, description && `“${description}”`, datacenter && `(${datacenter})`].filter(Boolean).join(' ');

export const otherTokensText = (tokens: readonly NamedOtherToken[]): Message =>
  msg`${firstOf(tokens.map(otherTokenText))}`;

export interface NotReplaced {
  readonly severity: 'warning' | 'note';
  readonly message: Message;
  readonly hint: Message;
}

function accessLeft({ others, anonymous, authMethods }: ExposedAccess): readonly NotReplaced[] {
  const revocable = others.filter(({ usedByAgents }) => usedByAgents !== true);
  const privileged = revocable.filter((token) => token.privileged);
  const plain = revocable.filter((token) => !token.privileged);
  const kept = others.filter(({ usedByAgents }) => usedByAgents);
  const all: readonly (readonly [count: number, Message, Message])[] = [
    [
      privileged.length,
      msg`Privileged tokens that Raftyard did not create stay valid, and may be able to read the new secrets: ${otherTokensText(privileged)}`,
      msg`If one of them is exposed, replace all secrets and choose to revoke it${suggest('revoke-privileged')}.`,
    ],
    [
      plain.length,
      msg`Tokens that Raftyard did not create stay valid: ${otherTokensText(plain)}`,
      msg`The old management token could read them. Delete those that nothing uses, such as the tokens of agents from before an adoption, and replace the others.`,
    ],
    [
      kept.length,
      msg`The agents keep the tokens that they were adopted with: ${otherTokensText(kept)}`,
      offering(
        msg`Remove defaultTokenOf from keptSecurity and apply, then delete these tokens.`,
        'kept-security',
      ),
    ],
    [
      anonymous.links.length,
      msg`Requests without a token keep these permissions: ${anonymous.links}`,
      msg`Check that you granted them.`,
    ],
    [
      authMethods.length,
      msg`These auth methods can still issue tokens: ${authMethods}`,
      msg`Check that you created them and their binding rules.`,
    ],
  ];
  return all.flatMap(([count, message, hint]) => (count === 0 ? [] : { severity: 'warning', message, hint }));
}

/** Returns what stays exposed after the replacement. @param access undefined without ACLs */
export const notReplaced = (access: ExposedAccess | undefined): readonly NotReplaced[] => [
  ...(access === undefined ? [] : accessLeft(access)),
  {
    severity: 'note',
    message: msg`Raftyard cannot replace secrets in KV or in service definitions, SSH and sudo passwords, or the logins of registries and buckets`,
    hint: msg`Replace them where they were issued.`,
  },
  {
    severity: 'note',
    message: msg`Earlier snapshots, recovery kits and commits still open with the old passphrase`,
    hint: msg`After the replacement, create a new recovery kit and a new snapshot.`,
  },
];
