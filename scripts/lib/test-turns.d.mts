/** Types for tests in TypeScript; the code and its explanations are in test-turns.mjs. */
import type { Times } from './test-times.mjs';

export interface History {
  readonly commit: string;
  readonly changed: readonly string[];
}

export const TAKING_TURNS: Readonly<Record<string, readonly string[]>>;
export function recentChanges(folder?: string): History | undefined;
export function turnsOf(files: readonly string[], times: Times): string[][];
export function filesLeftOut(history: History | undefined, times: Times): string[];
