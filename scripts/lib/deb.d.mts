/** Types for tests in TypeScript; the code and its explanations are in deb.mjs. */
export function debWithDpkg(compression?: string[]): (computed: unknown) => Promise<boolean>;
