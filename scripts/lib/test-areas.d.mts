/** Types for tests in TypeScript; the code and its explanations are in test-areas.mjs. */
export function filesOfArea(project: string, area: string): string[];
export function areasOf(projects: readonly string[]): string[];
export function usesRange(files: readonly string[]): boolean;
export function outsideCi(source: string): { line: number; text: string }[];
