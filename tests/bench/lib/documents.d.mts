/** Types for tests in TypeScript; the code and its explanations are in documents.mjs. */
export function documentOf(count: number, datacenters?: number): string;
