import type { Text } from '../../shared/text/index.js';

/** Native dialogs used by the handlers. Each returns null if dismissed. */
export interface Dialogs {
  openTopology(): Promise<string | null>;
  saveTopology(suggestedName: string): Promise<string | null>;
  openIdentity(): Promise<string | null>;
  openArchive(title?: Text): Promise<string | null>;
  /** A saved plan. */
  openPlan(): Promise<string | null>;
  /** Consul programs and image archives for practice hosts. */
  openConsul(): Promise<readonly string[] | null>;
  /** A recovery kit. */
  openKit(): Promise<string | null>;
  /** The CA's certificate and key, in one file or two. */
  openCa(): Promise<readonly string[] | null>;
  /** A file written by `consul kv export`. */
  openKeys(): Promise<string | null>;
  /** A snapshot archive, plain or encrypted. */
  openSnapshot(): Promise<string | null>;
  chooseFolder(): Promise<string | null>;
  saveAs(suggestedName: string, extension: string): Promise<string | null>;
}
