/** The evidence that is read only for the document's `expect`. */
import { z } from 'zod';
import { date, flag, line, name, number, sentence } from '../fields.js';

export const expectedService = z.object({
  service: name,
  tag: name.exactOptional(),
  instances: number.exactOptional(),
  datacenter: name.exactOptional(),
});

/** A container that has an expected name: as a service in its labels, or else as its group. */
export const expectedContainer = z.object({
  service: name,
  name,
  isLabeled: flag,
  state: z.enum(['running', 'unhealthy', 'stopped']),
});
export type ExpectedContainer = z.output<typeof expectedContainer>;

/** What came of requesting an address from this computer. */
export const siteVisit = z.object({
  /** Without its query, which may contain a secret. */
  url: line,
  /** `silent`: nothing responded. `barred`: this computer cannot see the site. `withheld`: it is not public, and waits for a login. */
  outcome: z.enum(['pending', 'up', 'failed', 'silent', 'barred', 'withheld']),
  /** Why it is not up. */
  message: sentence.exactOptional(),
  /** The first to expire of the certificates on the way that are about to. */
  expiring: z.object({ host: name, ends: date }).exactOptional(),
});
export type SiteVisit = z.output<typeof siteVisit>;
