export const ENVIRONMENT: readonly (readonly [names: string, meaning: string])[];
export function referenceOf(load: (module: string) => Promise<unknown>): Promise<Record<string, string>>;
export function generate(): Promise<Record<string, string>>;
