/** Formats, files and options of an export. */
import type { Message } from '../text/message.js';
import type { BootstrapStyle } from '../topology/types.js';

/** All formats, in the order in which to offer them to users. */
export const EXPORT_FORMATS = ['scripts', 'compose', 'ansible', 'config', 'prometheus'] as const;
export type ExportFormat = (typeof EXPORT_FORMATS)[number];

export interface ExportedFile {
  /** Relative, with forward slashes: `docker01/consul-start.sh`. */
  readonly path: string;
  /** Permission bits. */
  readonly mode: number;
  readonly content: string;
}

/** How apply would log in to a host, after the SSH configuration has completed the document. */
export interface ExportLogin {
  /** The address behind an alias. */
  readonly address: string;
  readonly user: string;
  readonly port: number;
  /** The configuration has conditions that were not evaluated, and that apply would follow. */
  readonly uncertain: boolean;
  /** The jump hosts that apply itself logs in to, in order; absent if only the document was read. */
  readonly jumps?: readonly Pick<ExportLogin, 'address' | 'user' | 'port'>[];
}

/** By the hosts' names. */
export type ExportLogins = Readonly<Record<string, ExportLogin>>;

/** Something in the document that an export does not deploy. */
export interface Omission {
  /** Its name, as an item of a list. */
  readonly what: Message;
  /** The README's paragraphs on it. */
  readonly readme: readonly string[];
}

export interface ExportOptions {
  /** The registrar's bundle, which only the main process can read. A preview may lack it. */
  readonly registrarProgram?: string | undefined;
  /** Absent: as the document has them. */
  readonly logins?: ExportLogins | undefined;
  /** Replaces the topology's own bootstrap style. */
  readonly style?: BootstrapStyle | undefined;
}
