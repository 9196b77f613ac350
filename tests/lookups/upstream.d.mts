/** Types for tests in TypeScript; the code and its explanations are in upstream.mjs. */
export const OUTSIDE_NAME: string;
export const OUTSIDE_ADDRESS: string;
export const TAKE_OUTSIDE_LOG: string;
export const STOP_OUTSIDE: string;
export function startOutside(address: string, records?: Readonly<Record<string, string>>): string;
