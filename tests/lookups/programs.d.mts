/** Types for tests in TypeScript; the code and its explanations are in programs.mjs. */
export type Library = 'musl' | 'glibc' | 'go';
export interface Lookup {
  readonly at: number;
  readonly ms: number;
  readonly name: string;
  readonly outcome: 'found' | 'not-found' | 'try-again' | 'error' | 'no-response' | 'pending';
  readonly answers: readonly string[];
}
export const LIBRARIES: readonly Library[];
export const LOOKUP_IMAGE: string;
export const IMPORT_LOOKUP_IMAGE: string;
export function buildLookupArchive(folder: string, libraries?: readonly Library[]): Promise<string>;
export function lookupCommand(
  library: Library,
  names: readonly string[],
  settings?: { readonly rounds?: number; readonly options?: string },
): string;
export function watcher(
  library: Library,
  names: readonly string[],
): Record<'start' | 'read' | 'remove', string>;
export function parseLookups(output: string): Lookup[];
export function failedLookups<T extends Lookup>(lookups: readonly T[]): T[];
