/** Types for tests in TypeScript; the code and its explanations are in part-names.mjs. */
export function partName(name: string): string;
