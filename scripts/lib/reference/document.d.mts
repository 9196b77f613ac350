import type { ZodType } from 'zod';
import type * as Defaults from '../../../src/shared/topology/defaults.js';

export function referenceOf(
  schema: ZodType,
  addressSchema: ZodType,
  defaults: typeof Defaults,
): Record<string, string>;
export function generate(): Promise<Record<string, string>>;
