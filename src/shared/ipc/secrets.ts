/** Channels for recovery kits, the CA, and credentials for other tools. */
import { z } from 'zod';
import type { MergeOutcome } from '../features/secrets/merge.js';
import type { KitState } from '../live/index.js';
import type { ReplacementReview } from '../operations/rotate/review.js';
import type { ReclaimReview } from '../operations/secrets/reclaim.js';
import type { Message } from '../text/index.js';
import { ask } from './channel.js';
import { documentText, task } from './fields.js';

/** A new directory, and the number of files in it; null if the dialog is dismissed. */
type Folder = { readonly path: string; readonly files: number } | null;

/** What is known about a stored secret, without its value. */
export interface KeyState {
  /** When it entered the store, ISO 8601; absent if an earlier version stored it. */
  readonly storedAt?: string;
  /** Its replacement has begun, and was not completed. */
  readonly changing: boolean;
  /** Expiry of a certificate, ISO 8601. */
  readonly ends?: string;
}

export interface SecretsState {
  /** Absent if the store is locked or missing; null for a secret that it does not have. */
  readonly keys?: Readonly<Record<'gossip' | 'ca' | 'management', KeyState | null>>;
  /** Set while the replacement of all secrets is unfinished. */
  readonly replacing?: true;
  /** null if the store is locked or missing. */
  readonly kit: KitState | null;
  /** The secrets file beside the document; null if there is none. */
  readonly file: {
    readonly path: string;
    /** It has conflict markers, or lacks changes that were made on this computer. */
    readonly needsMerge: boolean;
    /** When this process last changed it, ISO 8601. */
    readonly changedAt?: string;
  } | null;
}

export const secretChannels = {
  /** Never asks for a passphrase. */
  'secrets:state': ask(z.strictObject({ id: z.string().max(200) })).answers<SecretsState>(),
  /** Asks for a passphrase, and creates the secrets file beside the document. */
  'secrets:share': ask(z.strictObject({ text: documentText })).answers<{ readonly path: string }>(),
  /** Merges the versions of the secrets file. `withOther`: also asks for another version or a kit; null if dismissed. */
  'secrets:merge': ask(z.strictObject({ text: documentText, withOther: z.boolean().optional() })).answers<
    (MergeOutcome & { readonly path: string; readonly changed: boolean }) | null
  >(),
  /** Reads the secrets on the hosts, and stores nothing. */
  'secrets:review-reclaim': ask(z.strictObject({ task, text: documentText })).answers<ReclaimReview>(),
  /** Stores the secrets of the last review, which must be of this document. */
  'secrets:reclaim': ask(z.strictObject({ text: documentText })),
  /** Plans the replacement of all secrets, and changes nothing. */
  'secrets:review-replacement': ask(
    z.strictObject({ task, text: documentText }),
  ).answers<ReplacementReview>(),
  /** Asks for a new passphrase before all secrets are replaced, and returns what the user should know. */
  'secrets:prepare-replacement': ask(z.strictObject({ text: documentText })).answers<readonly Message[]>(),
  /** Asks for a file and a passphrase. null if dismissed. */
  'secrets:kit': ask(z.strictObject({ text: documentText })).answers<{ readonly path: string } | null>(),
  /** Asks for a recovery kit and imports it. `replace`: imports the last one again, over different keys on this computer. */
  'secrets:restore': ask(z.strictObject({ text: documentText, replace: z.boolean().optional() })).answers<{
    readonly secrets: number;
  } | null>(),
  /** Asks for the CA’s files. null if dismissed; `ends`: expiry, ISO 8601. */
  'secrets:ca': ask(z.strictObject({ text: documentText })).answers<{
    readonly ends: string;
    readonly pending: boolean;
    /** A replacement of all secrets is unfinished. */
    readonly replacing: boolean;
  } | null>(),
  /** The same for a node's certificate and key. */
  'secrets:supply': ask(z.strictObject({ text: documentText, node: z.string().max(253) })).answers<{
    readonly ends: string;
  } | null>(),
  /** Asks for a directory, and writes each host's certificates to it. Creates a missing CA only with `createCa`. */
  'secrets:certificates': ask(
    z.strictObject({ text: documentText, createCa: z.boolean().optional() }),
  ).answers<Folder>(),
  /** The same with all secrets that an export needs. */
  'secrets:hosts': ask(
    z.strictObject({ text: documentText, createCa: z.boolean().optional() }),
  ).answers<Folder>(),
  /** Asks for a directory, and writes the metrics token and the CA certificate to it. `renew` revokes the current token. */
  'secrets:prometheus': ask(z.strictObject({ text: documentText, renew: z.boolean() })).answers<Folder>(),
};
