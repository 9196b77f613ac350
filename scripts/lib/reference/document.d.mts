import type { z } from 'zod';

export function referenceOf(schema: z.ZodType, addressSchema: z.ZodType): Record<string, string>;
export function generate(): Promise<Record<string, string>>;
